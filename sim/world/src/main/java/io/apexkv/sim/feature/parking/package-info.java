/** A group that commits nothing beside a busy one, and the check that the shared log moves on. */
package io.apexkv.sim.feature.parking;
