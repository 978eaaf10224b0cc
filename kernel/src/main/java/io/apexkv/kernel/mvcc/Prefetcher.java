package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;

/**
 * Prefetches the items that upcoming transactions need, so that their cache misses and disk reads
 * overlap. It assumes that each PUT succeeds, in the keyspace that was written last. A wrong guess
 * only costs time.
 */
final class Prefetcher {

  private static final int MAX_STEPS = 8;

  private final Engine engine;
  private final KeyspaceMetadata metadata;
  private final RevisionClause step = new RevisionClause();
  private final MvccKey item = new MvccKey();

  /** The predicted id of the next change, as of {@link #since} applied entries. */
  private final ChangeId changeId = new ChangeId();

  private long since = -1;

  Prefetcher(Engine engine, KeyspaceMetadata metadata) {
    this.engine = engine;
    this.metadata = metadata;
  }

  void add(Ahead ahead, RevisionRequest transaction, long appliedEntries) {
    changeId.set((since == appliedEntries ? changeId.revision : metadata.revision) + 1, 0);
    since = appliedEntries;
    int keyspace = transaction.keyspace();
    for (int left = MAX_STEPS, done = 0;
        left > 0 && step.setIn(transaction.clause().body(), done);
        left--, done += step.bytes()) {
      if (!step.key().isEmpty() && step.kind() != RevisionClause.READ) {
        ahead.add(item.head(keyspace, step.key()).buffer(), 0, item.length());
      }
      if (step.kind() == RevisionClause.PUT) {
        ahead.add(item.change(keyspace, changeId).hash(engine));
        if (!metadata.inlines(step.body())) {
          ahead.add(item.value(keyspace, changeId, 0).hash(engine));
        }
        changeId.position++;
      }
    }
  }
}
