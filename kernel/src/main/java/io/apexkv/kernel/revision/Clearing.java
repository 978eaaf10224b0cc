package io.apexkv.kernel.revision;

import io.apexkv.kernel.Knob;

/** One tick's part in removing the items of a dropped keyspace, area by area. */
final class Clearing {

  private final Workbench bench;
  private final Ledger ledger;
  private int left;

  Clearing(Workbench bench, Ledger ledger) {
    this.bench = bench;
    this.ledger = ledger;
  }

  void begin() {
    left = bench.knobs.get(Knob.MVCC_DROP_ITEMS);
    bench.cursor.lower.set(ledger.cleared);
    bench.cursor.upper.first(ledger.cleared.area(), ledger.id).behind();
    bench.cursor.begin(false);
  }

  /** Whether this tick's part has ended. */
  boolean goOn() {
    for (; left > 0 && bench.hasItem(); bench.cursor.advance(), left--) {
      if (!bench.reach(ledger.cleared.set(bench.cursor.item()))) {
        return false;
      }
      bench.delete(ledger.cleared);
      bench.endStep();
    }
    if (left > 0 && bench.isAtEnd()) {
      int area = ledger.cleared.area();
      ledger.cleared.first(area == ItemKey.MEMBERS ? ItemKey.LEASES : area + 1, ledger.id);
      return true;
    }
    return !bench.knobs.hasLeft(Knob.MVCC_DROP_ITEMS, left);
  }

  /** Whether only the ledger is left. */
  boolean isDone() {
    return ledger.cleared.area() == ItemKey.LEDGERS;
  }
}
