package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ResidentKeys;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A group's durable state of two-phase commit, and its index on the heap. The records are hidden
 * items, so snapshots and repairs carry them.
 *
 * <pre>
 *   intent     preparedMillis u64 · firstExpiryMillis u64 · the PREPARE's payload without padding
 *   receipt    RECEIPT_TAG u32 · slice u16 · coordinator u16 · RESULTS
 *   decision   see {@link TxnDecision}
 * </pre>
 *
 * <p>An intent that uses leases is <i>marked</i>: in the place of the first expiry, it has a sign
 * bit and their {@linkplain KeySet#leaseBit bits}. A renewal may shorten a lease, so any later time
 * may be that expiry.
 *
 * <p>A receipt overwrites its intent, because inserting a key costs much more.
 */
public final class TxnRecords {

  /** Bytes of a receipt before its results. */
  public static final int RECEIPT_HEAD_BYTES = Long.BYTES;

  static final int INTENT_HEAD_BYTES = 2 * Long.BYTES;

  // Kinds of keys.
  static final int PART = 1;
  static final int DECISION = 2;

  /** No log time or vote begins with these bytes. */
  private static final int RECEIPT_TAG = Integer.MIN_VALUE;

  /** A participant's intent, or its receipt, which has no keys. */
  public static final class Part {
    /** The attempt's id plus the number of the {@link #slice}. */
    public final long id;

    public final int slice;
    public final long coordinator;
    public final List<ByteBuffer> keys;
    private final long firstExpiryMillis;

    /** The bits of its leases, if it is marked. */
    private long leases;

    /** If it is marked: the keys that it may write. */
    private List<ByteBuffer> written = List.of();

    /** About how long this node has had it. Not replicated. */
    public long ageNanos;

    /** Whether this node awaits an answer about it. Not replicated. */
    public boolean isResolving;

    private Part(
        long id, int slice, long coordinator, List<ByteBuffer> keys, long firstExpiryMillis) {
      this.id = id;
      this.slice = slice;
      this.coordinator = coordinator;
      this.keys = keys;
      this.firstExpiryMillis = firstExpiryMillis;
    }
  }

  private final Engine engine;
  private final Runnable onRecord;
  private final ValueRef item = new ValueRef();
  private final LongMap<Part> parts = new LongMap<>();
  private final LongMap<TxnDecision> decisions = new LongMap<>();
  private final LongMap<TxnDecision> byCommand = new LongMap<>();
  private final LockTable<Part> locks = new LockTable<>();

  TxnRecords(Engine engine, Runnable onRecord) {
    this.engine = engine;
    this.onRecord = onRecord;
  }

  /**
   * The limit on a record's value.
   *
   * @param hasSlices whether the cluster's level lets it take the space of the longest key too
   */
  public static int maxBytes(int maxValueBytes, boolean hasSlices) {
    return maxValueBytes + (hasSlices ? Items.MAX_KEY_BYTES - HiddenKeys.BYTES : 0);
  }

  public boolean isEmpty() {
    return parts.isEmpty() && decisions.isEmpty();
  }

  public boolean hasIntents() {
    return locks.size() > 0;
  }

  /**
   * The intent on any of these keys, or on a key of a revoked lease; else null. A renewal passes an
   * intent that only reads its key, or a blocked transaction would end the lease.
   */
  public @Nullable Part intentOn(KeySet keys) {
    Part owner = locks.ownerOf(keys);
    if (owner != null && keys.onlyRenews() && owner.leases != 0) {
      return owner.written.contains(keys.keys().getFirst()) ? owner : null;
    }
    for (int i = keys.revoked() == 0 ? -1 : parts.first();
        owner == null && i >= 0;
        i = parts.next(i)) {
      owner = (parts.valueAt(i).leases & keys.revoked()) == 0 ? null : parts.valueAt(i);
    }
    return owner;
  }

  /** The lowest of these keys that has an intent, or null. */
  public @Nullable ByteBuffer lowestLocked(KeySet keys) {
    return locks.lowestOf(keys);
  }

  public void forEachPart(Consumer<Part> visitor) {
    for (int i = parts.first(); i >= 0; i = parts.next(i)) {
      visitor.accept(parts.valueAt(i));
    }
  }

  /** Visits the decisions with their ids. */
  public void forEachDecision(BiConsumer<Long, TxnDecision> visitor) {
    for (int i = decisions.first(); i >= 0; i = decisions.next(i)) {
      visitor.accept(decisions.keyAt(i), decisions.valueAt(i));
    }
  }

  /** The earliest expiry time that a locked key has or may get; else {@link Items#NEVER}. */
  public long firstExpiryMillis() {
    long millis = Items.NEVER;
    for (int i = parts.first(); i >= 0; i = parts.next(i)) {
      millis = Math.min(millis, parts.valueAt(i).firstExpiryMillis);
    }
    return millis;
  }

  @Nullable
  TxnDecision decision(long id) {
    return decisions.get(id);
  }

  boolean isDecided(TxnDecision.Command command) {
    return byCommand.containsKey(command.hash());
  }

  /** A copy of an attempt's intent, or null. */
  @Nullable
  ByteBuffer intent(long id) {
    ByteBuffer value = getPart(id);
    return value == null || value.getInt(0) == RECEIPT_TAG ? null : value;
  }

  /** The RESULTS in a receipt; null if the buffer is a vote. */
  public static @Nullable ByteBuffer resultsOf(ByteBuffer receipt) {
    return receipt.getInt(0) == RECEIPT_TAG
        ? receipt.slice(RECEIPT_HEAD_BYTES, receipt.capacity() - RECEIPT_HEAD_BYTES)
        : null;
  }

  /** Stores a receipt, and returns it. It replaces the attempt's intent, and unlocks its keys. */
  ByteBuffer putReceipt(long id, long coordinator, ByteBuffer results, int length, long version) {
    Part intent = parts.get(id);
    if (intent != null) {
      locks.unlock(intent.keys);
    }
    ByteBuffer value = ByteBuffer.allocate(RECEIPT_HEAD_BYTES + length);
    value.putInt(RECEIPT_TAG).putShort((short) (intent == null ? 0 : intent.slice));
    value.putShort((short) coordinator);
    put(PART, id, value.put(RECEIPT_HEAD_BYTES, results, 0, length), version);
    return value;
  }

  /** A copy of an attempt's intent or receipt, or null. */
  @Nullable
  ByteBuffer getPart(long id) {
    ByteBuffer key = HiddenKeys.txnRecord(PART, id);
    return engine.get(hash(key), key, 0, HiddenKeys.BYTES, item)
        ? KeySpan.copyOf(item.buffer(), item.offset(), item.length())
        : null;
  }

  void put(int kind, long id, ByteBuffer value, long version) {
    ByteBuffer key = HiddenKeys.txnRecord(kind, id);
    engine.put(hash(key), key, 0, HiddenKeys.BYTES, value, 0, value.capacity(), version);
    index(kind, id, value);
  }

  /** Removes an attempt's intent or receipt, if it has one. */
  void removePart(long id) {
    Part part = parts.remove(id);
    if (part != null) {
      locks.unlock(part.keys);
      delete(PART, id);
    }
  }

  void removeDecision(long id) {
    byCommand.remove(Objects.requireNonNull(decisions.remove(id)).command().hash());
    delete(DECISION, id);
  }

  /** Passes an attempt's records to a snapshot in progress; false if its buffer is full. */
  boolean giveToSnapshot(long id, WriteBackpressure snapshot) {
    for (int kind = PART; engine.isSweeping() && kind <= DECISION; kind++) {
      if (!snapshot.mayChange()) {
        return false;
      }
      ByteBuffer key = HiddenKeys.txnRecord(kind, id);
      engine.giveToSweep(hash(key), key, 0, HiddenKeys.BYTES);
    }
    return true;
  }

  /** Rebuilds the index after the engine's contents were replaced. */
  void reload() {
    parts.clear();
    decisions.clear();
    byCommand.clear();
    locks.clear();
    ResidentKeys.forEachTxnRecord(
        engine,
        each ->
            index(
                HiddenKeys.kind(each.buffer(), each.keyOffset()),
                HiddenKeys.id(each.buffer(), each.keyOffset()),
                each.buffer().slice(each.offset(), each.length())));
  }

  private void index(int kind, long id, ByteBuffer value) {
    if (kind == PART && value.getInt(0) != RECEIPT_TAG) {
      List<ByteBuffer> keys =
          KeySet.ofEntry(value, INTENT_HEAD_BYTES, value.capacity() - INTENT_HEAD_BYTES).keys();
      long expiry = value.getLong(Long.BYTES);
      Part intent =
          new Part(
              id,
              TxnStep.slice(value, INTENT_HEAD_BYTES),
              TxnStep.coordinator(value, INTENT_HEAD_BYTES),
              keys,
              expiry < 0 ? value.getLong(0) : expiry);
      if (expiry < 0) {
        intent.leases = expiry & Long.MAX_VALUE;
        intent.written = writtenKeys(value, keys);
      }
      parts.put(id, intent);
      locks.lock(keys, intent);
    } else if (kind == PART) {
      int slice = value.getChar(Integer.BYTES);
      parts.put(
          id,
          new Part(id, slice, value.getChar(Integer.BYTES + Short.BYTES), List.of(), Items.NEVER));
    } else {
      TxnDecision decision = TxnDecision.decode(value, 0, value.capacity());
      decisions.put(id, decision);
      byCommand.put(decision.command().hash(), decision);
    }
    onRecord.run();
  }

  private static List<ByteBuffer> writtenKeys(ByteBuffer intent, List<ByteBuffer> keys) {
    List<ByteBuffer> written = new ArrayList<>();
    int at = INTENT_HEAD_BYTES + TxnStep.BODY;
    for (ByteBuffer key : keys) {
      if (Clauses.kindAt(intent, at).writes()) {
        written.add(key);
      }
      at = Clauses.after(intent, at);
    }
    return written;
  }

  private void delete(int kind, long id) {
    ByteBuffer key = HiddenKeys.txnRecord(kind, id);
    engine.delete(hash(key), key, 0, HiddenKeys.BYTES);
  }

  private long hash(ByteBuffer key) {
    return engine.hash(key, 0, HiddenKeys.BYTES);
  }

  /** Checks the index and the locks against the stored records. */
  void audit() {
    TxnRecords stored = new TxnRecords(engine, () -> {});
    stored.reload();
    Check.that(stored.parts.size() == parts.size(), "each intent and receipt is indexed");
    Check.that(stored.decisions.size() == decisions.size(), "each decision is indexed");
    Check.that(stored.locks.size() == locks.size(), "only intents lock keys", locks.size());
    stored.forEachPart(
        part -> {
          Part owner = intentOn(new KeySet(part.keys, null));
          Check.that(
              owner == null ? part.keys.isEmpty() : owner.id == part.id,
              "an intent locks its keys");
        });
    stored.forEachDecision(
        (_, decision) -> {
          TxnDecision.Command command = decision.command();
          Check.that(!command.hasSession() || isDecided(command), "a retry finds its decision");
        });
  }
}
