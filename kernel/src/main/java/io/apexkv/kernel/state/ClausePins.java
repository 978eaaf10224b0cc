package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.Clauses;

/**
 * Pins the keys of a long transaction one at a time, because all together may not fit into memory.
 * It uses the leader's prefetched items, and reads ahead for the others.
 */
final class ClausePins {
  /** Enough to keep all lookups of the pool in flight. */
  private static final int CLAUSES_AHEAD = 2 * Knob.MULTI_GET_LOOKUPS.defaultValue();

  private final Engine engine;
  private final Clauses clauses;
  private final MultiGet.Pool pool;
  private final TxnPrefetcher.@Nullable Prefetch prefetch;
  private final MultiGet ahead;
  private final ValueRef item = new ValueRef();
  private int lastClause;

  /** The reads of earlier clauses were started in this pass. */
  private int nextAhead;

  ClausePins(
      Engine engine,
      Clauses clauses,
      MultiGet.Pool pool,
      TxnPrefetcher.@Nullable Prefetch prefetch) {
    this.engine = engine;
    this.clauses = clauses;
    this.pool = pool;
    this.prefetch = prefetch;
    ahead = new MultiGet(engine, clauses, pool);
  }

  /** As {@link Engine#pin}. Each pass pins its clauses in ascending order. */
  long pin(int clause) {
    int key = clauses.keyOffset(clause);
    int length = clauses.keyLength(clause);
    if (engine.mayWait()) {
      readAhead(clause);
      MultiGet source = prefetch != null && isPrefetched(clause) ? prefetch.items : ahead;
      if (source.has(clause)) {
        engine.pinAs(clauses.buffer(), key, length, source.get(clause, item) ? item : null);
      }
    }
    return engine.pin(clauses.buffer(), key, length, needsValue(clause));
  }

  /** Half of the pool keeps items for the next pass. */
  private void readAhead(int clause) {
    for (int used = lastClause; used < clause && pool.isHalfFull(); used++) {
      ahead.forget(used);
    }
    nextAhead = clause < lastClause ? clause : Math.max(nextAhead, clause);
    lastClause = clause;
    int end = Math.min(clauses.count(), clause + CLAUSES_AHEAD);
    for (; nextAhead < end && pool.admitsLookup() && pool.hasHeap(); nextAhead++) {
      if (!isPrefetched(nextAhead)) {
        ahead.fetch(nextAhead);
      }
    }
  }

  /** A watch that began after the prefetch needs the values that it left out. */
  private boolean isPrefetched(int clause) {
    if (prefetch == null) {
      return false;
    }
    long hash = engine.hash(clauses.buffer(), clauses.keyOffset(clause), clauses.keyLength(clause));
    return prefetch.has(clause, hash)
        && !(needsValue(clause) && prefetch.items.get(clause, item) && item.isTruncated());
  }

  private boolean needsValue(int clause) {
    return Draft.needsValue(engine, clauses.kind(clause));
  }

  void close() {
    ahead.close();
    if (prefetch != null) {
      prefetch.close();
    }
  }
}
