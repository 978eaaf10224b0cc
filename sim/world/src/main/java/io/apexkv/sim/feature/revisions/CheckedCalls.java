package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.PinnedRange;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.SizedVersion;
import io.apexkv.client.history.StepResult;
import io.apexkv.sim.feature.RunContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Sends one key-value request to an MVCC keyspace, and checks the response against the model.
 *
 * @param then runs after any outcome
 */
record CheckedCalls(RunContext context, MvccChecker checker, HistoryCalls calls, Runnable then) {
  private static final int FAR_REVISIONS = 100;

  void run(HistoryStep step) {
    MvccChecker.Baseline baseline = checker.beginRequest();
    MvccModelBuilder.PendingWrite write = checker.replay().sent(step, baseline.revision());
    calls.run(
        step,
        callback(
            result -> ran(baseline, write, result),
            failure -> {
              if (failure.reason() != Reason.UNKNOWN) {
                checker.replay().changedNothing(write);
              }
              if (checker.refused(baseline, failure)) {
                LeaseChecker.LeaseObservation observation =
                    observation(baseline, failure.revision());
                checker.defer(failure.revision(), () -> checkRejection(step, failure, observation));
              }
            }));
  }

  private void ran(
      MvccChecker.Baseline baseline, MvccModelBuilder.PendingWrite write, StepResult result) {
    long before = result.revision() - (result.changes() > 0 ? 1 : 0);
    LeaseChecker.LeaseObservation observation = observation(baseline, before);
    checker.reached(result.revision());
    if (result.changes() > 0) {
      checker.replay().committed(write, result.revision());
    } else {
      checker.replay().changedNothing(write);
    }
    checker.defer(
        before,
        () -> {
          TxnModel expected = new TxnModel(checker.model(), before, write.step());
          checkResult(baseline, expected, result);
          if (expected.lease() != 0) {
            checker.leases().alive(expected.lease(), observation);
          }
        });
  }

  private void checkResult(MvccChecker.Baseline baseline, TxnModel expected, StepResult result) {
    String what = "a transaction at revision " + result.revision();
    List<TxnModel.Effect> effects =
        steps(result)
            .map(each -> new TxnModel.Effect(each.revision(), each.changes(), each.held()))
            .toList();
    MvccCheck.REVISIONS.requireEqual(context, effects, expected.effects(), what);
    MvccCheck.REVISIONS.require(
        context,
        !expected.lacksKey() && !expected.readsFuture(),
        () -> what + " has run, but had to fail");
    if (!effects.equals(expected.effects())) {
      return;
    }
    List<RangeResult> found =
        steps(result).map(StepResult::found).filter(Objects::nonNull).toList();
    for (int i = 0; i < found.size(); i++) {
      TxnModel.ReadView read = expected.readViews().get(i);
      if (read.query().revision() == 0) {
        checkKeys(read.query(), found.get(i), read.keys(), "a read in " + what);
      } else {
        checkRead(baseline, read.query(), found.get(i));
      }
    }
  }

  private static Stream<StepResult> steps(StepResult result) {
    return Stream.concat(result.results().stream().flatMap(CheckedCalls::steps), Stream.of(result));
  }

  private void checkRejection(
      HistoryStep step, HistoryFailure failure, LeaseChecker.LeaseObservation observation) {
    TxnModel expected = new TxnModel(checker.model(), failure.revision(), step);
    checker.expect(
        failure,
        switch (failure.reason()) {
          case NO_KEY -> expected.lacksKey();
          case NO_LEASE -> expected.lease() != 0;
          case FUTURE -> expected.readsFuture();
          // The reads of a transaction follow it, and a compaction may overtake them.
          case COMPACTED ->
              expected.readsBelow(failure.floor()) || mayBeOvertaken(step, failure, observation);
          default -> false;
        });
    if (failure.reason() == Reason.NO_LEASE && expected.lease() != 0) {
      checker.leases().gone(expected.lease(), observation);
    }
  }

  private boolean mayBeOvertaken(
      HistoryStep step, HistoryFailure failure, LeaseChecker.LeaseObservation observation) {
    long minRevision =
        Math.max(checker.firstRevision(), checker.revisionBefore(observation.fromNanos()));
    return minRevision < failure.floor()
        || LongStream.range(minRevision, failure.revision())
            .anyMatch(
                at ->
                    !checker.model().has(at)
                        || new TxnModel(checker.model(), at, step).readsBelow(failure.floor()));
  }

  void range(RangeQuery query) {
    MvccChecker.Baseline baseline = checker.beginRequest();
    read(
        query,
        callback(
            result -> {
              checker.answered(baseline, result.revision());
              checker.defer(() -> checkRead(baseline, query, result));
            },
            failure -> {
              long minRevision = query.revision() == 0 ? baseline.revision() : query.revision();
              boolean hasCause =
                  failure.reason() == Reason.COMPACTED
                      ? minRevision < failure.floor()
                      : failure.reason() == Reason.FUTURE && query.revision() > failure.revision();
              MvccCheck.PAST_READS.require(
                  context,
                  !checker.refused(baseline, failure) || hasCause,
                  () ->
                      "a read at revision "
                          + query.revision()
                          + " fails without cause: "
                          + failure);
            }));
  }

  /** Some reads take short pages and pages of sizes in turn, and then list their keys backwards. */
  private void read(RangeQuery query, HistoryCallback<RangeResult> then) {
    if (checker.revision() % 3 != 0) {
      calls.range(query, then);
      return;
    }
    PinnedRange range = PinnedRange.of(query);
    List<SizedVersion> rows = new ArrayList<>();
    Consumer<RangeResult> succeed =
        found ->
            then.succeeded(
                new RangeResult(found.revision(), SizedVersion.versions(rows), found.count()));
    range.stream(
        calls,
        () -> (checker.revision() + rows.size()) % 2 * 200,
        rows::addAll,
        HistoryCallback.of(
            found ->
                range
                    .pin(found)
                    .addValues(
                        calls,
                        rows.reversed(),
                        HistoryCallback.of(_ -> succeed.accept(found), then::failed)),
            then::failed));
  }

  /**
   * A stale read may fail, or find any revision. Its keys and changes must be exactly those of that
   * revision.
   */
  void staleRange(RangeQuery query) {
    Consumer<RangeResult> check =
        result ->
            checkKeys(
                query,
                result,
                checker.model().keysAt(result.revision()),
                "a stale read at revision " + result.revision());
    staleCalls()
        .range(
            query,
            callback(
                result -> checker.defer(result.revision(), () -> check.accept(result)), _ -> {}));
  }

  void staleChanges(KeyInterval keys, long after) {
    Consumer<ChangeBatch> check =
        batch -> {
          if (checker.model().endAfter(after) >= batch.complete()) {
            MvccCheck.DURABLE_WATCHES.requireEqual(
                context,
                ModelVersion.of(batch.changes().stream().map(KeyChange::version).toList()),
                ModelChange.versions(checker.model().changes(keys, after, batch.complete())),
                "a stale read of the changes after revision " + after);
          }
        };
    staleCalls()
        .changes(keys, after + 1, false)
        .next(0, callback(batch -> checker.defer(after, () -> check.accept(batch)), _ -> {}));
  }

  private HistoryCalls staleCalls() {
    HistorySender stale =
        (request, done) -> calls.sender().submit(request.staleCopyOfHistory(null), done);
    return new HistoryCalls(stale, calls.keyspace());
  }

  private void checkRead(MvccChecker.Baseline baseline, RangeQuery query, RangeResult result) {
    long revision = query.revision() == 0 ? result.revision() : query.revision();
    String what = "a read at revision " + revision + " of " + result.revision();
    MvccCheck.PAST_READS.require(
        context,
        revision >= baseline.compactRevision() && revision <= result.revision(),
        () -> what + " is served, with the floor at " + baseline.compactRevision());
    if (checker.model().has(revision)) {
      checkKeys(query, result, checker.model().keysAt(revision), what);
      if (revision == baseline.compactRevision()) {
        context.world().mark(MvccFeature.READ_AT_COMPACT_REVISION);
      }
      if (result.revision() - revision > FAR_REVISIONS) {
        context.world().mark(MvccFeature.READ_FAR_BACK);
      }
    }
  }

  private void checkKeys(
      RangeQuery query, RangeResult result, List<ModelVersion> all, String what) {
    List<ModelVersion> named = TxnModel.within(all, query.keys());
    List<ModelVersion> expected =
        named.stream()
            .limit(query.limit())
            .map(each -> query.withValues() ? each : each.withoutValue())
            .toList();
    MvccCheck.PAST_READS.requireEqual(context, ModelVersion.of(result.versions()), expected, what);
    long count = query.counts() ? named.size() : Math.min(named.size(), expected.size() + 1);
    MvccCheck.PAST_READS.require(
        context,
        result.count() == count,
        () -> what + " counts " + result.count() + " keys, and the model " + count);
  }

  void status() {
    MvccChecker.Baseline baseline = checker.beginRequest();
    calls.status(
        callback(
            status -> {
              checker.answered(baseline, status.revision());
              checker.observedCompactRevision(baseline, status.floor());
              checker.defer(status.revision(), () -> checkStatus(status));
            },
            failure -> checker.expect(failure, !checker.refused(baseline, failure))));
  }

  private void checkStatus(HistoryStatus status) {
    int keys = checker.model().keysAt(status.revision()).size();
    MvccCheck.PAST_READS.require(
        context, status.keys() == keys, () -> "the model has " + keys + " keys at " + status);
  }

  /** Compacts to a revision, which must exist. */
  void compact(long compactRevision) {
    MvccChecker.Baseline baseline = checker.beginRequest();
    checker.compacting(compactRevision);
    calls.compact(
        compactRevision,
        callback(
            revision -> {
              checker.answered(baseline, revision);
              checker.observedCompactRevision(baseline, compactRevision);
            },
            failure ->
                checker.expect(
                    failure,
                    !checker.refused(baseline, failure)
                        || (failure.reason() == Reason.COMPACTED
                            && compactRevision <= failure.floor()))));
  }

  /** Records that the request has just returned, having observed this revision. */
  LeaseChecker.LeaseObservation observation(MvccChecker.Baseline baseline, long revision) {
    checker.answered(baseline, revision);
    return new LeaseChecker.LeaseObservation(
        baseline.nanos(), context.world().nowNanos(), revision);
  }

  <T> HistoryCallback<T> callback(Consumer<T> success, Consumer<HistoryFailure> otherwise) {
    return HistoryCallback.of(success.andThen(_ -> then.run()), otherwise.andThen(_ -> then.run()));
  }
}
