package io.apexkv.kernel.revision;

import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;

/**
 * Guesses which items the coming transactions need, so that they wait for memory and disk together.
 * It takes each PUT to be made, in the keyspace that was written last. A wrong guess only costs
 * time.
 */
final class Foresight {

  private static final int MOST_STEPS = 8;

  private final Engine engine;
  private final Ledger ledger;
  private final RevisionClause step = new RevisionClause();
  private final ItemKey item = new ItemKey();

  /** Where the next version will be, and how many entries were applied when the guesses began. */
  private final VersionPlace place = new VersionPlace();

  private long since = -1;

  Foresight(Engine engine, Ledger ledger) {
    this.engine = engine;
    this.ledger = ledger;
  }

  void add(Ahead ahead, RevisionRequest transaction, long appliedEntries) {
    place.set((since == appliedEntries ? place.revision : ledger.revision) + 1, 0);
    since = appliedEntries;
    int keyspace = transaction.keyspace();
    for (int left = MOST_STEPS, done = 0;
        left > 0 && step.setIn(transaction.clause().body(), done);
        left--, done += step.bytes()) {
      if (!step.key().isEmpty() && step.kind() != RevisionClause.READ) {
        ahead.add(item.head(keyspace, step.key()).buffer(), 0, item.length());
      }
      if (step.kind() == RevisionClause.PUT) {
        ahead.add(item.change(keyspace, place).hash(engine));
        if (!ledger.inlines(step.body())) {
          ahead.add(item.value(keyspace, place, 0).hash(engine));
        }
        place.position++;
      }
    }
  }
}
