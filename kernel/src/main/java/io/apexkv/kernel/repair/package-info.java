/**
 * Detects corruption on a running node, and repairs it from peers.
 *
 * <ul>
 *   <li><b>Detection.</b> {@code ScrubScheduler} verifies the node's files. {@code
 *       ConsistencyCheckScheduler} and {@code ConsistencyChecker} compare the replicas of each
 *       group.
 *   <li><b>Repair.</b> {@code StateRepair} coordinates it. {@code RangeRepair} fetches the keys of
 *       corrupt table blocks. {@code LogRepair} and {@code LogHoleMonitor} handle lost log entries,
 *       {@code LostStateRecovery} fetches snapshots, and {@code QuorumRebuild} restores the copies
 *       of quorum keyspaces.
 * </ul>
 */
package io.apexkv.kernel.repair;
