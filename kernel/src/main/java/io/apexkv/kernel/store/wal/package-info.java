/**
 * The write-ahead log: what a node wrote before it crashed is what it finds when it comes back, or
 * it refuses to serve. Byte for byte in {@code docs/reference/disk-format.md}. It builds on the
 * packages {@code store.io} and {@code store.superblock}.
 *
 * <ul>
 *   <li><em>batch</em>: what becomes durable at once, of all groups ({@link
 *       io.apexkv.kernel.store.wal.Wal} stages it, {@code BatchWriter} builds it, {@code
 *       GroupCommit} writes it, {@code BatchReader} reads it back). Batches form a <em>chain</em>:
 *       each names the one before, and proves that it was durable, since at most one is in flight.
 *   <li><em>segment</em>: a part of the log, of fixed size, in a file. <em>Head</em>: the state of
 *       a group where a segment begins. Files form a ring, {@code LogFiles}: when {@code LogFront}
 *       finds that snapshots cover a segment, a later one is written over it. {@code Segments} gets
 *       the next one ready.
 *   <li><em>torn</em>: left by a crash, never acknowledged, cut. <em>damaged</em>: left by no
 *       crash. {@code TailRule} is the table that tells them apart. Damage of unused space gets a
 *       {@code LogWipe}. After a {@code LogLoss} the log is <em>held</em> until its {@code
 *       LogTruncation}.
 *   <li>recovery: {@code Recovery} reads the directory, {@code StartScan} finds where to begin,
 *       {@code LogScan} reads the log with {@code ChainScan} and {@code TailScan}, {@code
 *       LogReplay} applies its records, {@code Settling} makes the disk ready to go on. The result
 *       is an {@code OpenLog}, whose {@code LogPhase} says what it may write.
 *   <li><em>mark</em>: where in the log to look for an index: {@code LogIndex}; {@code LogReader}
 *       brings entries that left memory back.
 *   <li><em>spoiled</em>: a file in which the running node has found damage. {@code LogSalvage}
 *       gets the log out of it, {@code SegmentReset} wipes it. A scrub reads through {@code
 *       LogChainVerifier}.
 *   <li><em>parked</em>: entries that no snapshot covers, in a file of their group, so that the log
 *       can forget their segment. {@link io.apexkv.kernel.store.wal.ParkedFiles} writes them, and
 *       {@code ParkedChain} knows which count.
 *   <li>For tools, on the files of a stopped node ({@link io.apexkv.kernel.store.io.FileImage}):
 *       {@link io.apexkv.kernel.store.wal.LogCheck} finds all damage of a log, {@link
 *       io.apexkv.kernel.store.wal.LogFileScan} reads one file of it.
 * </ul>
 *
 * <p>An entry leaves the shared log only if a snapshot covers it, or if it is parked. A batch
 * enters only a segment that a durable superblock records, because recovery reads no other.
 */
package io.apexkv.kernel.store.wal;
