/**
 * Tests quorum keyspaces. "Stamped" in a class name refers to the timestamps that order writes.
 *
 * <ul>
 *   <li>A {@code KeyspaceSteward} creates a keyspace, and may drop it.
 *   <li>Clients record into its {@code StampedHistory}, which each {@code QuorumOracle} checks.
 *   <li>{@code EqualCopies} and {@code Forgotten} check what servers store at the end.
 *   <li>{@code DelayedWrites} delivers old writes after tombstones are garbage collected.
 * </ul>
 */
package io.apexkv.sim.feature.keyspaces;
