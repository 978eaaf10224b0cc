/**
 * Tests membership changes and gossip. The changes are faults of a plan or script, which the
 * world's {@link io.apexkv.sim.world.Administrator} carries out.
 */
package io.apexkv.sim.feature.membership;
