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
  private final HeadJoin heads;
  private boolean isRemoved;

  LeaseRevocation(
      ApplyContext context, KeyspaceMetadata metadata, VersionWriter writer, LeaseRecord lease) {
    this.context = context;
    this.metadata = metadata;
    this.writer = writer;
    this.lease = lease;
    heads = new HeadJoin(context, metadata);
  }

  /** Begins with the lease that is loaded. */
  void begin() {
    isRemoved = false;
    heads.begin();
    context.cursor.beginMembers(metadata.id, lease.id, noKey);
  }

  /**
   * Returns true when done. The lease is deleted first, so no read sees it with half of its keys.
   */
  boolean resume() {
    isRemoved = isRemoved || lease.remove(context);
    for (; isRemoved && context.hasItem(); context.cursor.advance()) {
      MvccKey.keyOfMember(context.cursor.item(), key);
      if (!heads.pin(key) || !writer.deleteMember(key, lease.id)) {
        context.cursor.lookAhead(member -> heads.readAhead(MvccKey.keyOfMember(member, key)));
        return false;
      }
      heads.advance();
    }
    boolean hasEnded = isRemoved && context.isAtEnd();
    if (hasEnded) {
      writer.endRevision();
    }
    return hasEnded;
  }
}
