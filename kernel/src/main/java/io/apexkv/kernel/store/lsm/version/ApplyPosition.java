package io.apexkv.kernel.store.lsm.version;

/**
 * How far a replica has applied its log. Replicas at equal positions have equal keys, because they
 * make the changes of an entry in the same order.
 *
 * @param index the last entry that is applied completely
 * @param changes the keys that the next entry has changed so far
 */
public record ApplyPosition(long index, long changes) {
  static final ApplyPosition START = new ApplyPosition(0, 0);

  ApplyPosition max(ApplyPosition other) {
    return isAfter(other) ? this : other;
  }

  public boolean isAfter(ApplyPosition other) {
    return index != other.index ? index > other.index : changes > other.changes;
  }

  /** The last entry that may have changed a key. */
  long ceiling() {
    return changes == 0 ? index : index + 1;
  }
}
