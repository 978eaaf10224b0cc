/**
 * Disk access, shared by the log, the superblock, snapshots and SSTables.
 *
 * <ul>
 *   <li>{@code Disk} issues the host's disk operations and dispatches their completions. {@code
 *       DiskSpace} tracks the free space.
 *   <li>{@code Sectors} encodes the 512 bytes that a crash leaves whole or not at all. Each
 *       sector's <em>stamp</em> proves what it is and where it belongs.
 *   <li>Corruption: a {@code DamagedRange} locates it, {@code Damage} has the advice for operators,
 *       and {@code Halt} stops the node.
 *   <li>{@code FileImage} gives tools the files of a stopped node.
 * </ul>
 */
package io.apexkv.kernel.store.io;
