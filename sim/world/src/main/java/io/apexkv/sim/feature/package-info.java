/**
 * What a run is made of. Each package below this one has one feature of the product: its class, and
 * the clients, checks and detectors of marks that only it needs.
 *
 * <ul>
 *   <li>A {@link io.apexkv.sim.feature.Feature} takes part in the phases of a run. Its {@link
 *       io.apexkv.sim.feature.FeatureKind} names its checks and marks, and says which plans have
 *       it.
 *   <li>The {@link io.apexkv.sim.feature.Scene} is what the features of one run share.
 * </ul>
 *
 * <p>To add a feature, write its package and list its kind in {@code run.Features}.
 */
package io.apexkv.sim.feature;
