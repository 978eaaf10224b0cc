/**
 * Detects corruption on a running node, and repairs it from peers.
 *
 * <ul>
 *   <li><b>Detection.</b> {@code Scrubs} verifies the node's files. {@code CheckPasses} and {@code
 *       Digests} compare the replicas of each group.
 *   <li><b>Repair.</b> {@code Healing} coordinates it. {@code LogMending} and {@code HoleWatch}
 *       handle lost log entries, {@code LostStates} fetches snapshots, and {@code Refill} restores
 *       the copies of quorum keyspaces.
 * </ul>
 */
package io.apexkv.kernel.repair;
