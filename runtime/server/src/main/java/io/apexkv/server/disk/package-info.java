/**
 * The data directory of a real node: files of fixed size, written so that a completion means what
 * {@code docs/internals/contract.md} says it means.
 *
 * <ul>
 *   <li>{@link io.apexkv.server.disk.AsyncDisk}: the disk as the event loop sees it. The kernel's
 *       operations go in by ticket, their <em>completions</em> come out, each exactly once.
 *   <li>{@link io.apexkv.server.disk.FileDisk}: the real one. Bounded queues lead to {@link
 *       io.apexkv.server.disk.DiskThread} and back; both are an {@link
 *       io.apexkv.server.disk.OperationQueue}.
 *   <li>{@link io.apexkv.server.disk.DataFiles}: the operations themselves, on files named by
 *       {@link io.apexkv.server.disk.FileNames}.
 *   <li>{@link io.apexkv.server.disk.DiskMode}: O_DIRECT with O_DSYNC, or, where the file system
 *       refuses that, buffered writes each followed by fdatasync.
 *   <li>{@link io.apexkv.server.disk.DirectMemory}: the aligned chunks that the kernel and the disk
 *       share.
 *   <li>{@link io.apexkv.server.disk.DirectoryLock}: one process a directory.
 *   <li>{@link io.apexkv.server.disk.MemoryFileSystem}: finds tmpfs, where nothing is durable.
 * </ul>
 */
package io.apexkv.server.disk;
