/**
 * The client's side of a backup of all partitions. It has no I/O, thread or clock, so {@code apex
 * backup} and the simulator run the same code. Each provides a {@link
 * io.apexkv.kernel.backup.client.BackupNetwork} and a {@link
 * io.apexkv.kernel.backup.client.BackupStorage}, and runs all callbacks on one thread.
 *
 * <pre>
 *   Backup          the state machine: the order of the steps, and their retries
 *   Sources         the node that is asked, and failover
 *   SnapshotCopy    fetches a snapshot, and merges its SSTables (RemoteRunIterator)
 *   ChangeFetcher   drains one node's change stream
 *   CutFinder       finds a consistent cut
 *   GroupSpool      holds a snapshot and its later changes, and rolls it forward
 * </pre>
 */
package io.apexkv.kernel.backup.client;
