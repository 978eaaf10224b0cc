package io.apexkv.kernel.revision;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;

/**
 * One tick's part in freeing what a compaction has given up. It walks through the sealed changes,
 * and removes the version that each has replaced. A deletion then goes itself, with its key's head.
 * All changes of the sealed revision itself stay, because a watch may begin there.
 */
final class Freeing {

  // A tick looks at twice as many changes as have come since the last one, and at least these.
  private static final int LEAST_CHANGES = 256;

  private final Workbench bench;
  private final Ledger ledger;
  private final ItemKey item = new ItemKey();
  private final ByteRange key = new ByteRange();
  private final StoredVersion change = new StoredVersion();
  private final StoredVersion other = new StoredVersion();
  private int left;

  Freeing(Workbench bench, Ledger ledger) {
    this.bench = bench;
    this.ledger = ledger;
  }

  void begin() {
    left =
        Math.clamp(
            Math.max(2 * ledger.recentChanges, LEAST_CHANGES),
            1,
            bench.knobs.get(Knob.MVCC_GC_CHANGES));
    ledger.recentChanges = 0;
    bench.cursor.beginChanges(ledger.id, ledger.freed, ledger.sealed);
  }

  /** Whether this tick's part has ended. */
  boolean goOn() {
    for (; bench.hasItem(); bench.cursor.advance(), left--) {
      change.read(bench.cursor.item());
      StoredVersion.keyOfChange(bench.cursor.item(), key);
      ledger.freed.set(change.place);
      if (!bench.knobs.hasLeft(Knob.MVCC_GC_CHANGES, left)) {
        return true;
      }
      if (!freePrevious() || !freeDeletion()) {
        bench.cursor.lookAhead(this::readAhead);
        return false;
      }
      bench.endStep();
    }
    ledger.isFreeing = !bench.isAtEnd();
    return !ledger.isFreeing;
  }

  /** The pins end with it, because they would outlive the deletions if the next step waits. */
  private boolean freePrevious() {
    if (change.previous.isNone() || change.previous.revision >= ledger.sealed) {
      return true;
    }
    if (!bench.reach(item.change(ledger.id, change.previous))) {
      return false;
    }
    other.read(bench.get(item));
    for (int part = 0; part < ledger.parts(other); part++) {
      if (!bench.reach(item.value(ledger.id, other.place, part))) {
        return false;
      }
    }
    if (!other.place.isNone()) {
      remove(other);
      bench.endStep();
    }
    return true;
  }

  private boolean freeDeletion() {
    if (change.isLive() || change.place.revision >= ledger.sealed) {
      return true;
    }
    if (!bench.reach(item.change(ledger.id, change.place))
        || !bench.reach(item.head(ledger.id, key))) {
      return false;
    }
    other.read(bench.get(item));
    if (!change.place.isBefore(other.place)) {
      bench.delete(item);
    }
    remove(change);
    return true;
  }

  private void remove(StoredVersion version) {
    for (int part = 0; part < ledger.parts(version); part++) {
      bench.delete(item.value(ledger.id, version.place, part));
    }
    bench.delete(item.change(ledger.id, version.place));
    ledger.versions--;
    ledger.bytes -= key.length() + version.valueBytes;
  }

  private void readAhead(ValueRef later) {
    other.read(later);
    if (!other.previous.isNone()) {
      bench.readAhead(item.change(ledger.id, other.previous));
      bench.readAhead(item.value(ledger.id, other.previous, 0));
    }
    if (!other.isLive()) {
      bench.readAhead(item.head(ledger.id, StoredVersion.keyOfChange(later, key)));
    }
  }
}
