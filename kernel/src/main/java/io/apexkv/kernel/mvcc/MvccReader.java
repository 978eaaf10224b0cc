package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/**
 * Serves one HISTORY_READ or read-only transaction at a time. Versions are immutable, so entries
 * are applied while it waits for the disk. It restarts if garbage collection has advanced
 * meanwhile.
 */
public final class MvccReader {

  private final RevisionRequest request = new RevisionRequest();
  private final RevisionClause clause = request.clause();
  private final KeyspaceMetadata metadata;
  private final KeyspaceCursor cursor;
  private final PointReader reader;
  private final ResponsePage page;
  private final RangeRead range;
  private final WatchRead changes;
  private final LeaseRead leases;
  private final ReadContext context;
  private final CompareRead comparison;
  private final TxnPlanner transaction;
  private final BooleanSupplier isApplying;
  private boolean hasBegun;
  private boolean hasAllRows;
  private int status;

  /** The GC revision when the read began. */
  private long gcRevision;

  MvccReader(
      Engine engine,
      Knobs knobs,
      int pageBytes,
      KeyCountCache counts,
      ResponsePage.Lookups lookups,
      BooleanSupplier isApplying) {
    this.isApplying = isApplying;
    metadata = new KeyspaceMetadata(engine);
    cursor = new KeyspaceCursor(engine, knobs);
    reader = new PointReader(engine);
    page = new ResponsePage(metadata, engine, pageBytes, knobs, lookups);
    context = new ReadContext(cursor, reader, page);
    range =
        new RangeRead(
            metadata, context, reader, page, new HeadScan(metadata, cursor, counts, knobs));
    changes = new WatchRead(metadata, context, reader, page, knobs);
    comparison = new CompareRead(metadata, context, page);
    transaction = new TxnPlanner(context, metadata, new StepPrefetcher(engine, metadata));
    leases = new LeaseRead(engine, metadata, cursor, page);
  }

  /** Starts a valid request, which must stay in its buffer until the read ends. */
  public void start(ByteBuffer payload, int length) {
    Check.that(request.set(payload, 0, length), "a read that waits is well formed");
    hasBegun = false;
  }

  /** Continues the read. {@link State#END} means that the {@link #answer} is ready. */
  public State resume(long nowMillis) {
    if (!hasBegun || isOutdated()) {
      if (mayMeetPartialEntry()) {
        hasBegun = false;
        return State.WAIT;
      }
      begin(nowMillis);
    }
    hasAllRows = hasAllRows || status != RevisionAnswer.OK || fill();
    if (hasAllRows && page.isComplete()) {
      return State.END;
    }
    return reader.hasFailed() || cursor.hasFailed() || page.hasFailed() ? State.FAILED : State.WAIT;
  }

  /** After WAIT: whether the read can continue at once, because it has only yielded. */
  public boolean hasYielded() {
    return context.hasYielded();
  }

  /** After WAIT: whether the read cannot begin before the current log entry ends. */
  public boolean awaitsEntry() {
    return !hasBegun;
  }

  /** The payload of ROWS, or of a transaction's RESULTS, from 0 to the position. */
  public ByteBuffer answer() {
    return page.payload();
  }

  /** After END: the inline READs of a read-only transaction, if it has any. */
  public @Nullable TxnReads inlineReads() {
    return clause.kind() == RevisionClause.TRANSACT
        ? TxnReads.of(request, transaction, answer())
        : null;
  }

  /** Its work so far, in bytes of entries that would take as long. */
  public int workBytes() {
    return hasBegun ? page.workBytes() : 0;
  }

  /**
   * How long to hold this empty watch response back, in milliseconds. If positive, the request now
   * asks only for later changes.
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
    return clause.kind() == RevisionClause.RANGE || clause.kind() == RevisionClause.TRANSACT;
  }

  /** Releases large buffers. */
  public void clear() {
    page.clear();
    reader.cancel();
    cursor.close();
    context.renewBudget();
  }

  /**
   * Leases are not versioned: a revoked lease is gone before the revision that deletes its keys.
   * During an entry, only the TTL of an existing lease can be read.
   */
  private boolean mayMeetPartialEntry() {
    return isApplying.getAsBoolean()
        && switch (clause.kind()) {
          case RevisionClause.LEASES -> true;
          case RevisionClause.LEASE ->
              clause.has(RevisionClause.DETAILS)
                  || metadata.admit(request) != RevisionAnswer.OK
                  || !leases.exists(request);
          default -> false;
        };
  }

  private boolean isOutdated() {
    return metadata.admit(request) != RevisionAnswer.OK
        || metadata.gcRevision != gcRevision
        || (clause.kind() == RevisionClause.LEASE
            && (mayMeetPartialEntry() || !leases.exists(request)));
  }

  private void begin(long nowMillis) {
    hasBegun = true;
    hasAllRows = false;
    clear();
    if (clause.kind() == RevisionClause.LIST) {
      list();
      return;
    }
    status = metadata.admit(request);
    gcRevision = metadata.gcRevision;
    long revision = metadata.revision;
    if (status == RevisionAnswer.OK) {
      status =
          switch (clause.kind()) {
            case RevisionClause.RANGE -> range.begin(clause);
            case RevisionClause.CHANGES -> changes.begin(clause);
            case RevisionClause.LEASE -> leases.begin(request, nowMillis);
            case RevisionClause.LEASES -> leases.list(request, nowMillis);
            case RevisionClause.COMPARE -> comparison.begin(clause.body());
            case RevisionClause.TRANSACT -> {
              revision =
                  clause.number() >= Math.max(1, metadata.compactRevision)
                      ? clause.number()
                      : revision;
              transaction.begin(revision);
              yield RevisionAnswer.OK;
            }
            default -> addKeyspace(metadata.keys, metadata.bytes);
          };
    }
    page.setHeader(status, revision, metadata.compactRevision);
    if (clause.kind() == RevisionClause.TRANSACT) {
      page.payload().position(RevisionAnswer.MARKS_AT);
    }
  }

  private boolean fill() {
    return switch (clause.kind()) {
      case RevisionClause.RANGE -> range.resume(clause);
      case RevisionClause.CHANGES -> changes.resume(clause);
      case RevisionClause.LEASE -> !clause.has(RevisionClause.DETAILS) || addMembers();
      case RevisionClause.COMPARE -> comparison.resume();
      case RevisionClause.TRANSACT -> transact();
      default -> true;
    };
  }

  /** After a wait for the disk, the page may show later writes, so it names the latest revision. */
  private boolean addMembers() {
    page.setHeader(status, metadata.revision, metadata.compactRevision);
    return leases.addMembers();
  }

  private boolean transact() {
    context.renewBudget();
    boolean isDone = transaction.resume(clause.body());
    if (isDone) {
      page.setResults(transaction);
    }
    return isDone;
  }

  /** Every user may list keyspaces, so the response has only names and ids. */
  private void list() {
    for (int last = 0; metadata.loadAfter(last); last = metadata.id) {
      if (metadata.state != KeyspaceMetadata.DROPPED) {
        addKeyspace(0, 0);
      }
    }
    status = RevisionAnswer.OK;
    page.setHeader(status, 0, 0);
  }

  private int addKeyspace(long keys, long bytes) {
    page.add(RevisionRow.KEYSPACE, metadata.id, metadata.state, keys, bytes, metadata.name);
    return RevisionAnswer.OK;
  }
}
