/**
 * Tests TTLs across full-cluster outages. One client polls its keys' TTLs, and {@code TtlOracle}
 * compares them with the {@link io.apexkv.sim.world.ReferenceClock}.
 */
package io.apexkv.sim.feature.downtimes;
