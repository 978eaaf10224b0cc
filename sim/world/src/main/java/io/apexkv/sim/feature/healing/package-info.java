/**
 * Damaged disks, and the check {@code healed}.
 *
 * <ul>
 *   <li>{@link io.apexkv.sim.feature.healing.DamagePlanner} draws the damage of a seed.
 *   <li>{@link io.apexkv.sim.feature.healing.ThinMajorities} aims it at the few copies of an entry.
 *   <li>{@link io.apexkv.sim.feature.healing.AlterationFeature} flips a bit in a replica's memory.
 *   <li>{@link io.apexkv.sim.feature.healing.Healed} says what a damaged cluster owes.
 *   <li>{@link io.apexkv.sim.feature.healing.Stops} says when the rules allow no repair.
 *   <li>{@link io.apexkv.sim.feature.healing.Injuries} knows what the simulator has hit.
 * </ul>
 */
package io.apexkv.sim.feature.healing;
