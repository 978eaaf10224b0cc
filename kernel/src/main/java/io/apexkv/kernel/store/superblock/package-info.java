/**
 * The superblock: a data directory's identity, boot counter, log files and Raft hard state.
 * Recovery reads it first. {@code docs/reference/disk-format.md} has its bytes.
 *
 * <ul>
 *   <li>Contents: {@code Superblock}, with {@code LogFiles}, {@code LogMetadata}, {@code
 *       DirectoryLineage} and each group's {@code Life}. {@code SuperblockNotes} records what tells
 *       a later boot of a loss.
 *   <li>Writing: {@code SuperblockStore} batches changes, and {@code SuperblockPair} writes them to
 *       two files.
 *   <li>Reading: a {@code SuperblockFile} has two {@code SuperblockSlot}s. {@code SuperblockFiles}
 *       chooses the newest intact copy, and {@code FileList} compares it with the directory.
 *   <li>Corruption: {@code SuperblockScan} finds it, and {@code SuperblockRepair} rewrites the
 *       file.
 * </ul>
 */
package io.apexkv.kernel.store.superblock;
