/**
 * Backup files: {@link io.apexkv.server.backup.BackupWriter} writes one, with {@link
 * io.apexkv.server.backup.KeyspaceWriter} for quorum keyspaces. {@link
 * io.apexkv.server.backup.BackupFile} reads and checks it, and {@link
 * io.apexkv.server.backup.Restore} makes data directories from it, with {@link
 * io.apexkv.server.backup.PartitionSplit} for more partitions. The format is in {@code
 * docs/reference/disk-format.md}.
 */
package io.apexkv.server.backup;
