package io.apexkv.kernel;

/**
 * An internal batch size, page limit or work budget. Servers always use the defaults. Tests lower
 * them, as with FoundationDB's knobs, so that little data reaches the code that pauses and resumes.
 * The limits that operators set are in {@link Limits}.
 *
 * <p>Scenario files and recordings refer to knobs by name.
 */
public enum Knob {
  // Raft and the state machine.

  /** Pending requests of a node, however small: each takes some heap. */
  PENDING_REQUESTS(1 << 17, 2, Scope.NODE),

  /** Unacknowledged append messages to one follower. */
  INFLIGHT_APPENDS(256),
  /** Entries and responses that all groups process in one flush. */
  APPLY_BYTES(4 << 20),
  /** From so many unapplied entries on, a log write starts before they are applied. */
  APPLY_BACKLOG_ENTRIES(32),
  /** Log that a lagging applier reads from disk at once. */
  APPLY_READ_BYTES(1 << 20),
  /** Keys of unapplied entries that are read from disk in one batch: enough to keep it busy. */
  APPLY_AHEAD_KEYS(256),
  /** Expired keys that one entry deletes. */
  EXPIRY_BATCH_KEYS(1024, Scope.CLUSTER),
  /** Expired items that one tick with a horizon deletes. */
  EXPIRY_BATCH_BYTES(8 << 20, Scope.CLUSTER),
  /** If so many outages interrupt a reset of TTLs, the last one completes it in one entry. */
  TTL_RESET_OUTAGES(64, Scope.CLUSTER),
  /** Keys that one CHECK entry hashes. */
  DIGEST_PAGE_KEYS(1024, Scope.CLUSTER),
  /** Keys and values that one CHECK entry hashes. */
  DIGEST_PAGE_BYTES(256 << 10, Scope.CLUSTER),

  // Reads and watches.

  /** Read responses of a group in one flush, before connections are served round-robin. */
  READ_BURST_BYTES(2 << 20),
  /** Read responses that a connection gets in one round-robin turn. */
  READ_TURN_BYTES(64 << 10),
  /** Uncommitted entries that a read examines. Behind more, it waits for all of them. */
  READ_CHECKED_ENTRIES(64),
  /** Keys and values in a page of a scan, unless the page has only one key. */
  SCAN_PAGE_BYTES(64 << 10),
  /** Lookups in flight for all read-only transactions, and as many for all prefetches. */
  MULTI_GET_LOOKUPS(64),
  /** Heap of the read-only transactions that wait for the disk. One of them may exceed this. */
  READ_TXN_BYTES(16 << 20),
  /** Heap of the items that are prefetched for long transactions. */
  TXN_PREFETCH_BYTES(32 << 20),
  /** From this size on, a long transaction waits for that heap. Shorter ones block only briefly. */
  TXN_PREFETCH_WAIT_BYTES(64 << 10),
  /** How long a partition records its changes after a page of a scan, for a watch that follows. */
  SCAN_RECORDING_MILLIS(30_000),
  /** Changes that all watches send in one flush. */
  WATCH_FLUSH_BYTES(1 << 20),
  /** Changes that a watch sends in one round-robin turn. */
  WATCH_TURN_BYTES(32 << 10),
  /**
   * Watches of a node. A connection may have a quarter. Each 128 bytes of a key count once more.
   */
  NODE_WATCHES(32_768, 4, Scope.NODE),

  // Snapshots and repair.

  /** Data that a snapshot serializes in one flush. */
  SNAPSHOT_SAVE_BYTES(128 << 10),
  /** Data that is loaded from a snapshot in one flush. */
  SNAPSHOT_LOAD_BYTES(256 << 10),
  /** From this size on, a steady snapshot gives up its file's headroom. Parity needs some. */
  SNAPSHOT_TRIM_BYTES(16 << 20),
  /** Queued requests of peers for snapshot chunks. Peers retry the others. */
  SNAPSHOT_FETCH_QUEUE(64),
  /** WAL that is read back for an empty learner. Beyond this, a smaller snapshot replaces it. */
  LEARNER_REPLAY_BYTES(16 << 20),
  /** Chunks of data in memory that lengthen the log that is retained for absent followers. */
  LOG_RETENTION_CHUNKS(Integer.MAX_VALUE),
  /** 4 KiB blocks in one read of a scrub. A longer read would delay log writes. */
  SCRUB_READ_BLOCKS(64),
  /** Groups with a lost state that request a snapshot in one round. */
  REPAIR_ROUND_GROUPS(16),
  /** Items in a page that repairs a corrupt table, unless the page has only one item. */
  REPAIR_PAGE_BYTES(32 << 10),
  /** Key ranges of corrupt blocks that a group fetches concurrently. */
  REPAIR_CONCURRENT_GAPS(16),
  /** Pages that are read concurrently for the repairs of peers. Peers retry the others. */
  REPAIR_CONCURRENT_PAGES(16),
  /** Corrupt tables of a group whose patches are on the heap together, unless there is only one. */
  REPAIR_PATCH_BYTES(16 << 20),
  /** Evicted tombstones that a group remembers, so that a lagging peer can repair its tables. */
  REPAIR_EVICTED_TOMBSTONES(4096),
  /** A patch for a gap without a Bloom filter, beyond which it copies no unchanged item. */
  REPAIR_UNFILTERED_BYTES(1 << 20),
  /** Lost items of one table with quorum copies, beyond which the device counts as failing. */
  REPAIR_LARGE_LOSS_BYTES(4 << 20),

  // The LSM tree.

  /** Data that a memtable flush writes in one step. */
  MEMTABLE_FLUSH_BYTES(1 << 20),
  /** Flushed keys that are evicted from the memtable in one step. */
  MEMTABLE_EVICTIONS(2048),
  /** The step of a flush or compaction that is not urgent, while the node has little other work. */
  BACKGROUND_SLICE_BYTES(64 << 10),
  /** Data that a compaction writes in one step. */
  COMPACTION_BYTES(512 << 10),
  /** At this run count, the newest half is compacted regardless of size. */
  COMPACTION_URGENT_RUNS(20, 4, Scope.NODE),
  /** Keys that share an index block and a Bloom filter. */
  TABLE_SECTION_KEYS(4096),
  /** Data blocks that share an index block and a Bloom filter. */
  TABLE_SECTION_BLOCKS(128),
  /** From this mean entry size on, an expiry index refers to its items instead of copying keys. */
  INDEX_INLINE_BYTES(256),
  /** Table reads in flight. The log needs the rest of the host's I/O queue. */
  INFLIGHT_BLOCK_READS(128),
  /** Completed table reads that are delivered in one flush. */
  BLOCK_DELIVERY_BYTES(2 << 20),
  /** Items that queued point lookups return in one flush. */
  LOOKUP_BYTES(1 << 20),
  /** Pinned items of all groups. One group at a time may exceed this. */
  PINNED_BYTES(16 << 20),
  /** From this length on, a value that its entry does not read is pinned truncated. */
  PINNED_VALUE_BYTES(16 << 10),
  /** Range reads of tables in flight. */
  CONCURRENT_RANGE_READS(8),
  /** Keys that a range read collects at once, whatever its caller asks for. */
  RANGE_PAGE_KEYS(4096),
  /** Data blocks after which a range read returns a short page. */
  RANGE_PAGE_BLOCKS(256),
  /**
   * Tombstones, shadowed items and due keys that a range read skips in one pass, and then yields.
   */
  RANGE_PASS_SKIPS(1024),
  /** Passes after which a range read returns a short page. */
  RANGE_PAGE_PASSES(32),
  /** Tombstones and due keys that a range read copies from the memtable. */
  RANGE_TOMBSTONE_BYTES(256 << 10),
  /** Items that scans must skip in a key range before the range is compacted. */
  RANGE_COMPACTION_SKIPS(1 << 16),
  /** Key ranges of a group in which the skipped items are counted. */
  RANGE_GARBAGE_RANGES(32),
  /** Deleted keys of a group that were never flushed, and whose tombstones wait for eviction. */
  TOMBSTONE_EVICTION_QUEUE(1 << 14),
  /** Tables whose secondary indexes are searched concurrently. */
  INDEX_SEARCH_TABLES(16),
  /** Blocks of secondary indexes that a search requests in one flush. */
  INDEX_SEARCH_BLOCKS(64),
  /** Entries of the tables' expiry indexes that are validated in one flush. */
  EXPIRY_CHECK_KEYS(256),
  /** Due keys that are read ahead of their expiry: enough to keep a disk busy. */
  EXPIRY_AHEAD_KEYS(256),
  /** Keys of a lease that are read ahead of their deletion. */
  LEASE_AHEAD_KEYS(128, 2, Scope.NODE),
  /** Leased keys and locks that are collected from the tables at once. */
  LEASE_BATCH_KEYS(1024),
  /** Changes that a backup has not fetched yet. Beyond this, its capture ends. */
  BACKUP_BACKLOG_BYTES(256 << 20),

  // MVCC.

  /** MVCC reads in progress. */
  MVCC_CONCURRENT_READS(16),
  /** Rows in a response page, unless the page has only one row. */
  MVCC_PAGE_BYTES(1 << 20),
  /** Results of a transaction, including the pages of its inline READs. */
  MVCC_INLINE_BYTES(32 << 10),
  /** Items that one response page examines: about a millisecond in memory. */
  MVCC_PAGE_VISITS(4096),
  /** Items that a cursor copies from the memtable at once. */
  MVCC_CURSOR_BYTES(12 << 10),
  /** Live and deleted keys that share one cached count. */
  MVCC_SEGMENT_KEYS(512),
  /** Heap for cached key counts: enough for about ten million keys. */
  MVCC_COUNT_CACHE_BYTES(8 << 20),
  /** Creations and deletions that may overtake a scan. After more, its count is not cached. */
  MVCC_COUNT_RECENT_KEYS(256),
  /** Keys of an ended lease that are looked up one by one, before a scan is tried. */
  MVCC_JOIN_LOOKUPS(32),
  /** Changes that garbage collection examines in one entry. */
  MVCC_GC_CHANGES(4096, Scope.CLUSTER),
  /** Items of a dropped keyspace that one entry deletes. */
  MVCC_DROP_ITEMS(512, Scope.CLUSTER),
  /** Deleted keys after which an entry expires no further lease of a keyspace. */
  MVCC_EXPIRED_KEYS(512, Scope.CLUSTER),
  /** Due leases of a keyspace that one entry examines. */
  MVCC_EXPIRED_LEASES(256, Scope.CLUSTER),

  // Quorum keyspaces.

  /** Values that a coordinator reads in one flush. */
  QUORUM_READ_BYTES(4 << 20),
  /** Reads of local copies that wait for the disk. */
  QUORUM_DISK_READS(1 << 13),
  /** Scan pages that a coordinator assembles concurrently. */
  QUORUM_CONCURRENT_SCANS(4),
  /** Queued requests for key lists. Coordinators retry the others. */
  QUORUM_LIST_QUEUE(64),
  /** Responses that wait for the connection to a coordinator, which retries the others. */
  QUORUM_RESPONSE_QUEUE(1 << 17),
  /** Keys that are sorted for a scan in one step. */
  QUORUM_SORT_KEYS(512),
  /** Sorted key ranges that are cached for scans. */
  QUORUM_SORTED_WINDOWS(8),
  /** Items that tombstone collection, or a repair of quorum copies, examines in one step. */
  QUORUM_GC_ITEMS(512),
  /** Hints in flight during hinted handoff. */
  INFLIGHT_HINTS(256),
  /** The size of the hints in flight, unless there is only one. */
  INFLIGHT_HINT_BYTES(256 << 10),
  /** Keys and timestamps in one anti-entropy response. */
  ANTI_ENTROPY_LIST_BYTES(32 << 10),
  /** Items in one anti-entropy response. */
  ANTI_ENTROPY_FETCH_BYTES(256 << 10),

  // Cross-partition transactions and reads.
  /** Heap of a coordinator's transactions, beyond which it admits no further one. */
  TXN_COORDINATOR_BYTES(8 << 20),
  /** Clauses of a slice of a partition, unless they all name one key. */
  TXN_SLICE_CLAUSES(64),
  /** Heap of a coordinator's read plans. One of them may exceed this. */
  READ_PLAN_BYTES(16 << 20),

  /** Results after which a partition ends its page. */
  READ_PAGE_BYTES(1 << 20);

  /** Which nodes must agree on a knob's value. */
  public enum Scope {
    /** Each node may have its own value. */
    NODE,
    /**
     * The value decides what a log entry does, so it must be equal on all nodes and across
     * restarts. Changing the default needs a new cluster level.
     */
    CLUSTER
  }

  private final int defaultValue;
  private final int minValue;
  private final Scope scope;

  Knob(int defaultValue) {
    this(defaultValue, Scope.NODE);
  }

  Knob(int defaultValue, Scope scope) {
    this(defaultValue, 1, scope);
  }

  Knob(int defaultValue, int minValue, Scope scope) {
    this.defaultValue = defaultValue;
    this.minValue = minValue;
    this.scope = scope;
  }

  /** The production value. It is also the maximum, because buffers are sized for it. */
  public int defaultValue() {
    return defaultValue;
  }

  public int minValue() {
    return minValue;
  }

  public Scope scope() {
    return scope;
  }
}
