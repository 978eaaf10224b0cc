package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ChangeFilter;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Reads the on-disk keys of long transactions on their leader, before their entries are proposed.
 * An entry then blocks the log only for its CPU time. A prefetch never changes a result: the entry
 * reads again whatever is missing or has changed.
 */
public final class TxnPrefetcher {
  /** The items of one transaction. */
  static final class Prefetch {
    private final Engine engine;
    private final long firstPart;
    final MultiGet items;
    private final ChangeFilter changes;
    private long expiresAtNanos;

    private Prefetch(Engine engine, long firstPart, MultiGet items) {
      this.engine = engine;
      this.firstPart = firstPart;
      this.items = items;
      changes = new ChangeFilter(engine, items.clauses().count());
    }

    /** Whether a clause's key was read, and is unchanged. */
    boolean has(int clause, long hash) {
      return items.has(clause) && !changes.mayHaveChanged(hash);
    }

    void close() {
      items.close();
      changes.close();
    }
  }

  private final Knobs knobs;
  private final Placement placement;
  private final MultiGet.Pool pool;

  /** In round-robin order. */
  private final ArrayDeque<Prefetch> prefetches = new ArrayDeque<>();

  TxnPrefetcher(Placement placement, Knobs knobs) {
    this.placement = placement;
    this.knobs = knobs;
    pool = new MultiGet.Pool(knobs, Knob.TXN_PREFETCH_BYTES);
  }

  /**
   * Starts or polls the prefetch for a valid {@link LongTxn} payload.
   *
   * @param expiresAtNanos when to discard the items, unless a poll or the entry comes first
   * @return whether the transaction should be proposed now
   */
  public boolean poll(
      long group, Engine engine, ByteBuffer frame, int payload, long expiresAtNanos) {
    long firstPart = HiddenKeys.id(frame, payload + LongTxn.KEY);
    Prefetch prefetch = find(engine, firstPart);
    if (prefetch == null) {
      int bytes = frame.getInt(payload + LongTxn.CLAUSES_BYTES);
      if (!engine.mayWait() || !pool.hasHeap()) {
        return !engine.mayWait() || knobs.allows(Knob.TXN_PREFETCH_WAIT_BYTES, bytes);
      }
      ByteBuffer text = ByteBuffer.allocate(bytes);
      readParts(
          engine,
          new HiddenKeys(placement, group),
          firstPart,
          frame.getInt(payload + LongTxn.PARTS),
          text);
      Clauses clauses = Clauses.forBytes(text.position());
      if (clauses.parse(text, 0, text.position(), Integer.MAX_VALUE) != null) {
        return true; // the entry reports the error
      }
      prefetch =
          new Prefetch(engine, firstPart, new MultiGet(engine, clauses, pool).owningClauses());
      prefetches.addLast(prefetch);
    }
    prefetch.expiresAtNanos = expiresAtNanos;
    return prefetch.items.state() != MultiGet.State.READING;
  }

  private static void readParts(
      Engine engine, HiddenKeys names, long firstPart, int parts, ByteBuffer text) {
    ValueRef part = new ValueRef();
    for (int i = 0; i < parts; i++) {
      ByteBuffer key = names.name(HiddenKeys.PART, firstPart + i);
      if (engine.get(engine.hash(key, 0, HiddenKeys.BYTES), key, 0, HiddenKeys.BYTES, part)) {
        LongTxnEvaluator.appendPart(part, text);
      }
    }
  }

  private @Nullable Prefetch find(Engine engine, long firstPart) {
    for (Prefetch prefetch : prefetches) {
      if (prefetch.engine.equals(engine) && prefetch.firstPart == firstPart) {
        return prefetch;
      }
    }
    return null;
  }

  /** Gives an entry the prefetch of exactly these clauses, if any. The entry must close it. */
  @Nullable
  Prefetch take(Engine engine, long firstPart, ByteBuffer text) {
    Prefetch prefetch = find(engine, firstPart);
    if (prefetch == null) {
      return null;
    }
    prefetches.remove(prefetch);
    ByteBuffer known = prefetch.items.clauses().buffer();
    if (known.position() != text.position() || !Bytes.equal(known, 0, text, 0, text.position())) {
      prefetch.close();
      return null;
    }
    prefetch.changes.close(); // only this entry changes keys now, each after its last read
    return prefetch;
  }

  /**
   * Starts further lookups, and discards abandoned prefetches; returns whether more work is ready.
   */
  public boolean flush(long nowNanos) {
    long leftBytes = knobs.get(Knob.LOOKUP_BYTES);
    boolean hasKeysLeft = false;
    for (int left = prefetches.size(); left > 0 && leftBytes > 0 && pool.admitsLookup(); left--) {
      Prefetch prefetch = prefetches.removeFirst();
      if (nowNanos >= prefetch.expiresAtNanos || prefetch.changes.isEngineCleared()) {
        prefetch.close();
      } else {
        leftBytes -= prefetch.items.resume();
        hasKeysLeft |= prefetch.items.hasKeysLeft();
        prefetches.addLast(prefetch);
      }
    }
    return (hasKeysLeft || leftBytes <= 0) && pool.admitsLookup();
  }
}
