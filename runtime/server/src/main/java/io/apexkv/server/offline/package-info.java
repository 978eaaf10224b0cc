/**
 * What reads the data directory of a node that does not run. Nothing here writes to it.
 *
 * <ul>
 *   <li>{@link io.apexkv.server.offline.StoppedFiles}: its files, and the lock that keeps nodes
 *       out.
 *   <li>{@link io.apexkv.server.offline.DirectoryCheck}: reads all of it, and names each damage.
 *   <li>{@link io.apexkv.server.offline.LostGroups}: what a start would do about damaged snapshots.
 *   <li>{@link io.apexkv.server.offline.DryBoot}: whether the node would start. The kernel itself
 *       says so, on a {@link io.apexkv.server.offline.ReadOnlyHost}.
 *   <li>{@link io.apexkv.server.offline.SnapshotScan}: the content of a snapshot.
 * </ul>
 */
package io.apexkv.server.offline;
