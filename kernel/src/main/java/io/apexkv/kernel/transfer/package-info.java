/**
 * Snapshots on their way between servers, for replicas whose next entries no leader has any more.
 *
 * <ul>
 *   <li>{@link io.apexkv.kernel.transfer.SnapshotSource}: gives pieces of this node's snapshots to
 *       other nodes.
 *   <li>{@link io.apexkv.kernel.transfer.SnapshotFetch}: gets a snapshot, and by {@code
 *       SsTableFetch} its tables. Each file is a {@code Download}.
 *   <li>{@link io.apexkv.kernel.transfer.Transfers}: both, as the rest of the kernel sees them.
 * </ul>
 *
 * <p>A replica that lacks a state <em>pulls</em> it. So the source keeps only its files, and need
 * not lead any more: a fetch outlives an election. The frames are in {@code
 * docs/reference/peer-protocol.md}.
 */
package io.apexkv.kernel.transfer;
