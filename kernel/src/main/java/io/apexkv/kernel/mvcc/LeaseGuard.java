package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;

/** Evaluates {@link RevisionClause#GUARDS_LEASES} for one write, with one seek for each range. */
final class LeaseGuard {
  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final RevisionClause range = new RevisionClause();
  private final ByteRange key = new ByteRange();

  private long checkedLease;
  private int checkedBytes;
  private boolean isSeeking;
  private int status;

  LeaseGuard(ApplyContext context, KeyspaceMetadata metadata) {
    this.context = context;
    this.metadata = metadata;
  }

  void begin() {
    checkedLease = 0;
    isSeeking = false;
    status = RevisionAnswer.OK;
  }

  /** Starts or continues the check of a lease. Returns true when {@link #status} has the result. */
  boolean check(RevisionClause write, long lease) {
    checkedBytes = lease == checkedLease ? checkedBytes : 0;
    checkedLease = lease;
    while (write.has(RevisionClause.GUARDS_LEASES) && range.setIn(write.end(), checkedBytes)) {
      if (!isSeeking) {
        context.cursor.beginMembers(metadata.id, lease, range.key());
      }
      boolean hasKey = context.hasItem();
      isSeeking = !hasKey && !(context.isAtEnd() && context.hasBudget());
      if (isSeeking) {
        return false;
      }

      if (hasKey && range.covers(MvccKey.keyOfMember(context.cursor.item(), key))) {
        status = RevisionAnswer.LEASE_GUARDED;
      }
      checkedBytes += range.bytes();
      context.endStep();
    }
    return true;
  }

  int status() {
    return status;
  }
}
