/** Tests that a stalled Raft group does not block truncation of the shared WAL. */
package io.apexkv.sim.feature.parking;
