/**
 * The metadata of an LSM tree: which SSTables it consists of. It reads and writes no file.
 *
 * <ul>
 *   <li>An {@code LsmVersion} lists {@code SortedRun}s, and the {@code Manifest} persists it.
 *   <li>The {@code VersionSet} knows which files are live. {@code TransferRetention} keeps those
 *       that a peer fetches.
 *   <li>{@code RunHistory} relates runs to an {@code ApplyPosition} in the log, for repairs.
 *   <li>{@code ScanStatistics} records the ranges in which scans skip garbage, for compactions.
 * </ul>
 */
package io.apexkv.kernel.store.lsm.version;
