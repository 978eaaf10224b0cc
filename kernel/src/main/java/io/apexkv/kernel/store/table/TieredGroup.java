package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.wal.Sectors;
import java.util.ArrayDeque;

/** A group as spills and merges see it. A new engine begins a new one. */
final class TieredGroup {
  /** The steps by which a group gets rid of the items that newer ones hide. */
  enum Cleaning {
    NONE,
    /** The memtable has the newest changes and deletions, which a merge must see. */
    SPILL,
    MERGE
  }

  final TieredEngine engine;
  final GroupTables tables;

  /** Those that have begun, the newest first. Each has newer runs than the next. */
  final ArrayDeque<Merge> merges = new ArrayDeque<>();

  Cleaning cleaning = Cleaning.NONE;

  /** When it needs a snapshot that lets old tables go, unless it spills before. */
  long saveAtNanos = Long.MAX_VALUE;

  /** For an old client; null if none has asked. */
  @Nullable FlatCopy flat;

  // What the last spill has left: keys that stay in memory.
  private long unspillableBytes;
  private long unspillableRenewableBytes;

  TieredGroup(TieredEngine engine) {
    this.engine = engine;
    tables = engine.tables();
  }

  /** Whether it needs a spill for another reason than memory. */
  boolean wantsSpill() {
    return cleaning == Cleaning.SPILL || (flat != null && flat.wantsSpill());
  }

  /** About the memory that a spill of its plain keys would free. */
  long plainBytes() {
    MemoryEngine memtable = engine.memtable();
    unspillableBytes = Math.min(unspillableBytes, memtable.plainBytes());
    long bytes = memtable.plainBytes() - unspillableBytes;
    return bytes == 0 || tables.isVoid()
        ? 0
        : share(memtable.plainItems(), memtable.plainBytes(), bytes) + memtable.slackBytes();
  }

  /** The same for leased keys and locks. */
  long renewableBytes() {
    MemoryEngine memtable = engine.memtable();
    long all = engine.memtableBytes() - memtable.plainBytes();
    unspillableRenewableBytes = Math.min(unspillableRenewableBytes, all);
    long bytes = all - unspillableRenewableBytes;
    return bytes == 0 || tables.isVoid()
        ? 0
        : share(memtable.size() - memtable.plainItems(), all, bytes);
  }

  /** The memory of a part of some items. */
  private static long share(long items, long allBytes, long bytes) {
    boolean mayOverflow = bytes > Integer.MAX_VALUE;
    return MemoryShares.bytesInMemory(
        mayOverflow ? bytes / (allBytes / items) : items * bytes / allBytes, bytes);
  }

  /** A spill has seen all keys. */
  void spilled(Spill whole) {
    unspillableBytes = whole.passedPlainBytes();
    unspillableRenewableBytes = whole.passedRenewableBytes();
  }

  long memoryBytes() {
    MemoryEngine memtable = engine.memtable();
    return MemoryShares.bytesInMemory(memtable.size(), engine.memtableBytes())
        + memtable.slackBytes();
  }

  /** Bytes of the items in its tables that are hidden or deleted, and of tombstones. */
  long garbageBytes() {
    return tables.runs().itemBytes() + engine.memtableBytes() - engine.itemBytes();
  }

  /** The size of its new tables: so that it has not too many, and a merge needs little room. */
  long tableBytes(Limits limits) {
    long most = Math.min(limits.walSegmentBytes(), 64 << 20);
    return Math.clamp(tables.runs().fileBytes() / 32, Math.min(most, leastBytes(limits)), most)
        & -Sectors.BLOCK_BYTES;
  }

  /** The size of the smallest tables, unless their run ends sooner. */
  static long leastBytes(Limits limits) {
    return Math.clamp(limits.walSegmentBytes() / 8, 4 * Sectors.BLOCK_BYTES, 8 << 20);
  }

  /** The room that a merge of all its runs needs until the first of their tables go. */
  long mergeBytes(Limits limits) {
    Runs runs = tables.runs();
    return runs.isEmpty()
        ? 0
        : Math.min(runs.fileBytes(), runs.list().size() * tableBytes(limits)) + leastBytes(limits);
  }
}
