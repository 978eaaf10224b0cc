package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.wire.ByteRange;

/** Revokes a lease, and deletes all its keys in one revision. */
final class LeaseRevocation {

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final VersionWriter writer;
  private final LeaseRecord lease;
  private final ByteRange noKey = new ByteRange();
  private final ByteRange key = new ByteRange();
  private final MvccKey head = new MvccKey();
  private boolean isRemoved;

  LeaseRevocation(
      ApplyContext context, KeyspaceMetadata metadata, VersionWriter writer, LeaseRecord lease) {
    this.context = context;
    this.metadata = metadata;
    this.writer = writer;
    this.lease = lease;
  }

  /** Begins with the lease that is loaded. */
  void begin() {
    isRemoved = false;
    context.cursor.beginMembers(metadata.id, lease.id, noKey);
  }

  /**
   * Returns true when done. The lease is deleted first, so no read sees it with half of its keys.
   */
  boolean resume() {
    isRemoved = isRemoved || lease.remove(context);
    for (; isRemoved && context.hasItem(); context.cursor.advance()) {
      context.pinCursorItem();
      if (!writer.delete(MvccKey.keyOfMember(context.cursor.item(), key))) {
        context.cursor.lookAhead(
            member -> context.readAhead(head.head(metadata.id, MvccKey.keyOfMember(member, key))));
        return false;
      }
    }
    boolean hasEnded = isRemoved && context.isAtEnd();
    if (hasEnded) {
      writer.endRevision();
    }
    return hasEnded;
  }
}
