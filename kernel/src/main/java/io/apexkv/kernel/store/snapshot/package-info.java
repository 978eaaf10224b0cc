/**
 * Snapshots: the state of a group after one log entry, on disk. Byte for byte in {@code
 * docs/reference/disk-format.md}.
 *
 * <ul>
 *   <li><em>payload</em>: the sessions and items of a snapshot. <em>Header</em>: what it is of; a
 *       snapshot counts once it has one ({@link io.apexkv.kernel.store.snapshot.SnapshotHeader}).
 *   <li>{@link io.apexkv.kernel.store.snapshot.Snapshots}: one job at a time, a group to save or to
 *       load. {@code SnapshotDemand}: which group is next. {@code Pace}: how fast.
 *   <li>{@code SnapshotSave}, {@code SnapshotLoad}: a {@linkplain
 *       io.apexkv.kernel.store.snapshot.GroupState group's state} to payload, and back.
 *   <li>{@link io.apexkv.kernel.store.snapshot.SnapshotWriter}, {@link
 *       io.apexkv.kernel.store.snapshot.SnapshotReader}: payload to sectors, and back.
 *   <li>{@link io.apexkv.kernel.store.snapshot.SnapshotFiles}: two files a group, and which of them
 *       has the newest snapshot.
 * </ul>
 *
 * <p>A save reserves space for one item at a time. So each change of an item must follow its own
 * {@code mayChange}; the audit checks that, however short the items are.
 */
package io.apexkv.kernel.store.snapshot;
