package io.apexkv.kernel.revision;

import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;

/**
 * What a restore or a refounding does to a keyspace. The lost part of its history may have used any
 * later revision, so the revision jumps as the group's versions do, and all before it is compacted.
 *
 * <p>A refounding may keep entries whose revisions a lost leader has given to other writes. Their
 * keys are written again, so that no client's comparison takes one write for the other.
 */
final class RevisionJump {

  private final Workbench bench;
  private final Ledger ledger;
  private final KeyWriter writer;
  private final StoredVersion newest = new StoredVersion();
  private final ByteRange key = new ByteRange();
  private long sureVersion;

  RevisionJump(Workbench bench, Ledger ledger, KeyWriter writer) {
    this.bench = bench;
    this.ledger = ledger;
    this.writer = writer;
  }

  /**
   * @param version the group's after the jump. Only an import can have brought a higher revision
   * @param newSureVersion entries above it are doubtful; {@link Long#MAX_VALUE} if none is
   */
  void begin(long version, long newSureVersion, long nowMillis) {
    sureVersion = newSureVersion;
    ledger.beginAt(version > ledger.revision ? version : version + ledger.revision, nowMillis);
    bench.cursor.upper.set(bench.cursor.lower.first(ItemKey.HEADS, ledger.id)).behind();
    bench.cursor.begin(true);
  }

  /** Whether it has ended. */
  boolean goOn() {
    if (sureVersion == Long.MAX_VALUE) {
      return true;
    }
    for (; bench.hasItem(); bench.cursor.advance()) {
      ValueRef head = bench.cursor.item();
      newest.read(head);
      boolean isDoubtful = newest.isLive() && KeyWriter.entryOf(head) > sureVersion;
      if (isDoubtful && !writer.put(ItemKey.keyOfHead(head, key), null, 0, true)) {
        return false;
      }
      bench.endStep();
    }
    boolean hasEnded = bench.isAtEnd();
    if (hasEnded) {
      writer.endRevision();
    }
    return hasEnded;
  }
}
