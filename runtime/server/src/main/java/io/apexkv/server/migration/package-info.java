/**
 * Turns the data directories of a cluster with disk format 1 into a backup. "Old" means that format
 * here. It has no snapshots, so a node's log is all of its data. Nothing here writes to an old
 * directory.
 *
 * <p>From the bytes upwards:
 *
 * <ul>
 *   <li>{@link io.apexkv.server.migration.OldSuperblock}: whose directory it is, and who votes.
 *   <li>{@link io.apexkv.server.migration.OldBatches}: the chain of intact batches. It tells a torn
 *       end from damage.
 *   <li>{@link io.apexkv.server.migration.OldLog}: the records in them, which leave an {@link
 *       io.apexkv.server.migration.OldGroupLog} for each group.
 *   <li>{@link io.apexkv.server.migration.OldMajority}: whether the directories are enough, and
 *       whose log counts for each group.
 *   <li>{@link io.apexkv.server.migration.OldStateMachine} and {@link
 *       io.apexkv.server.migration.OldSessions}: what the entries do.
 *   <li>{@link io.apexkv.server.migration.KeySlice}: as many of the keys as fit into memory.
 *   <li>{@link io.apexkv.server.migration.Migration}: writes the backup.
 * </ul>
 *
 * <p>These classes repeat rules that the kernel once had. They do not use today's log and sessions,
 * because those change and the old files do not.
 */
package io.apexkv.server.migration;
