/** Transactions across partitions, which run as two-phase commit. */
package io.apexkv.sim.feature.crosspartition;
