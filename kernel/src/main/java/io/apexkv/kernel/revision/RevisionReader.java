package io.apexkv.kernel.revision;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/**
 * Answers one HISTORY_READ at a time. Entries go on while it waits for the disk, because the
 * versions of its revision never change. If some of them may have been freed meanwhile, it begins
 * again.
 */
public final class RevisionReader {

  private final RevisionRequest request = new RevisionRequest();
  private final RevisionClause clause = request.clause();
  private final Ledger ledger;
  private final ItemCursor cursor;
  private final ItemFetch fetch;
  private final RowPage page;
  private final RangeRead range;
  private final ChangesRead changes;
  private final LeaseRead leases;
  private final BooleanSupplier mayBeEndingLease;
  private boolean hasBegun;
  private int status;

  /** The ledger's, when the read began. */
  private long sealed;

  RevisionReader(Engine engine, Knobs knobs, int pageBytes, BooleanSupplier mayBeEndingLease) {
    this.mayBeEndingLease = mayBeEndingLease;
    ledger = new Ledger(engine);
    cursor = new ItemCursor(engine, knobs);
    fetch = new ItemFetch(engine);
    page = new RowPage(ledger, fetch, pageBytes, knobs);
    range = new RangeRead(ledger, cursor, fetch, page);
    changes = new ChangesRead(ledger, cursor, fetch, page);
    leases = new LeaseRead(engine, ledger, cursor, page);
  }

  /** Takes a payload that is well formed, and stays in its buffer until the read has ended. */
  public void take(ByteBuffer payload, int length) {
    Check.that(request.set(payload, 0, length), "a read that waits is well formed");
    hasBegun = false;
  }

  /** {@link State#END} if it has its {@link #answer}; else it waits, or a table is damaged. */
  public State goOn(long nowMillis) {
    if (!hasBegun || isOutdated()) {
      if (awaitsEntry()) {
        hasBegun = false;
        return State.WAIT;
      }
      begin(nowMillis);
    }
    if (status != RevisionAnswer.OK || fill()) {
      return State.END;
    }
    return fetch.hasFailed() || cursor.hasFailed() ? State.FAILED : State.WAIT;
  }

  /** The payload of ROWS, from 0 to the position. */
  public ByteBuffer answer() {
    return page.payload();
  }

  /** Its work so far, in bytes of entries that would take as long. */
  public int workBytes() {
    return hasBegun ? page.workBytes() : 0;
  }

  /**
   * How long the client would rather wait for a change than have this answer. If that is more than
   * 0, the payload now asks only for later changes.
   */
  public long postpone() {
    boolean isIdle =
        status == RevisionAnswer.OK
            && clause.kind() == RevisionClause.CHANGES
            && changes.postpone(clause);
    return isIdle ? clause.amount() : 0;
  }

  /** Whether the request reads keys, unlike watches and requests for metadata. */
  public boolean isRangeRead() {
    return clause.kind() == RevisionClause.RANGE;
  }

  /** Lets go of long items and pages. */
  public void clear() {
    page.clear();
    fetch.forget();
    cursor.close();
  }

  /** Leases have no history. One that ends is gone before the revision that removes its keys. */
  private boolean awaitsEntry() {
    return (clause.kind() == RevisionClause.LEASE || clause.kind() == RevisionClause.LEASES)
        && mayBeEndingLease.getAsBoolean();
  }

  private boolean isOutdated() {
    return ledger.admit(request) != RevisionAnswer.OK
        || ledger.sealed != sealed
        || (clause.kind() == RevisionClause.LEASE && !leases.exists(request));
  }

  private void begin(long nowMillis) {
    hasBegun = true;
    clear();
    if (clause.kind() == RevisionClause.LIST) {
      list();
      return;
    }
    status = ledger.admit(request);
    sealed = ledger.sealed;
    if (status == RevisionAnswer.OK) {
      status =
          switch (clause.kind()) {
            case RevisionClause.RANGE -> range.begin(clause);
            case RevisionClause.CHANGES -> changes.begin(clause);
            case RevisionClause.LEASE -> leases.begin(request, nowMillis);
            case RevisionClause.LEASES -> leases.list(request, nowMillis);
            default -> addKeyspace(ledger.keys, ledger.bytes);
          };
    }
    page.setHead(status, ledger.revision, ledger.floor);
  }

  private boolean fill() {
    return switch (clause.kind()) {
      case RevisionClause.RANGE -> range.goOn(clause);
      case RevisionClause.CHANGES -> changes.goOn(clause);
      case RevisionClause.LEASE -> !clause.has(RevisionClause.DETAILS) || leases.addMembers();
      default -> true;
    };
  }

  /** Every user may ask for it, so it tells only names and ids. */
  private void list() {
    for (int last = 0; ledger.loadAfter(last); last = ledger.id) {
      if (ledger.state != Ledger.DROPPED) {
        addKeyspace(0, 0);
      }
    }
    status = RevisionAnswer.OK;
    page.setHead(status, 0, 0);
  }

  private int addKeyspace(long keys, long bytes) {
    page.add(RevisionRow.KEYSPACE, ledger.id, ledger.state, keys, bytes, ledger.name);
    return RevisionAnswer.OK;
  }
}
