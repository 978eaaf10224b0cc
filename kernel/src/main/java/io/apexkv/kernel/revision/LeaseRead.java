package io.apexkv.kernel.revision;

import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;

/** Makes one page of LEASE or LEASES. Leases have no history, so it shows the present. */
final class LeaseRead {

  private final Ledger ledger;
  private final ItemCursor cursor;
  private final RowPage page;
  private final StoredLease lease;
  private final ByteRange noKey = new ByteRange();
  private final ByteRange key = new ByteRange();
  private boolean hasMember;

  LeaseRead(Engine engine, Ledger ledger, ItemCursor cursor, RowPage page) {
    this.ledger = ledger;
    this.cursor = cursor;
    this.page = page;
    lease = new StoredLease(engine, ledger);
  }

  /** Returns the status. */
  int begin(RevisionRequest request, long nowMillis) {
    if (!exists(request)) {
      return RevisionAnswer.NO_LEASE;
    }
    addLease(nowMillis);
    hasMember = false;
    cursor.beginMembers(ledger.id, lease.id, request.clause().key());
    return RevisionAnswer.OK;
  }

  boolean exists(RevisionRequest request) {
    return lease.load(request.clause().number(), request.owner());
  }

  /** Whether the page is done. */
  boolean addMembers() {
    for (; cursor.peek() == State.ITEM; cursor.advance()) {
      ItemKey.keyOfMember(cursor.item(), key);
      if (hasMember && !page.takes(key.length())) {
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

  /** All of LEASES. The id -1 is the last one. */
  int list(RevisionRequest request, long nowMillis) {
    boolean hasMore = lease.loadFrom(request.clause().number());
    for (; hasMore && page.mayVisit() && page.takes(0); page.visit()) {
      if (lease.isKnownTo(request.owner())) {
        addLease(nowMillis);
      }
      hasMore = lease.id != -1 && lease.loadFrom(lease.id + 1);
    }
    if (hasMore) {
      page.add(RevisionRow.REST, lease.id, 0, 0, 0, noKey);
    }
    return RevisionAnswer.OK;
  }

  private void addLease(long nowMillis) {
    long leftMillis = Math.max(0, lease.endMillis() - nowMillis);
    page.add(RevisionRow.LEASE, lease.id, lease.timeToLiveMillis, leftMillis, 0, noKey);
  }
}
