/**
 * A log-structured merge tree for each Raft group, with size-tiered compaction. {@code
 * docs/internals/tables.md} has a worked example.
 *
 * <p>Unlike RocksDB, it has no threads, no write-ahead log and no manifest file. The kernel's event
 * loop polls it, the Raft log makes writes durable, and the Raft snapshot holds the manifest.
 *
 * <ul>
 *   <li>Entry points: {@code LsmStore} for the node, and {@code LsmEngine} with its {@code
 *       LsmDiskTier} for a group.
 *   <li>Metadata: the package {@code version}. The file format: the package {@code sstable}.
 *   <li>Reads: {@code PointLookup} and {@code RangeScan}, over the {@code BlockCache} and the
 *       {@code BlockReader}. {@code ExpiryScanner} and {@code LeaseCursor} use the secondary
 *       indexes.
 *   <li>Writes: {@code FlushScheduler} and {@code CompactionScheduler} feed a {@code MemtableFlush}
 *       or a {@code Compaction} into a {@code TableWriteJob}. {@code ScanStatistics} triggers a
 *       {@code RangeCompactionPlan}.
 *   <li>Corruption: {@code GroupRepair} has a {@code TableRepair} for each corrupt table, and
 *       {@code RunHistory} decides which peers can supply its keys.
 *   <li>Replication and backups: {@code TableTransfers} .
 * </ul>
 */
package io.apexkv.kernel.store.lsm;
