/** Leases and locks, with clients that use them carelessly. */
package io.apexkv.sim.feature.locks;
