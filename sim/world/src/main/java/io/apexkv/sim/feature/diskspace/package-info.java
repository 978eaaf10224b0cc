/**
 * Disk space: {@link io.apexkv.sim.feature.diskspace.DiskSpaceFeature} checks that each node's
 * files stay within their limit, and that deleting keys frees a small disk.
 */
package io.apexkv.sim.feature.diskspace;
