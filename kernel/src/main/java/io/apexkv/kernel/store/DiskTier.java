package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The on-disk part of an {@link Engine}, which the LSM tree implements. It is internal to the
 * store: other packages use the engine and its {@link Cursor}s, which behave alike with and without
 * tables. Methods without a comment are described in {@link Engine}.
 */
public interface DiskTier {

  /** Whether the memtable lacks a key that a table may have. */
  boolean isCold(long hash, ByteBuffer key, int keyOffset, int keyLength);

  void read(
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      long dueMillis,
      boolean needsValue,
      Engine.ReadCallback callback,
      int cookie);

  Presence peek(
      long hash, ByteBuffer key, int keyOffset, int keyLength, boolean needsValue, ValueRef value);

  /** Identifies the current tables. It changes whenever a flush or a compaction adds one. */
  Object tablesIdentity();

  int maxValueBytes(ByteBuffer key, int keyOffset, int keyLength);

  long pin(ByteBuffer key, int keyOffset, int keyLength, boolean needsValue);

  void pinAs(ByteBuffer key, int keyOffset, int keyLength, @Nullable ValueRef item);

  void unpin();

  void scan(
      KeySpan span,
      int maxKeys,
      int maxBytes,
      long dueMillis,
      boolean withValues,
      Consumer<@Nullable CopiedPage> callback);

  /** The items that all scans so far have merged, including tombstones and shadowed items. */
  long visitedEntries();

  /** Whether a scan may start now. Pages take much heap, so a node reads only a few at once. */
  boolean admitsScan();

  /** {@link Engine#READY} if it {@link #admitsScan}; else a ticket. */
  long admitScan();

  void scanIndex(boolean isBackwards, Engine.IndexVisitor visitor);

  /** No key in the tables expires earlier. */
  long firstExpiryMillis();

  /** The keys of the whole engine that are due; null if no table has any. */
  @Nullable
  Cursor dueKeys(long dueMillis, BooleanSupplier needsValues);

  /**
   * The leased keys and locks of the whole engine that expire within two times; null if no table
   * has any.
   *
   * @param lease {@link Items#NO_LEASE} for all
   */
  @Nullable
  Cursor renewables(long lease, long fromMillis, long toMillis, BooleanSupplier needsValues);

  TableSnapshot tableSnapshot();

  LazyTicket newTicket();

  /** Blocks the next entry, which needs a corrupt block. It retries after each table repair. */
  void awaitRepair(Runnable retry);

  boolean isBlocked();

  boolean isDamaged(ByteBuffer key, int keyOffset, int keyLength);

  boolean isRepairing();

  List<DamagedRange> damagedRanges();

  void giveUp(KeySpan span, long index);

  void giveUpAll(long index, SalvagePolicy policy);

  boolean isSalvagingSnapshot();

  boolean hasGivenUp();

  // Snapshots.

  /** The manifest that a snapshot would start with. It fills the buffer. */
  ByteBuffer manifest();

  /** The items of such a snapshot: manifest rows, and the memtable with its tombstones. */
  long savedItems();

  long savedBytes();

  /** Whether the snapshot in progress has not yet written the whole manifest. */
  boolean isWritingManifest();

  /** What is wrong with the tables of the loaded manifest; empty if nothing is. */
  String problem();
}
