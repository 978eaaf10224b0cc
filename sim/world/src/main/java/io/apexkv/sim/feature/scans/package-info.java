/**
 * Tests range scans. One client writes and scans, and {@code ScanPages} checks each page. {@code
 * AtomicScanFeature} tests the scans whose pages together show one moment.
 */
package io.apexkv.sim.feature.scans;
