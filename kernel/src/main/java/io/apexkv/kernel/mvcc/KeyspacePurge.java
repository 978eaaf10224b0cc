package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;

/** Deletes the items of a dropped keyspace, a bounded batch in each tick. */
final class KeyspacePurge {

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private int left;

  KeyspacePurge(ApplyContext context, KeyspaceMetadata metadata) {
    this.context = context;
    this.metadata = metadata;
  }

  void begin() {
    left = context.knobs.get(Knob.MVCC_DROP_ITEMS);
    context.cursor.lower.set(metadata.purgeProgress);
    context.cursor.upper.first(metadata.purgeProgress.area(), metadata.id).prefixEnd();
    context.cursor.begin(false);
  }

  /** Returns whether this tick's batch is done. */
  boolean resume() {
    for (; left > 0 && context.hasItem(); context.cursor.advance(), left--) {
      context.pinItem(context.cursor.item());
      if (!context.pinForDelete(metadata.purgeProgress.set(context.cursor.item()))) {
        return false;
      }
      context.delete(metadata.purgeProgress);
      context.endStep();
    }
    if (left > 0 && context.isAtEnd()) {
      int area = metadata.purgeProgress.area();
      metadata.purgeProgress.first(
          area == MvccKey.MEMBERS ? MvccKey.LEASES : area + 1, metadata.id);
      return true;
    }
    return !context.knobs.hasLeft(Knob.MVCC_DROP_ITEMS, left);
  }

  /** Whether only the metadata is left. */
  boolean isDone() {
    return metadata.purgeProgress.area() == MvccKey.METADATA;
  }
}
