package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;

/**
 * Bumps the revision of a keyspace after a restore or disaster recovery, and marks all earlier
 * revisions compacted. The lost history may have used any later revision, so the revision jumps as
 * far as the group's version.
 *
 * <p>Disaster recovery may keep entries whose revisions a lost leader assigned to other writes.
 * Their keys are rewritten, so that no comparison mistakes one write for the other.
 */
final class RevisionBump {

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final VersionWriter writer;
  private final VersionHeader newest = new VersionHeader();
  private final ByteRange key = new ByteRange();
  private long committedVersion;

  RevisionBump(ApplyContext context, KeyspaceMetadata metadata, VersionWriter writer) {
    this.context = context;
    this.metadata = metadata;
    this.writer = writer;
  }

  /**
   * @param version the group's version after the jump. Only an imported revision can be higher
   * @param newCommittedVersion later entries may be uncommitted; {@link Long#MAX_VALUE} if none is
   */
  void begin(long version, long newCommittedVersion, long nowMillis) {
    committedVersion = newCommittedVersion;
    metadata.beginAt(
        version > metadata.revision ? version : version + metadata.revision, nowMillis);
    context.cursor.upper.set(context.cursor.lower.first(MvccKey.HEADS, metadata.id)).prefixEnd();
    context.cursor.begin(true);
  }

  /** Returns true when done. */
  boolean resume() {
    if (committedVersion == Long.MAX_VALUE) {
      return true;
    }
    for (; context.hasItem(); context.cursor.advance()) {
      ValueRef head = context.cursor.item();
      newest.read(head);
      boolean isDoubtful = newest.isLive() && VersionWriter.entryOf(head) > committedVersion;
      if (isDoubtful && !writer.put(MvccKey.keyOfHead(head, key), null, 0, true)) {
        return false;
      }
      context.endStep();
    }
    boolean hasEnded = context.isAtEnd();
    if (hasEnded) {
      writer.endRevision();
    }
    return hasEnded;
  }
}
