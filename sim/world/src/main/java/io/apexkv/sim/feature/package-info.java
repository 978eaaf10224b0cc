/**
 * The workloads of a simulation run. Each subpackage tests one product feature, with the clients,
 * checks and coverage detectors that only this feature needs.
 *
 * <ul>
 *   <li>A {@link io.apexkv.sim.feature.Feature} takes part in the phases of a run. Its {@link
 *       io.apexkv.sim.feature.FeatureKind} names its checks and marks, and says which plans have
 *       it.
 *   <li>The {@link io.apexkv.sim.feature.RunContext} is the state that a run's features share.
 * </ul>
 *
 * <p>To add a feature, write its package and list its kind in {@code run.Features}.
 */
package io.apexkv.sim.feature;
