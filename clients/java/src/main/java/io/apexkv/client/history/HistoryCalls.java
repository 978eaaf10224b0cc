package io.apexkv.client.history;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The asynchronous API of one keyspace with history (MVCC). All requests are linearizable, and a
 * write is applied once however often the sender retries it. Stateless and thread-safe.
 *
 * @param keyspace the keyspace id, from {@link #find} or {@link #create}
 * @param owner see {@link RevisionRequest}; a node sets it for a user with access to only some keys
 */
public record HistoryCalls(HistorySender sender, int keyspace, int owner) {

  /** The default grace period in which in-flight reads can continue after a compaction. */
  public static final long USUAL_GRACE_MILLIS = 10_000;

  /** Without an owner. */
  public HistoryCalls(HistorySender sender, int keyspace) {
    this(sender, keyspace, 0);
  }

  /** All keyspaces with history. */
  public static void list(HistorySender sender, HistoryCallback<List<HistoryName>> then) {
    new HistoryCalls(sender, 0)
        .ask(
            new ClauseBuilder(RevisionClause.LIST),
            then,
            reply -> reply.rows().stream().map(HistoryName::of).toList());
  }

  /** Looks up a keyspace by name. */
  public static void find(HistorySender sender, String name, HistoryCallback<HistoryCalls> then) {
    list(
        sender,
        then.after(
            all -> {
              for (HistoryName each : all) {
                if (each.name().equals(name)) {
                  then.succeeded(new HistoryCalls(sender, each.id()));
                  return;
                }
              }
              then.failed(HistoryFailure.ofStatus(RevisionAnswer.NO_KEYSPACE, 0, 0));
            }));
  }

  /**
   * Creates a keyspace.
   *
   * @param forLoading if true, it accepts only {@link #grant} and {@link #load}, until {@link
   *     #open}
   */
  public static void create(
      HistorySender sender,
      String name,
      long graceMillis,
      boolean forLoading,
      HistoryCallback<HistoryCalls> then) {
    ClauseBuilder clause =
        new ClauseBuilder(RevisionClause.CREATE)
            .key(name.getBytes(StandardCharsets.UTF_8))
            .amount(graceMillis)
            .option(RevisionClause.FOR_LOADING, forLoading);
    new HistoryCalls(sender, 0)
        .ask(clause, then, reply -> new HistoryCalls(sender, (int) reply.number()));
  }

  /** Deletes the keyspace and all its data. Yields its last revision. */
  public void drop(HistoryCallback<Long> then) {
    ask(new ClauseBuilder(RevisionClause.DROP), then, HistoryReply::revision);
  }

  /** Bulk-loads keys with their metadata, up to 2 MiB per call. Yields the number of new keys. */
  public void load(List<KeyVersion> versions, HistoryCallback<Long> then) {
    int bytes = 0;
    for (KeyVersion each : versions) {
      bytes += RevisionRow.FIXED_BYTES + each.key().length + each.value().length;
    }
    ByteBuffer rows = ByteBuffer.allocate(bytes);
    for (KeyVersion each : versions) {
      rows.put((byte) RevisionRow.VERSION).putLong(each.revision()).putLong(each.created());
      rows.putLong(each.writes()).putLong(each.lease());
      rows.putInt(each.key().length).put(each.key()).putInt(each.value().length).put(each.value());
    }
    ask(new ClauseBuilder(RevisionClause.LOAD).body(rows.array()), then, HistoryReply::number);
  }

  /** Finishes the bulk load at a revision, or at the highest loaded revision, and yields which. */
  public void open(long revision, HistoryCallback<Long> then) {
    ask(new ClauseBuilder(RevisionClause.OPEN).number(revision), then, HistoryReply::revision);
  }

  public void status(HistoryCallback<HistoryStatus> then) {
    ask(
        new ClauseBuilder(RevisionClause.STATUS),
        then,
        reply -> {
          RevisionRow row = reply.rows().get(0);
          return new HistoryStatus(
              reply.revision(), reply.compactRevision(), row.number(2), row.number(3));
        });
  }

  /** Reads as many pages as it takes, all at one revision. */
  public void range(RangeQuery query, HistoryCallback<RangeResult> then) {
    new RangePaginator(this, query, then).begin();
  }

  /** Like {@link #range}, but passes each page to a consumer. The result has no versions. */
  public void stream(
      RangeQuery query, Consumer<List<KeyVersion>> pages, HistoryCallback<RangeResult> then) {
    PinnedRange.of(query).stream(this, pages, then);
  }

  /**
   * Repeats a {@link #stream} with the same result. It counts as in flight, so it also works within
   * the grace period after a compaction.
   *
   * @param revision the revision of the earlier result
   */
  public void streamAgain(
      RangeQuery query,
      long revision,
      Consumer<List<KeyVersion>> pages,
      HistoryCallback<RangeResult> then) {
    new PinnedRange(query, revision, RevisionClause.WHOLE).stream(this, pages, then);
  }

  /**
   * Runs a transaction. If it has changed keys and its reads then fail, it ends as UNKNOWN. Range
   * comparisons are evaluated before it is sent, so later calls may overtake it.
   */
  public void run(HistoryStep step, HistoryCallback<StepResult> then) {
    new TransactionCall(this, step, null, then).begin();
  }

  /**
   * Like {@link #run}, but leaves large reads to the caller. Their results have no {@link
   * StepResult#found}.
   *
   * @param deferred gets those reads in the order of their steps, before the result is delivered
   */
  public void runDeferringReads(
      HistoryStep step, Consumer<PinnedRange> deferred, HistoryCallback<StepResult> then) {
    new TransactionCall(this, step, deferred, then).begin();
  }

  /** Discards the history before a revision. Yields the current revision. */
  public void compact(long revision, HistoryCallback<Long> then) {
    ask(new ClauseBuilder(RevisionClause.COMPACT).number(revision), then, HistoryReply::revision);
  }

  /**
   * Lets reads in flight at this revision or later continue for one more grace period, unless
   * theirs is over. Yields the compact revision.
   */
  public void hold(long revision, HistoryCallback<Long> then) {
    ask(
        new ClauseBuilder(RevisionClause.HOLD).number(revision),
        then,
        HistoryReply::compactRevision);
  }

  /** Creates a feed from a start revision, which may be in the future. Sends nothing yet. */
  public ChangeFeed changes(KeyInterval keys, long revision, boolean withPrevious) {
    return new ChangeFeed(this, keys, revision, withPrevious);
  }

  /** Grants a lease. With the id 0, the cluster chooses the id. */
  public void grant(long id, long timeToLiveMillis, HistoryCallback<LeaseState> then) {
    ask(
        new ClauseBuilder(RevisionClause.GRANT).number(id).amount(timeToLiveMillis),
        then,
        reply ->
            new LeaseState(
                reply.revision(), reply.number(), timeToLiveMillis, timeToLiveMillis, List.of()));
  }

  /** Resets a lease's TTL. */
  public void renew(long id, HistoryCallback<LeaseState> then) {
    ask(
        new ClauseBuilder(RevisionClause.RENEW).number(id),
        then,
        reply -> new LeaseState(reply.revision(), id, reply.number(), reply.number(), List.of()));
  }

  /** Revokes a lease, and deletes its keys in one revision. Yields the current revision. */
  public void revoke(long id, HistoryCallback<Long> then) {
    ask(new ClauseBuilder(RevisionClause.REVOKE).number(id), then, HistoryReply::revision);
  }

  /** Reads a lease. Its keys are paginated, and the pages are not a consistent snapshot. */
  public void lease(long id, boolean withKeys, HistoryCallback<LeaseState> then) {
    ClauseBuilder clause =
        new ClauseBuilder(RevisionClause.LEASE).number(id).option(RevisionClause.DETAILS, withKeys);
    leaseFrom(clause, new ArrayList<>(), then);
  }

  private void leaseFrom(
      ClauseBuilder clause, List<byte[]> keys, HistoryCallback<LeaseState> then) {
    send(
        clause,
        then.after(
            reply -> {
              List<RevisionRow> rows = reply.rows();
              for (RevisionRow row : rows.subList(1, rows.size())) {
                if (row.kind() == RevisionRow.REST) {
                  leaseFrom(clause.key(row.key().toArray()), keys, then);
                  return;
                }
                keys.add(row.key().toArray());
              }
              then.succeeded(LeaseState.of(reply.revision(), rows.get(0), keys));
            }));
  }

  /** Lists all leases without their keys. The pages are not a consistent snapshot. */
  public void leases(HistoryCallback<List<LeaseState>> then) {
    leasesFrom(0, false, new ArrayList<>(), then);
  }

  /** Like {@link #leases}, without the remaining times, which only the leader knows. */
  public void leaseTtls(HistoryCallback<List<LeaseState>> then) {
    leasesFrom(0, true, new ArrayList<>(), then);
  }

  private void leasesFrom(
      long id, boolean onlyTtls, List<LeaseState> leases, HistoryCallback<List<LeaseState>> then) {
    send(
        new ClauseBuilder(RevisionClause.LEASES)
            .number(id)
            .option(RevisionClause.ONLY_TTLS, onlyTtls),
        then.after(
            reply -> {
              for (RevisionRow row : reply.rows()) {
                if (row.kind() == RevisionRow.REST) {
                  leasesFrom(row.number(0), onlyTtls, leases, then);
                  return;
                }
                leases.add(LeaseState.of(reply.revision(), row, List.of()));
              }
              then.succeeded(leases);
            }));
  }

  private <T> void ask(
      ClauseBuilder clause, HistoryCallback<T> then, Function<HistoryReply, T> result) {
    send(clause, then.after(reply -> then.succeeded(result.apply(reply))));
  }

  void send(ClauseBuilder clause, HistoryCallback<HistoryReply> then) {
    long bytes = RevisionRequest.CLAUSE_AT + clause.bytes();
    if (bytes > ClientRequest.MOST_HISTORY_BYTES) {
      then.failed(
          HistoryFailure.failed(
              "TOO_LARGE: a request has less than 2 MiB, this one has " + bytes + " bytes"));
      return;
    }
    ClientRequest request = ClientRequest.history(clause.isLogged(), clause.writes(), (int) bytes);
    clause.writeTo(request.historyPayload().putInt(keyspace).putInt(owner));
    sender.submit(clause.stores() ? request.storing() : request, outcome -> deliver(outcome, then));
  }

  private static void deliver(Outcome outcome, HistoryCallback<HistoryReply> then) {
    if (outcome instanceof Outcome.Failed failed) {
      then.failed(HistoryFailure.failed(failed.message()));
    } else if (outcome instanceof Outcome.Unknown unknown) {
      then.failed(HistoryFailure.unknown(unknown.message()));
    } else {
      HistoryReply reply = new HistoryReply(ByteBuffer.wrap(((Outcome.Value) outcome).bytes()));
      if (reply.status() == RevisionAnswer.OK) {
        then.succeeded(reply);
      } else {
        then.failed(
            HistoryFailure.ofStatus(reply.status(), reply.revision(), reply.compactRevision()));
      }
    }
  }
}
