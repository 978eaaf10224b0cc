/**
 * Disk and memory corruption, and the check {@code healed}.
 *
 * <ul>
 *   <li>{@code CorruptionPlanner} generates a seed's corruption faults.
 *   <li>{@code BareQuorumScenarios} targets entries that only a bare quorum stores.
 *   <li>{@code MemoryCorruptionFeature} flips a bit in a replica's memory.
 *   <li>{@code RepairOracle} checks that the cluster repairs itself.
 *   <li>{@code UnavailabilityRules} decides when no repair is possible.
 *   <li>{@code CorruptionTracker} records what the simulator has corrupted.
 * </ul>
 */
package io.apexkv.sim.feature.healing;
