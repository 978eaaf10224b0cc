/**
 * Converts the data directories of a cluster with disk format 1 ("V1" or "old") into a backup. That
 * format has no snapshots, so a node's write-ahead log is all of its data. Nothing here writes to
 * an old directory.
 *
 * <p>From the bytes upwards:
 *
 * <ul>
 *   <li>{@link io.apexkv.server.migration.V1Superblock}: the node's identity, and the voters.
 *   <li>{@link io.apexkv.server.migration.V1BatchReader}: the chain of intact batches. It
 *       distinguishes a torn tail from corruption.
 *   <li>{@link io.apexkv.server.migration.V1Wal}: the records in the batches, which yield a {@link
 *       io.apexkv.server.migration.V1GroupLog} for each group.
 *   <li>{@link io.apexkv.server.migration.V1Quorum}: whether the directories form a majority, and
 *       which log is authoritative for each group.
 *   <li>{@link io.apexkv.server.migration.V1StateMachine} and {@link
 *       io.apexkv.server.migration.V1Sessions}: replay the entries.
 *   <li>{@link io.apexkv.server.migration.KeySlice}: as many of the keys as fit into memory.
 *   <li>{@link io.apexkv.server.migration.Migration}: writes the backup.
 * </ul>
 *
 * <p>These classes duplicate the kernel's former rules. They do not use the current log and
 * sessions, because those change and the old files do not.
 */
package io.apexkv.server.migration;
