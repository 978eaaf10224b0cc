package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.RevisionKeys;

/** Classifies the stored items of group 1, for a salvage. */
public final class MvccItems {

  private MvccItems() {}

  /** The item's area in {@link MvccKey}; 0 for a plain key. */
  static int area(ValueRef item) {
    return RevisionKeys.isReserved(item.buffer(), item.keyOffset(), item.keyLength() - 1)
        ? item.buffer().get(item.keyOffset() + RevisionKeys.PREFIX_BYTES)
        : 0;
  }

  /** Whether an item stands for one key of a client: a plain key, or the head of a live key. */
  public static boolean isClientKey(ValueRef item) {
    int area = area(item);
    return area == 0 || (area == MvccKey.HEADS && VersionHeader.isLive(item));
  }

  /** The version of the entry that wrote a plain key or a head; 0 for other items. */
  public static long versionOf(ValueRef item) {
    return area(item) == MvccKey.HEADS ? VersionWriter.entryOf(item) : item.changed();
  }

  /** Whether an item is part of an MVCC lease, or the head of one of its keys. */
  public static boolean belongsToLease(ValueRef item) {
    return switch (area(item)) {
      case MvccKey.HEADS -> VersionHeader.isLeased(item);
      case MvccKey.MEMBERS, MvccKey.LEASES, MvccKey.EXPIRIES -> true;
      default -> false;
    };
  }
}
