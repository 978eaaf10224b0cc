/** Tests range scans. One client writes and scans, and {@code ScanPages} checks each page. */
package io.apexkv.sim.feature.scans;
