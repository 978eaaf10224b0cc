package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.StepResult;
import io.apexkv.sim.feature.Scene;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Makes one request about keys, and judges its answer.
 *
 * @param then runs after any outcome
 */
record JudgedCalls(Scene scene, RevisionLedger ledger, HistoryCalls calls, Runnable then) {
  private static final int FAR_REVISIONS = 100;

  void run(HistoryStep step) {
    RevisionLedger.Asked asked = ledger.ask();
    RevisionReplay.Unanswered write = ledger.replay().sent(step, asked.revision());
    calls.run(
        step,
        callback(
            result -> ran(asked, write, result),
            failure -> {
              if (failure.reason() != Reason.UNKNOWN) {
                ledger.replay().changedNothing(write);
              }
              if (ledger.refused(asked, failure)) {
                LeaseLedger.Fact fact = fact(asked, failure.revision());
                ledger.later(failure.revision(), () -> judgeRefusal(step, failure, fact));
              }
            }));
  }

  private void ran(RevisionLedger.Asked asked, RevisionReplay.Unanswered write, StepResult result) {
    long before = result.revision() - (result.changes() > 0 ? 1 : 0);
    LeaseLedger.Fact fact = fact(asked, before);
    ledger.reached(result.revision());
    if (result.changes() > 0) {
      ledger.replay().made(write, result.revision());
    } else {
      ledger.replay().changedNothing(write);
    }
    ledger.later(
        before,
        () -> {
          StepModel right = new StepModel(ledger.model(), before, write.step());
          judgeResult(asked, right, result);
          if (right.lease() != 0) {
            ledger.leases().alive(right.lease(), fact);
          }
        });
  }

  private void judgeResult(RevisionLedger.Asked asked, StepModel right, StepResult result) {
    String what = "a transaction at revision " + result.revision();
    List<StepModel.Effect> effects =
        steps(result)
            .map(each -> new StepModel.Effect(each.revision(), each.changes(), each.held()))
            .toList();
    RevisionCheck.REVISIONS.requireEqual(scene, effects, right.effects(), what);
    RevisionCheck.REVISIONS.require(
        scene, !right.lacksKey() && !right.readsFuture(), () -> what + " has run, but had to fail");
    if (!effects.equals(right.effects())) {
      return;
    }
    List<RangeResult> found =
        steps(result).map(StepResult::found).filter(Objects::nonNull).toList();
    for (int i = 0; i < found.size(); i++) {
      StepModel.Sight sight = right.sights().get(i);
      if (sight.query().revision() == 0) {
        judgeKeys(sight.query(), found.get(i), sight.keys(), "a read in " + what);
      } else {
        judgeRead(asked, sight.query(), found.get(i));
      }
    }
  }

  private static Stream<StepResult> steps(StepResult result) {
    return Stream.concat(result.results().stream().flatMap(JudgedCalls::steps), Stream.of(result));
  }

  private void judgeRefusal(HistoryStep step, HistoryFailure failure, LeaseLedger.Fact fact) {
    StepModel right = new StepModel(ledger.model(), failure.revision(), step);
    ledger.expect(
        failure,
        switch (failure.reason()) {
          case NO_KEY -> right.lacksKey();
          case NO_LEASE -> right.lease() != 0;
          case FUTURE -> right.readsFuture();
          // The reads of a transaction follow it, and a compaction may overtake them.
          case COMPACTED ->
              right.readsBelow(failure.floor()) || mayBeOvertaken(step, failure, fact);
          default -> false;
        });
    if (failure.reason() == Reason.NO_LEASE && right.lease() != 0) {
      ledger.leases().gone(right.lease(), fact);
    }
  }

  private boolean mayBeOvertaken(HistoryStep step, HistoryFailure failure, LeaseLedger.Fact fact) {
    long least = Math.max(ledger.firstRevision(), ledger.revisionBefore(fact.fromNanos()));
    return least < failure.floor()
        || LongStream.range(least, failure.revision())
            .anyMatch(
                at ->
                    !ledger.model().has(at)
                        || new StepModel(ledger.model(), at, step).readsBelow(failure.floor()));
  }

  void range(RangeQuery query) {
    RevisionLedger.Asked asked = ledger.ask();
    calls.range(
        query,
        callback(
            result -> {
              ledger.answered(asked, result.revision());
              ledger.later(() -> judgeRead(asked, query, result));
            },
            failure -> {
              long least = query.revision() == 0 ? asked.revision() : query.revision();
              boolean hasCause =
                  failure.reason() == Reason.COMPACTED
                      ? least < failure.floor()
                      : failure.reason() == Reason.FUTURE && query.revision() > failure.revision();
              RevisionCheck.PAST_READS.require(
                  scene,
                  !ledger.refused(asked, failure) || hasCause,
                  () ->
                      "a read at revision "
                          + query.revision()
                          + " fails without cause: "
                          + failure);
            }));
  }

  private void judgeRead(RevisionLedger.Asked asked, RangeQuery query, RangeResult result) {
    long revision = query.revision() == 0 ? result.revision() : query.revision();
    String what = "a read at revision " + revision + " of " + result.revision();
    RevisionCheck.PAST_READS.require(
        scene,
        revision >= asked.floor() && revision <= result.revision(),
        () -> what + " is served, with the floor at " + asked.floor());
    if (ledger.model().has(revision)) {
      judgeKeys(query, result, ledger.model().keysAt(revision), what);
      if (revision == asked.floor()) {
        scene.world().mark(RevisionFeature.READ_AT_FLOOR);
      }
      if (result.revision() - revision > FAR_REVISIONS) {
        scene.world().mark(RevisionFeature.READ_FAR_BACK);
      }
    }
  }

  private void judgeKeys(
      RangeQuery query, RangeResult result, List<ModelVersion> all, String what) {
    List<ModelVersion> named = StepModel.within(all, query.keys());
    List<ModelVersion> right =
        named.stream()
            .limit(query.limit())
            .map(each -> query.withValues() ? each : each.withoutValue())
            .toList();
    RevisionCheck.PAST_READS.requireEqual(scene, ModelVersion.of(result.versions()), right, what);
    long count = query.counts() ? named.size() : Math.min(named.size(), right.size() + 1);
    RevisionCheck.PAST_READS.require(
        scene,
        result.count() == count,
        () -> what + " counts " + result.count() + " keys, and the model " + count);
  }

  void status() {
    RevisionLedger.Asked asked = ledger.ask();
    calls.status(
        callback(
            status -> {
              ledger.answered(asked, status.revision());
              ledger.toldFloor(asked, status.floor());
              ledger.later(status.revision(), () -> judgeStatus(status));
            },
            failure -> ledger.expect(failure, !ledger.refused(asked, failure))));
  }

  private void judgeStatus(HistoryStatus status) {
    int keys = ledger.model().keysAt(status.revision()).size();
    RevisionCheck.PAST_READS.require(
        scene, status.keys() == keys, () -> "the model has " + keys + " keys at " + status);
  }

  /** To a revision that exists. */
  void compact(long floor) {
    RevisionLedger.Asked asked = ledger.ask();
    ledger.compacting(floor);
    calls.compact(
        floor,
        callback(
            revision -> {
              ledger.answered(asked, revision);
              ledger.toldFloor(asked, floor);
            },
            failure ->
                ledger.expect(
                    failure,
                    !ledger.refused(asked, failure)
                        || (failure.reason() == Reason.COMPACTED && floor <= failure.floor()))));
  }

  /** The request is answered now, and has found this revision. */
  LeaseLedger.Fact fact(RevisionLedger.Asked asked, long revision) {
    ledger.answered(asked, revision);
    return new LeaseLedger.Fact(asked.nanos(), scene.world().nowNanos(), revision);
  }

  <T> HistoryCallback<T> callback(Consumer<T> success, Consumer<HistoryFailure> otherwise) {
    return HistoryCallback.of(success.andThen(_ -> then.run()), otherwise.andThen(_ -> then.run()));
  }
}
