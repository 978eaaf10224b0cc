/** Checks a kernel's counters, caches and indexes against their sources. */
package io.apexkv.sim.feature.audit;
