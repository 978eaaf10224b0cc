/** Keys that leave memory: spills, merges, and data many times the memory. */
package io.apexkv.sim.feature.tables;
