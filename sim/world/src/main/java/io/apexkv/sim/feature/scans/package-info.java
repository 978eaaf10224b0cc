/** Scans of partitions. One client writes and scans, and {@code ScanPages} judges each page. */
package io.apexkv.sim.feature.scans;
