/** Tests the LSM tree: memtable flushes, compactions, and data far larger than memory. */
package io.apexkv.sim.feature.tables;
