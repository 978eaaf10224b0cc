package io.apexkv.kernel.revision;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Adds the versions of the next revision, each in one step. The item of a head has
 *
 * <pre>
 *   version · entry u64 · count u64 · places
 * </pre>
 *
 * <p>{@code entry} is the group's version of the entry that wrote it, and {@code count} its number
 * among the versions of its key. The places are all to which shortcuts lead from it, the oldest
 * first. So the shortcut of the next version needs no other item.
 */
final class KeyWriter {

  private static final int ENTRY_AT = StoredVersion.BYTES;
  private static final int COUNT_AT = ENTRY_AT + Long.BYTES;
  private static final int PLACES_AT = COUNT_AT + Long.BYTES;

  /** The newest version of the key that was {@linkplain #find found} last. */
  final StoredVersion old = new StoredVersion();

  private final Workbench bench;
  private final Ledger ledger;
  private final ItemKey item = new ItemKey();
  private final StoredVersion next = new StoredVersion();
  private final ByteRange noValue = new ByteRange();

  // Of the head of that key.
  private final ByteBuffer places = ByteBuffer.allocate(Long.SIZE * VersionPlace.BYTES);
  private long count;

  private long entry;
  private int changes;

  KeyWriter(Workbench bench, Ledger ledger) {
    this.bench = bench;
    this.ledger = ledger;
  }

  /** An entry with this version of the group begins. */
  void begin(long version) {
    entry = version;
    changes = 0;
  }

  /** That of the entry that wrote a head. */
  static long entryOf(ValueRef head) {
    return head.buffer().getLong(head.offset() + ENTRY_AT);
  }

  /** Of the next revision so far. */
  int changes() {
    return changes;
  }

  /** They become a revision, if there are any. */
  void endRevision() {
    ledger.revision += changes > 0 ? 1 : 0;
    ledger.recentChanges += changes;
    changes = 0;
  }

  /** Reads the head of a key into {@link #old}; false if it has to wait. */
  boolean find(ByteRange key) {
    if (!bench.fetch(item.head(ledger.id, key))) {
      return false;
    }
    ValueRef head = bench.get(item);
    old.read(head);
    count = head == null ? 0 : head.buffer().getLong(head.offset() + COUNT_AT);
    if (head != null) {
      int bytes = head.length() - PLACES_AT;
      Bytes.copy(head.buffer(), head.offset() + PLACES_AT, places, 0, bytes);
      old.place.write(places.position(bytes));
    }
    return true;
  }

  /** A step that sets a key. Without a value, it keeps the one that it has. */
  boolean put(ByteRange key, @Nullable ByteRange value, long lease, boolean keepsLease) {
    if (!find(key)) {
      return false;
    }
    ByteRange bytes = value == null ? copyOfValue(old) : value;
    if (bytes == null) {
      return false;
    }
    long created = old.isLive() ? old.created : ledger.revision + 1;
    next.set(created, old.writes + 1, keepsLease ? old.lease : lease, bytes.length());
    return change(key, bytes);
  }

  /** A step that deletes a key, if it exists. */
  boolean delete(ByteRange key) {
    next.set(0, 0, 0, 0);
    return find(key) && (old.isLive() ? change(key, noValue) : pass());
  }

  /** A step that adds the version of a row with its own numbers, unless its key has one. */
  boolean load(RevisionRow row) {
    next.place.set(row.number(0), (int) ledger.keys);
    next.set(row.number(1), row.number(2), row.number(3), row.value().length());
    return find(row.key()) && (old.isLive() ? pass() : write(row.key(), row.value()));
  }

  /** Null if it has to wait. Few requests need an old value, so they may allocate. */
  @Nullable
  ByteRange copyOfValue(StoredVersion version) {
    int parts = version.isInline ? 1 : ledger.parts(version);
    for (int part = 0; part < parts; part++) {
      if (!bench.fetch(item.part(ledger.id, version, part))) {
        return null;
      }
    }
    ByteBuffer value = ByteBuffer.allocate(version.valueBytes);
    ByteRange piece = new ByteRange();
    for (int part = 0; part < parts; part++) {
      version.partIn(Objects.requireNonNull(bench.get(item.part(ledger.id, version, part))), piece);
      Bytes.copy(piece.buffer(), piece.offset(), value, part * ledger.partBytes, piece.length());
    }
    return new ByteRange().set(value, 0, version.valueBytes);
  }

  private boolean pass() {
    bench.endStep();
    return true;
  }

  private boolean change(ByteRange key, ByteRange value) {
    next.place.set(ledger.revision + 1, changes);
    boolean isWritten = write(key, value);
    changes += isWritten ? 1 : 0;
    return isWritten;
  }

  private boolean write(ByteRange key, ByteRange value) {
    next.isInline = ledger.inlines(value);
    if (!reachAll(key)) {
      return false;
    }
    for (int part = 0; part < ledger.parts(next); part++) {
      int done = part * ledger.partBytes;
      int bytes = Math.min(ledger.partBytes, value.length() - done);
      bench.put(
          item.value(ledger.id, next.place, part), value.buffer(), value.offset() + done, bytes);
    }
    chain(key, next.isInline ? value : noValue);
    if (leavesLease()) {
      bench.delete(item.member(ledger.id, old.lease, key));
    }
    if (joinsLease()) {
      bench.beginItem(item.member(ledger.id, next.lease, key));
      bench.endItem();
    }
    long moreKeys = (long) Long.signum(next.writes) - Long.signum(old.writes);
    ledger.keys += moreKeys;
    ledger.keyBytes += moreKeys * key.length();
    ledger.versions++;
    ledger.bytes += key.length() + value.length();
    return pass();
  }

  private boolean reachAll(ByteRange key) {
    for (int part = 0; part < ledger.parts(next); part++) {
      if (!bench.reachNew(item.value(ledger.id, next.place, part))) {
        return false;
      }
    }
    return bench.reach(item.head(ledger.id, key))
        && bench.reachNew(item.change(ledger.id, next.place))
        && (!leavesLease() || bench.reach(item.member(ledger.id, old.lease, key)))
        && (!joinsLease() || bench.reach(item.member(ledger.id, next.lease, key)));
  }

  private boolean leavesLease() {
    return old.lease != 0 && old.lease != next.lease;
  }

  private boolean joinsLease() {
    return next.lease != 0 && next.lease != old.lease;
  }

  /** Stores the change, and the head that leads to it. */
  private void chain(ByteRange key, ByteRange inline) {
    int placesBytes = (Long.bitCount(count + 1) - 1) * VersionPlace.BYTES;
    Check.that(old.place.isBefore(next.place), "the versions of a key ascend", next.place.revision);
    next.previous.set(old.place);
    next.shortcut.set(0, 0);
    if (placesBytes > 0) {
      next.shortcut.read(places, placesBytes - VersionPlace.BYTES);
    }
    next.write(bench.beginItem(item.change(ledger.id, next.place)));
    bench.add(key.buffer(), key.offset(), key.length());
    bench.add(inline.buffer(), inline.offset(), inline.length());
    bench.endItem();
    next.write(bench.beginItem(item.head(ledger.id, key))).putLong(entry).putLong(count + 1);
    bench.add(places, 0, placesBytes);
    bench.endItem();
  }
}
