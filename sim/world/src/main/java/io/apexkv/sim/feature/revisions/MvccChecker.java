package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryFailure;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.world.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Records what clients observe of one MVCC keyspace, and checks it against a reference model. */
final class MvccChecker {
  /** No run creates this many revisions, so a larger step is the jump after a {@code refound}. */
  static final long MIN_JUMP = 100_000;

  /** What clients had already observed when a request was sent. */
  record Baseline(long nanos, long revision, long compactRevision) {}

  private final RunContext context;
  private final int id;
  private final long firstRevision;
  private final LeaseChecker leases;
  private final MvccModelBuilder replay;
  private final MvccReferenceModel model = new MvccReferenceModel();
  private final List<Runnable> checks = new ArrayList<>();

  /** When each new highest revision was first observed. */
  private final TreeMap<Long, Long> observedNanos = new TreeMap<>();

  /** When each new highest compact revision was requested, by the reference clock. */
  private final TreeMap<Long, Long> compactingNanos = new TreeMap<>();

  // Bounds of the compact revision: the highest acknowledged, and the highest requested.
  private long minCompactRevision;
  private long maxCompactRevision;
  private boolean mayBeDropped;

  MvccChecker(RunContext context, int id, long firstRevision, long compactRevision) {
    this.context = context;
    this.id = id;
    this.firstRevision = firstRevision;
    minCompactRevision = compactRevision;
    maxCompactRevision = compactRevision;
    observedNanos.put(firstRevision, context.world().nowNanos());
    leases = new LeaseChecker(context, model);
    replay = new MvccModelBuilder(context, model, leases, observedNanos);
  }

  int id() {
    return id;
  }

  /** The keyspace's initial revision, which has no changes. */
  long firstRevision() {
    return firstRevision;
  }

  LeaseChecker leases() {
    return leases;
  }

  MvccModelBuilder replay() {
    return replay;
  }

  /** The reference model, which is empty until {@link #verify}. */
  MvccReferenceModel model() {
    return model;
  }

  /** The highest revision that any client has observed. */
  long revision() {
    return observedNanos.lastKey();
  }

  /** The highest revision observed before a time; 0 if the keyspace was not open yet. */
  long revisionBefore(long nanos) {
    return observedNanos.entrySet().stream()
        .filter(observed -> observed.getValue() < nanos)
        .mapToLong(Map.Entry::getKey)
        .max()
        .orElse(0);
  }

  long maxCompactRevision() {
    return maxCompactRevision;
  }

  void compacting(long compactRevision) {
    if (compactRevision > maxCompactRevision) {
      maxCompactRevision = compactRevision;
      compactingNanos.put(compactRevision, context.world().calendar().latestNanos());
    }
  }

  /**
   * Whether a read in progress at this revision must still be served. Jumps have no grace period.
   */
  boolean isInGrace(long revision, long graceMillis) {
    Map.Entry<Long, Long> first = compactingNanos.higherEntry(revision);
    return first != null
        && maxCompactRevision - revision < MIN_JUMP
        && isRunning(first.getValue(), graceMillis);
  }

  /** Whether a grace period that began at this time has certainly not ended. */
  private boolean isRunning(long sinceNanos, long graceMillis) {
    return context.world().calendar().latestNanos()
        < sinceNanos + LeaseChecker.minNanos(graceMillis);
  }

  /**
   * A HOLD that was sent at this time has succeeded, so the running grace periods count from then.
   */
  void held(long revision, long sentNanos, long graceMillis) {
    compactingNanos
        .tailMap(revision, false)
        .replaceAll(
            (_, since) -> isRunning(since, graceMillis) ? Math.max(since, sentNanos) : since);
  }

  void compacted(long compactRevision) {
    minCompactRevision = Math.max(minCompactRevision, compactRevision);
  }

  void dropping() {
    mayBeDropped = true;
  }

  boolean mayBeDropped() {
    return mayBeDropped;
  }

  Baseline beginRequest() {
    return new Baseline(context.world().nowNanos(), revision(), minCompactRevision);
  }

  /** Checks that a response's revision has not decreased, even after a lossy {@code refound}. */
  void answered(Baseline baseline, long found) {
    String check = MvccCheck.REVISIONS.label;
    boolean mayGoBack =
        context.plan().cluster().isUnsafe() && context.oracles().mayHaveLostWrites();
    if (found < baseline.revision && context.isOn(check) && !mayGoBack) {
      throw new Violation(
          check,
          "a request finds revision "
              + found
              + ", but "
              + baseline.revision
              + " was told before it");
    }
    reached(found);
  }

  /** A client has learned that this revision exists. */
  void reached(long found) {
    if (found - revision() > MIN_JUMP) {
      MvccCheck.REVISIONS.require(
          context,
          context.world().traced(Trace.REFOUNDED) > 0,
          () -> "the revision jumps from " + revision() + " to " + found + " without a refounding");
      context.world().mark(MvccFeature.JUMPED);
      compacting(found);
    }
    if (found > revision()) {
      observedNanos.put(found, context.world().nowNanos());
    }
  }

  /**
   * Checks the errors that any request can get. True if the keyspace itself rejected the request.
   */
  boolean refused(Baseline baseline, HistoryFailure failure) {
    switch (failure.reason()) {
      case FAILED, UNKNOWN -> expect(failure, !ErrorWord.MALFORMED.matches(failure.message()));
      case NO_KEYSPACE -> expect(failure, mayBeDropped);
      case NAME_TAKEN, TOO_MANY_KEYSPACES, LOADING, NOT_LOADING -> expect(failure, false);
      default -> {
        answered(baseline, failure.revision());
        observedCompactRevision(baseline, failure.floor());
        return true;
      }
    }
    return false;
  }

  void expect(HistoryFailure failure, boolean hasCause) {
    MvccCheck.REVISIONS.require(
        context, hasCause, () -> "a request fails without cause: " + failure);
  }

  void observedCompactRevision(Baseline baseline, long compactRevision) {
    MvccCheck.PAST_READS.require(
        context,
        compactRevision >= baseline.compactRevision && compactRevision <= maxCompactRevision,
        () ->
            "the floor is "
                + compactRevision
                + ", but must be "
                + baseline.compactRevision
                + " to "
                + maxCompactRevision);
    compacted(compactRevision);
  }

  /** Defers a check until the model is built. */
  void defer(Runnable check) {
    checks.add(check);
  }

  /** Defers a check, which is skipped if the model lacks this revision. */
  void defer(long revision, Runnable check) {
    defer(
        () -> {
          if (!context.world().exempts(Exemption.UNKNOWN_REVISION, !model.has(revision))) {
            check.run();
          }
        });
  }

  /** Builds the model, and runs the deferred checks. Later calls do nothing. */
  void verify() {
    if (model.has(firstRevision)) {
      return;
    }
    replay.run();
    checks.forEach(Runnable::run);
    leases.verify();
  }
}
