package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The contents of one Raft group: a map from keys to values, as the applied entries have made it.
 *
 * <p><b>Two phases.</b> An engine may keep data on disk, but applying an entry and answering a read
 * are synchronous steps. So its owner first asks {@link #prefetch} for the key, waits for the
 * ticket if there is one, and then calls {@link #get}, {@link #put} or {@link #delete}, which never
 * wait. Tickets may complete in any order; results depend on the order of the calls alone.
 *
 * <p><b>Iteration.</b> {@link Cursor}s and {@link #scan} see all keys. {@link #firstFrom}, {@link
 * #firstToExpire} and their like see only the memtable.
 *
 * <p>No change fails for want of memory: see {@link Slabs}.
 *
 * <p>Keys and values are ranges of buffers, at most as long as the engine was made for; longer ones
 * break an invariant, since requests are validated before.
 */
public interface Engine {

  /** What {@link #prefetch} answers if there is nothing to wait for. */
  long READY = 0;

  /** A lookup that {@link #mayWait} costs about as much CPU time as an entry of this size. */
  int LOOKUP_WORK_BYTES = 2048;

  /** Receives the result of {@link #read}. */
  interface ReadCallback {
    /** The item is null if the key is absent, and valid during the call. */
    void found(int cookie, @Nullable ValueRef item);

    /** A table is corrupt. */
    void failed(int cookie);
  }

  /** Receives the entries of {@link #scanIndex}, which are items without their values. */
  interface IndexVisitor {
    /** Negative if an entry is before the range, and positive if after it. The range may shrink. */
    int position(ValueRef entry);

    /** Entries come in any order, and may be repeated or stale. */
    void take(ValueRef entry);

    /** The scan has ended. It is incomplete if a table is corrupt. */
    void end(boolean isComplete);
  }

  /** Hears of prefetches that were not ready at once. */
  interface ReadyListener {

    /** The key that {@code ticket} was given for can be used now. */
    void ready(long ticket);
  }

  /** Sets who hears of completed tickets; called once, before the first {@link #prefetch}. */
  void onReady(ReadyListener listener);

  /**
   * Brings what is stored under a key within reach.
   *
   * @return {@link #READY}, or a positive ticket that the listener will hear of, never during the
   *     call itself
   */
  long prefetch(ByteBuffer key, int keyOffset, int keyLength);

  /** Internal to the store: the tables under the memtable; null while all keys are in memory. */
  default @Nullable DiskTier diskTier() {
    return null;
  }

  /** Whether any read may have to wait for the disk. */
  default boolean mayWait() {
    return diskTier() != null;
  }

  /** Whether a read of this key may have to wait. If not, {@link #get} needs no pin. */
  default boolean mayWait(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    DiskTier tables = diskTier();
    return tables != null && tables.isCold(hash, key, keyOffset, keyLength);
  }

  /**
   * Like {@link #prefetch}, but may be repeated. A flush can evict a key that was ready at once, so
   * pin all keys again after a wait.
   */
  default long pin(ByteBuffer key, int keyOffset, int keyLength) {
    DiskTier tables = diskTier();
    return tables == null ? READY : tables.pin(key, keyOffset, keyLength);
  }

  /** Pins a key without a lookup, because the caller knows its item; null if it is absent. */
  default void pinAs(ByteBuffer key, int keyOffset, int keyLength, @Nullable ValueRef item) {
    DiskTier tables = diskTier();
    if (tables != null) {
      tables.pinAs(key, keyOffset, keyLength, item);
    }
  }

  /** Releases all prefetched and pinned keys. */
  default void unpin() {
    DiskTier tables = diskTier();
    if (tables != null) {
      tables.unpin();
    }
  }

  /** Whether entries must wait, because a backup is capturing the contents. */
  default boolean isFrozen() {
    return false;
  }

  /** Looks a key up without waiting. If it is unknown, starts to fetch it for a later call. */
  default Presence peek(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    DiskTier tables = diskTier();
    if (tables != null) {
      return tables.peek(hash, key, keyOffset, keyLength, value);
    }
    if (prefetch(key, keyOffset, keyLength) != READY) {
      return Presence.UNKNOWN;
    }
    return get(hash, key, keyOffset, keyLength, value) ? Presence.PRESENT : Presence.ABSENT;
  }

  /** An upper bound for the value of a key that {@link #peek} does not know. */
  default int maxValueBytes(ByteBuffer key, int keyOffset, int keyLength) {
    DiskTier tables = diskTier();
    return tables == null ? 0 : tables.maxValueBytes(key, keyOffset, keyLength);
  }

  /** A lower bound for the expiry time of a key. It needs no disk read. */
  default long minExpiryMillis(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    DiskTier tables = diskTier();
    return tables != null && tables.isCold(hash, key, keyOffset, keyLength)
        ? tables.firstExpiryMillis()
        : firstExpiryMillis();
  }

  /** {@link #READY} if a client's read or scan may start; else a ticket. */
  default long admitRead(ByteBuffer key, int keyOffset, int keyLength, boolean isScan) {
    DiskTier tables = diskTier();
    return tables == null
        ? prefetch(key, keyOffset, keyLength)
        : isScan ? tables.admitScan() : READY;
  }

  /**
   * Reads a key as of this call, however long the disk takes. The callback runs during the call or
   * in a later flush.
   *
   * @param dueMillis a key that expires by then is absent
   */
  default void read(
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      long dueMillis,
      ReadCallback callback,
      int cookie) {
    long hash = hash(key, keyOffset, keyLength);
    DiskTier tables = diskTier();
    if (tables != null && tables.isCold(hash, key, keyOffset, keyLength)) {
      tables.read(key, keyOffset, keyLength, dueMillis, callback, cookie);
    } else {
      ValueRef item = new ValueRef();
      boolean isLive =
          get(hash, key, keyOffset, keyLength, item) && item.expiresAtMillis() > dueMillis;
      callback.found(cookie, isLive ? item : null);
    }
  }

  /**
   * Like {@link #read}, for the first page of a range. The limits only save work: the page may also
   * have more items, due keys, and values.
   *
   * @param callback gets null if a table is corrupt. The page is valid during the call
   */
  default void scan(
      KeySpan span,
      int maxKeys,
      int maxBytes,
      long dueMillis,
      boolean withValues,
      Consumer<@Nullable ItemPage> callback) {
    DiskTier tables = diskTier();
    if (tables == null) {
      callback.accept(new MemtablePage(this, span));
    } else {
      tables.scan(span, maxKeys, maxBytes, dueMillis, withValues, callback::accept);
    }
  }

  /**
   * Visits a range of the secondary index, which has the keys that {@link #firstFrom} does not see.
   *
   * @param isBackwards whether a shrinking range keeps its end, and not its start
   */
  default void scanIndex(boolean isBackwards, IndexVisitor visitor) {
    DiskTier tables = diskTier();
    if (tables == null) {
      visitor.end(true);
    } else {
      tables.scanIndex(isBackwards, visitor);
    }
  }

  /** The hash of a key, which the operations on it want. */
  long hash(ByteBuffer key, int keyOffset, int keyLength);

  /** The same for the key of an item. */
  default long hash(ValueRef item) {
    return hash(item.buffer(), item.keyOffset(), item.keyLength());
  }

  /**
   * Reads the memory that operations on some keys will need soon. It changes nothing but the time
   * that they take: side by side the reads wait for memory once, and the operations themselves
   * would wait one after the other.
   *
   * @param hashes of the keys, from 0 to {@code count}. They are overwritten
   */
  void touch(long[] hashes, int count);

  /**
   * Points {@code value} at the value of a key, and gives it the key's history.
   *
   * @return whether the key is present; if not, {@code value} is left as it was
   */
  boolean get(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value);

  /**
   * Sets the value of a key, and removes its expiry time.
   *
   * @param index of the log entry that does it: the key's new version
   */
  void put(
      long hash,
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      ByteBuffer value,
      int valueOffset,
      int valueLength,
      long index);

  /** Removes a key; returns whether it was present. */
  boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength);

  /** Adds an item, or replaces the one with its key. */
  void store(long hash, ByteBuffer buffer, int item);

  /**
   * Gives a key's item to the sweep now, if the sweep has not had it yet. So an entry that changes
   * many items can give them one by one, before it changes any.
   */
  void giveToSweep(long hash, ByteBuffer key, int keyOffset, int keyLength);

  /**
   * The earliest expiry time of any key, or {@link Items#NEVER}. An engine knows no clock: it keeps
   * and gives a key until its owner deletes it. With tables, the time may be too early for a while.
   */
  long firstExpiryMillis();

  /** Points {@code value} at the item that expires first; false if none expires. */
  boolean firstToExpire(ValueRef value);

  /**
   * Points {@code value} at the first item that is in a lease, or expires and may be a lock; false
   * if there is none.
   */
  boolean firstRenewable(ValueRef value);

  /** Moves {@code value} on to the next such item, in the order of expiry. */
  boolean nextRenewable(ValueRef value);

  /** Replaces a key's item by one of the same length and flags. It moves no item. */
  void overwrite(long hash, ByteBuffer buffer, int item);

  /** Points {@code value} at the first item of a lease; false if no key belongs to it. */
  boolean firstOfLease(long lease, ValueRef value);

  /**
   * Moves {@code value} on to the next item of its lease; false if there is none. Equal contents
   * have the same order, and {@link #replaceExpiry} does not change it.
   */
  boolean nextOfLease(ValueRef value);

  /** How many keys belong to a lease. Its time grows with their number. */
  int keysOfLease(long lease);

  /** Gives a key that has an expiry time another one. It moves no item. */
  void replaceExpiry(long hash, ByteBuffer key, int keyOffset, int keyLength, long expiresAtMillis);

  /**
   * Points {@code value} at the item with the lowest key that is at least this one; false if there
   * is none. Keys are ordered as {@link io.apexkv.kernel.base.Bytes#compare} orders them.
   */
  boolean firstFrom(ByteBuffer key, int keyOffset, int keyLength, ValueRef value);

  /**
   * Points {@code value} at the item with the highest key below this one; false if there is none.
   * An empty key stands for the end of all keys.
   */
  boolean lastBefore(ByteBuffer key, int keyOffset, int keyLength, ValueRef value);

  /**
   * Moves {@code value} on from the item that {@link #firstFrom}, {@link #lastBefore} or this
   * method found last, to the next higher or lower key; false if there is none. The engine must not
   * have changed since.
   */
  boolean step(boolean backwards, ValueRef value);

  /**
   * Begins a sweep: from now on {@code sink} is given each item once, as it is at this moment. It
   * is given some in {@link #sweep}, and others when they are about to change, in {@link #put} and
   * {@link #delete}.
   *
   * <p>Only one sweep at a time.
   */
  void beginSweep(ItemSink sink);

  /**
   * Goes on with a sweep.
   *
   * @param budgetBytes of items, and of the tables that lead to them; the last item may exceed it
   * @return true if the sweep has ended: the sink was given everything
   */
  boolean sweep(int budgetBytes);

  /**
   * Gives a sweep up: its sink is given nothing more. {@link #sweep} has to be called until it ends
   * all the same, and is faster.
   */
  void endSweep();

  /** Whether a sweep has begun and {@link #sweep} has not said that it ended. */
  boolean isSweeping();

  /**
   * Adds an item that a sweep gave, here or on another node, with its history. Its key must be
   * absent.
   */
  void load(ByteBuffer buffer, int offset, int length);

  /**
   * Removes some keys, mostly less than a thousand; to be called until none is left. A sweep that
   * is under way is given up.
   *
   * @return whether the engine is empty; then it holds no memory
   */
  boolean clear();

  /** How many keys are present. */
  long size();

  /** The length of all keys, values and expiry times together, in bytes. */
  long bytes();
}
