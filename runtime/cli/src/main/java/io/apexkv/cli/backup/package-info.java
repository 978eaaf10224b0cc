/**
 * {@link io.apexkv.cli.backup.BackupCommand} saves a running cluster in a file, and {@link
 * io.apexkv.cli.backup.RestoreCommand} makes a new cluster from it. What writes and reads the file
 * is in {@link io.apexkv.server.backup}, and what saves the partitions is in {@link
 * io.apexkv.kernel.backup.client}. {@link io.apexkv.cli.backup.MigrateCommand} makes such a file
 * from a cluster with disk format 1.
 */
package io.apexkv.cli.backup;
