/**
 * Point-in-time backups of several partitions. Snapshots are taken at different times, so the
 * client also captures each group's later changes, and rolls the snapshots forward to a
 * <i>consistent cut</i>: one version for each group, whose states existed together.
 *
 * <pre>
 *                    on the node    on the wire      in the client
 *   change capture   ChangeStream   (its records)    ChangeStreamReader
 *   consistent cut   WritePause     LeaderPosition   CutSearch
 * </pre>
 *
 * <p>The client's classes do no I/O, so {@code apex backup} and the simulator share them.
 */
package io.apexkv.kernel.backup;
