package io.apexkv.kernel.revision;

import io.apexkv.kernel.wire.ByteRange;

/** Ends a lease, and deletes all its keys in one revision. */
final class Revocation {

  private final Workbench bench;
  private final Ledger ledger;
  private final KeyWriter writer;
  private final StoredLease lease;
  private final ByteRange noKey = new ByteRange();
  private final ByteRange key = new ByteRange();
  private final ItemKey head = new ItemKey();
  private boolean isRemoved;

  Revocation(Workbench bench, Ledger ledger, KeyWriter writer, StoredLease lease) {
    this.bench = bench;
    this.ledger = ledger;
    this.writer = writer;
    this.lease = lease;
  }

  /** Begins with the lease that is loaded. */
  void begin() {
    isRemoved = false;
    bench.cursor.beginMembers(ledger.id, lease.id, noKey);
  }

  /** Whether it has ended. The lease goes first, so that no read finds it with half of its keys. */
  boolean goOn() {
    isRemoved = isRemoved || lease.remove(bench);
    for (; isRemoved && bench.hasItem(); bench.cursor.advance()) {
      bench.trustCursor();
      if (!writer.delete(ItemKey.keyOfMember(bench.cursor.item(), key))) {
        bench.cursor.lookAhead(
            member -> bench.readAhead(head.head(ledger.id, ItemKey.keyOfMember(member, key))));
        return false;
      }
    }
    boolean hasEnded = isRemoved && bench.isAtEnd();
    if (hasEnded) {
      writer.endRevision();
    }
    return hasEnded;
  }
}
