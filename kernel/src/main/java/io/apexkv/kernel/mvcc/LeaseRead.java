package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;

/**
 * Builds one page of LEASE or LEASES. Leases are not versioned, so it shows their current state.
 */
final class LeaseRead {

  private final KeyspaceMetadata metadata;
  private final KeyspaceCursor cursor;
  private final ResponsePage page;
  private final LeaseRecord lease;
  private final ByteRange noKey = new ByteRange();
  private final ByteRange key = new ByteRange();
  private boolean hasMember;

  LeaseRead(Engine engine, KeyspaceMetadata metadata, KeyspaceCursor cursor, ResponsePage page) {
    this.metadata = metadata;
    this.cursor = cursor;
    this.page = page;
    lease = new LeaseRecord(engine, metadata);
  }

  /** Returns the status. */
  int begin(RevisionRequest request, long nowMillis) {
    if (!exists(request)) {
      return RevisionAnswer.NO_LEASE;
    }
    addLease(nowMillis);
    hasMember = false;
    cursor.beginMembers(metadata.id, lease.id, request.clause().key());
    return RevisionAnswer.OK;
  }

  boolean exists(RevisionRequest request) {
    return lease.load(request.clause().number(), request.owner());
  }

  /** Whether the page is done. */
  boolean addMembers() {
    for (; cursor.peek() == State.ITEM; cursor.advance()) {
      MvccKey.keyOfMember(cursor.item(), key);
      if (hasMember && !page.fits(key.length())) {
        page.add(RevisionRow.REST, key);
        return true;
      }
      page.add(RevisionRow.MEMBER, key);
      hasMember = true;
    }
    if (cursor.isPaused()) {
      page.add(RevisionRow.REST, cursor.resumeUserKey(key));
    }
    return cursor.isPaused() || cursor.peek() == State.END;
  }

  /** Answers LEASES. Ids are unsigned, so -1 is the highest. */
  int list(RevisionRequest request, long nowMillis) {
    boolean hasMore = lease.loadFrom(request.clause().number());
    for (; hasMore && page.mayVisit() && page.fits(0); page.visit()) {
      if (lease.isVisibleTo(request.owner())) {
        addLease(request.clause().has(RevisionClause.ONLY_TTLS) ? Long.MAX_VALUE : nowMillis);
      }
      hasMore = lease.id != -1 && lease.loadFrom(lease.id + 1);
    }
    if (hasMore) {
      page.add(RevisionRow.REST, lease.id, 0, 0, 0, noKey);
    }
    return RevisionAnswer.OK;
  }

  private void addLease(long nowMillis) {
    long leftMillis = Math.max(0, lease.expiresAtMillis() - nowMillis);
    page.add(RevisionRow.LEASE, lease.id, lease.timeToLiveMillis, leftMillis, 0, noKey);
  }
}
