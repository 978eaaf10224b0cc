package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;

/**
 * Prefetches the keys of a request's next steps or rows, while the current one waits for the disk.
 */
final class StepPrefetcher {

  private static final int STEPS_AHEAD = 64;

  private final Engine engine;
  private final KeyspaceMetadata metadata;
  private final RevisionClause step = new RevisionClause();
  private final RevisionRow row = new RevisionRow();
  private final MvccKey item = new MvccKey();
  private final ValueRef found = new ValueRef();
  private final VersionHeader head = new VersionHeader();

  // The offsets up to which heads and values were requested.
  private int headsEnd;
  private int valuesEnd;

  StepPrefetcher(Engine engine, KeyspaceMetadata metadata) {
    this.engine = engine;
    this.metadata = metadata;
  }

  void reset() {
    headsEnd = 0;
    valuesEnd = 0;
  }

  /** Prefetches for the steps of a transaction from an offset on, in all branches. */
  void prefetchSteps(ByteRange steps, int offset) {
    if (!engine.mayWait()) {
      return;
    }
    for (int at = offset, i = 0;
        i < STEPS_AHEAD && step.setIn(steps, at);
        at += step.bytes(), i++) {
      if (at >= headsEnd && step.isOneKey() && step.kind() != RevisionClause.READ) {
        peekHead(step.key());
      }
      headsEnd = Math.max(headsEnd, at + step.bytes());
    }
    valuesEnd = Math.max(valuesEnd, offset);
    while (valuesEnd < headsEnd && step.setIn(steps, valuesEnd) && prefetchValue()) {
      valuesEnd += step.bytes();
    }
  }

  /** Prefetches for the rows of a LOAD from an offset on. */
  void prefetchRows(ByteRange rows, int offset) {
    if (!engine.mayWait()) {
      return;
    }
    for (int at = offset, i = 0; i < STEPS_AHEAD && row.setIn(rows, at); at += row.bytes(), i++) {
      if (at >= headsEnd) {
        peekHead(row.key());
        headsEnd = at + row.bytes();
      }
    }
  }

  /** False if the step needs a value whose head has not arrived yet. */
  private boolean prefetchValue() {
    boolean keepsValue = step.kind() == RevisionClause.PUT && step.has(RevisionClause.KEEPS_VALUE);
    if (!keepsValue && !(step.kind() == RevisionClause.HAS_VALUE && step.isOneKey())) {
      return true;
    }
    Presence presence = peekHead(step.key());
    head.read(presence == Presence.PRESENT ? found : null);
    if (head.hasSmallValue() && (keepsValue || ComparePredicate.needsValue(step, head))) {
      peek(item.part(metadata.id, head, 0));
    }
    return presence != Presence.UNKNOWN;
  }

  private Presence peekHead(ByteRange key) {
    return key.isEmpty() ? Presence.ABSENT : peek(item.head(metadata.id, key));
  }

  private Presence peek(MvccKey key) {
    return engine.peek(key.hash(engine), key.buffer(), 0, key.length(), found);
  }
}
