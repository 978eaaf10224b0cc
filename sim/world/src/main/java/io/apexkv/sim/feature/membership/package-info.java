/**
 * Changes of a cluster, and gossip. The changes themselves are faults of a plan, which the world's
 * {@link io.apexkv.sim.world.Administrator} carries out, for scripts too.
 */
package io.apexkv.sim.feature.membership;
