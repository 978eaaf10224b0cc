/**
 * Room on disks: {@link io.apexkv.sim.feature.room.RoomFeature} checks that each node's files stay
 * within their bound, and that deleting keys frees a small disk.
 */
package io.apexkv.sim.feature.room;
