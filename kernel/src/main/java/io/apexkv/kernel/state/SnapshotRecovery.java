package io.apexkv.kernel.state;

import io.apexkv.kernel.mvcc.MvccItems;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.SalvageCounts;

/**
 * The policy and the counts of one snapshot salvage. An older value is usually better than none. A
 * lock or lease is the exception: if it may have ended, it must not return.
 */
public final class SnapshotRecovery implements SalvagePolicy {

  /** The index of the SALVAGE entry that completes the recovery. */
  final long entryIndex;

  /** Whether this or an interrupted refounding may have truncated acknowledged entries. */
  boolean losesLogTail;

  final int maxValueBytes;

  private final EntryMachine machine;
  private final boolean keepsOlderValues;
  private long keptKeys = SalvageCounts.RUNNING;
  private long removedKeys;
  private long unreadItems;
  private long droppedTables;

  public SnapshotRecovery(
      EntryMachine machine, long entryIndex, boolean keepsOlderValues, int maxValueBytes) {
    this.machine = machine;
    this.entryIndex = entryIndex;
    this.keepsOlderValues = keepsOlderValues;
    this.maxValueBytes = maxValueBytes;
  }

  /** Reports, during the replay, that the log may lack the end of any lock or lease. */
  public void noteLostLogTail() {
    losesLogTail = true;
  }

  /** etcd's locks are leased keys, which an unlock deletes while their lease continues. */
  static boolean isLockOrLease(ValueRef item) {
    return item.isRenewable() || MvccItems.belongsToLease(item);
  }

  @Override
  public boolean keepsOlderValues() {
    return keepsOlderValues;
  }

  @Override
  public boolean hides(ValueRef item) {
    return !keepsOlderValues || isLockOrLease(item);
  }

  @Override
  public long versionOf(ValueRef item) {
    return MvccItems.versionOf(item);
  }

  @Override
  public void droppedTable() {
    droppedTables++;
  }

  @Override
  public void removed(ValueRef item) {
    removedKeys += MvccItems.isClientKey(item) ? 1 : 0;
  }

  @Override
  public void loaded(Loss loss) {
    unreadItems = loss.unreadItems();
    machine.purgeStaleValues(this, loss);
  }

  void complete(long clientKeys) {
    keptKeys = clientKeys;
  }

  public SalvageCounts counts() {
    return new SalvageCounts(keptKeys, removedKeys, unreadItems, droppedTables);
  }
}
