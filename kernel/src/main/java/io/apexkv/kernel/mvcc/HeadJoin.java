package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.wire.ByteRange;

/**
 * Pins the heads of many ascending keys, such as the members of a lease. While the keys are dense,
 * it scans the heads beside them (a merge join), which costs far less than a lookup in each run. It
 * affects only the cost, so replicas may choose differently.
 */
final class HeadJoin {

  /** A point lookup costs about as much as scanning this many heads. */
  private static final int HEADS_PER_LOOKUP = 8;

  private static final int MAX_CREDIT = 1024;

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final KeyspaceCursor heads;
  private final MvccKey head = new MvccKey();
  private long keys;
  private long scanAtKeys;

  /** Lookups before the next scan. The number grows fourfold with each scan that does not pay. */
  private long lookups;

  /** How many more heads the scan may skip; 0 while keys are looked up. */
  private int credit;

  HeadJoin(ApplyContext context, KeyspaceMetadata metadata) {
    this.context = context;
    this.metadata = metadata;
    heads = context.newCursor();
  }

  void begin() {
    keys = 0;
    lookups = context.knobs.get(Knob.MVCC_JOIN_LOOKUPS);
    scanAtKeys = lookups;
    credit = 0;
  }

  /** A step that pins the head of a live key, or leaves it to a lookup. */
  boolean pin(ByteRange key) {
    head.head(metadata.id, key);
    if (credit == 0 && keys >= scanAtKeys && context.hasTables()) {
      context.knobs.reached(Knob.MVCC_JOIN_LOOKUPS);
      heads.lower.set(head);
      heads.upper.first(MvccKey.HEADS, metadata.id).prefixEnd();
      heads.begin(true);
      credit = HEADS_PER_LOOKUP;
    }
    while (credit > 0) {
      if (!context.hasItem(heads)) {
        return (heads.isPaused() || heads.peek() == State.END) && stopScan();
      }
      int order = heads.item().compareKey(head.buffer(), 0, head.length());
      if (order == 0) {
        context.pinItem(heads.item());
        return true;
      }
      heads.advance();
      if (--credit == 0) {
        return stopScan();
      }
    }
    return true;
  }

  /** The caller is done with its key. */
  void advance() {
    keys++;
    credit = credit == 0 ? 0 : Math.min(credit + HEADS_PER_LOOKUP, MAX_CREDIT);
  }

  /** Prefetches the head of an upcoming key, unless the scan will find it. */
  void readAhead(ByteRange key) {
    if (credit == 0) {
      context.readAhead(head.head(metadata.id, key));
    }
  }

  private boolean stopScan() {
    credit = 0;
    lookups *= 4;
    scanAtKeys = keys + lookups;
    return true;
  }
}
