package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The key-value store of one Raft group, in memory and on disk. Log entries change it through
 * {@link Keys}, {@link Cursor}s iterate over it, and Raft snapshots use {@link Snapshottable}.
 *
 * <p>The methods here are reads outside the apply path. They need no pin.
 */
public interface Engine extends Keys, Snapshottable {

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

  /** Looks a key up without waiting. If it is unknown, starts to fetch it for a later call. */
  default Presence peek(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    DiskTier tables = diskTier();
    if (tables != null) {
      return tables.peek(hash, key, keyOffset, keyLength, true, value);
    }
    if (prefetch(key, keyOffset, keyLength) != READY) {
      return Presence.UNKNOWN;
    }
    return get(hash, key, keyOffset, keyLength, value) ? Presence.PRESENT : Presence.ABSENT;
  }

  /** Like {@link #peek}, but a large item may be {@linkplain ValueRef#isTruncated truncated}. */
  default Presence peekMetadata(
      long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    DiskTier tables = diskTier();
    return tables == null
        ? peek(hash, key, keyOffset, keyLength, value)
        : tables.peek(hash, key, keyOffset, keyLength, false, value);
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
    read(key, keyOffset, keyLength, dueMillis, true, callback, cookie);
  }

  private void read(
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      long dueMillis,
      boolean needsValue,
      ReadCallback callback,
      int cookie) {
    long hash = hash(key, keyOffset, keyLength);
    DiskTier tables = diskTier();
    if (tables != null && tables.isCold(hash, key, keyOffset, keyLength)) {
      tables.read(key, keyOffset, keyLength, dueMillis, needsValue, callback, cookie);
    } else {
      ValueRef item = new ValueRef();
      boolean isLive =
          get(hash, key, keyOffset, keyLength, item) && item.expiresAtMillis() > dueMillis;
      callback.found(cookie, isLive ? item : null);
    }
  }

  /** Like {@link #read}, but a large item may be {@linkplain ValueRef#isTruncated truncated}. */
  default void readMetadata(
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      long dueMillis,
      ReadCallback callback,
      int cookie) {
    read(key, keyOffset, keyLength, dueMillis, false, callback, cookie);
  }

  /**
   * Like {@link #read}, for the first page of a range. The limits only save work: the page may also
   * have more items, due keys, and values.
   *
   * @param withValues if false, any item may be {@linkplain ValueRef#isTruncated truncated}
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
   * Visits a range of the secondary index, which has the keys that are not {@link ResidentKeys}.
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

  /** Visits all items, also hidden ones. If that needs the disk, visits none and returns false. */
  default boolean tryVisitAll(Consumer<ValueRef> visitor) {
    if (diskTier() != null) {
      return false;
    }
    ResidentKeys.forEachItem(this, visitor);
    return true;
  }

  /** Retains the current tables; null while all keys are in memory. */
  default @Nullable TableSnapshot tableSnapshot() {
    DiskTier tables = diskTier();
    return tables == null ? null : tables.tableSnapshot();
  }

  /** Reports that the keys are those after a log entry, which was applied or loaded. */
  default void applied(long index) {}

  /** Whether the next entry waits for the repair of a corrupt table. */
  default boolean isBlocked() {
    DiskTier tables = diskTier();
    return tables != null && tables.isBlocked();
  }

  /** Whether a key may be in a block that is known to be corrupt. It needs no disk read. */
  default boolean isDamaged(ByteBuffer key, int keyOffset, int keyLength) {
    DiskTier tables = diskTier();
    return tables != null && tables.isDamaged(key, keyOffset, keyLength);
  }

  /** Whether the repair of a corrupt table is in progress, and not stuck. */
  default boolean isRepairing() {
    DiskTier tables = diskTier();
    return tables != null && tables.isRepairing();
  }

  default List<DamagedRange> damagedRanges() {
    DiskTier tables = diskTier();
    return tables == null ? List.of() : tables.damagedRanges();
  }

  /**
   * Deletes the unreadable keys of the damaged ranges that begin in a span, on this replica alone.
   * It is asynchronous and idempotent, and does not change {@link #size} or {@link #bytes}.
   *
   * @param index the SALVAGE entry, until which this holds
   */
  default void giveUp(KeySpan span, long index) {
    DiskTier tables = diskTier();
    if (tables != null) {
      tables.giveUp(span, index);
    }
  }

  /** Like {@link #giveUp} for all keys, but a policy decides which older values stay. */
  default void giveUpAll(long index, SalvagePolicy policy) {
    DiskTier tables = diskTier();
    if (tables != null) {
      tables.giveUpAll(index, policy);
    }
  }

  /** Whether {@link #giveUpAll} is in force, so the log is replayed on a salvaged snapshot. */
  default boolean isSalvagingSnapshot() {
    DiskTier tables = diskTier();
    return tables != null && tables.isSalvagingSnapshot();
  }

  /** Whether arbitrary keys may be missing: from {@link #giveUp} until its entry is applied. */
  default boolean hasGivenUp() {
    DiskTier tables = diskTier();
    return tables != null && tables.hasGivenUp();
  }

  /** Checks the memtable's indexes and totals. The visitor gets its items, including tombstones. */
  default void audit(Consumer<ValueRef> visitor) {
    memtable().audit(visitor);
  }
}
