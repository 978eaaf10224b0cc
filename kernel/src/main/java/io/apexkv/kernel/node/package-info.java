/**
 * A whole server. {@link io.apexkv.kernel.node.Kernel} builds the subsystems, dispatches inputs to
 * them, and orders a <em>flush</em>: the end of a batch of inputs, and the only time at which a
 * kernel acts on its host. {@code FlushSteps} runs its steps, and gives the next deadline.
 *
 * <ul>
 *   <li><b>Wiring.</b> Each {@code ...Subsystem} constructs its own parts. No part knows its
 *       subsystem or the kernel.
 *   <li><b>Raft's storage.</b> {@code LogRecovery} replays the log at startup. {@code LogAccess}
 *       and {@code SnapshotExchange} connect the groups to the disk.
 *   <li><b>The disk.</b> {@code DiskWatch} detects a full or stalled disk. {@code LogParking} keeps
 *       a group from blocking log truncation. {@code ClockOffsetSaver} persists the clock readings
 *       that measure downtime.
 * </ul>
 */
package io.apexkv.kernel.node;
