package io.apexkv.sim.feature.revisions;

import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Records and checks what clients observe of one MVCC keyspace's leases. An id may be granted
 * again, but always with the same TTL. Times exclude full-cluster outages, which don't age a lease.
 */
final class LeaseChecker {
  private static final long NEVER = Long.MAX_VALUE;

  /** A leader's clock may be 5 % fast. */
  private static final long MIN_NANOS_A_MILLI = 950_000;

  /** Log time has whole milliseconds. */
  private static final long ROUNDING_MILLIS = 2;

  /** An observation made at some instant within an interval, at this revision. */
  record LeaseObservation(long fromNanos, long untilNanos, long revision) {
    boolean isBefore(LeaseObservation other) {
      return untilNanos < other.fromNanos || revision < other.revision;
    }
  }

  /** A grant or revocation. Until it is answered, it may take effect at any time. */
  static final class LeaseOperation {
    private final long fromNanos;
    private long untilNanos = NEVER;

    private LeaseOperation(long fromNanos) {
      this.fromNanos = fromNanos;
    }

    void answered(long nowNanos) {
      untilNanos = nowNanos;
    }

    void failed() {
      untilNanos = -1;
    }

    private boolean mayLieBetween(LeaseObservation earlier, LeaseObservation later) {
      return untilNanos >= earlier.fromNanos && fromNanos <= later.untilNanos;
    }
  }

  private static final class Timeline {
    long millis;
    final List<LeaseOperation> grants = new ArrayList<>();
    final List<LeaseOperation> revocations = new ArrayList<>();
    final List<LeaseObservation> renewed = new ArrayList<>();
    final List<LeaseObservation> alive = new ArrayList<>();
    final List<LeaseObservation> gone = new ArrayList<>();
  }

  private final RunContext context;
  private final MvccReferenceModel model;
  private final TreeMap<Long, Timeline> timelines = new TreeMap<>();
  private final List<Long> granted = new ArrayList<>();
  private final TreeSet<Long> electionNanos = new TreeSet<>();

  LeaseChecker(RunContext context, MvccReferenceModel model) {
    this.context = context;
    this.model = model;
  }

  /** The minimum simulated time in which {@code millis} of log time can pass. */
  static long minNanos(long millis) {
    return (millis - ROUNDING_MILLIS) * MIN_NANOS_A_MILLI;
  }

  /** The lease ids returned to clients, oldest first. */
  List<Long> granted() {
    return granted;
  }

  long millisOf(long id) {
    return timeline(id).millis;
  }

  LeaseOperation granting(long id) {
    return operation(timeline(id).grants);
  }

  LeaseOperation revoking(long id) {
    return operation(timeline(id).revocations);
  }

  private LeaseOperation operation(List<LeaseOperation> operations) {
    operations.add(new LeaseOperation(context.world().nowNanos()));
    return operations.getLast();
  }

  void granted(long id, long millis, LeaseObservation observation) {
    granted.add(id);
    timeline(id).millis = millis;
    renewed(id, observation);
  }

  void renewed(long id, LeaseObservation observation) {
    timeline(id).renewed.add(observation);
    alive(id, observation);
  }

  void alive(long id, LeaseObservation observation) {
    timeline(id).alive.add(observation);
  }

  void gone(long id, LeaseObservation observation) {
    timeline(id).gone.add(observation);
  }

  /** Records a complete lease listing: these leases are alive, and all others are gone. */
  void onlyAlive(List<Long> ids, LeaseObservation observation) {
    timelines.forEach(
        (id, timeline) -> {
          if (id != 0) {
            (ids.contains(id) ? timeline.alive : timeline.gone).add(observation);
          }
        });
  }

  /** Records that a lease's keys were deleted at a revision that a client saw at this time. */
  void endedAt(long id, long revision, long knownNanos) {
    gone(id, new LeaseObservation(0, knownNanos, revision));
    if (timeline(id).revocations.isEmpty()) {
      context.world().mark(MvccFeature.LEASE_EXPIRED);
    }
  }

  /** Records an election. From now on, only the new leader or a later one can serve. */
  void elected() {
    electionNanos.add(context.world().nowNanos());
  }

  private Timeline timeline(long id) {
    return timelines.computeIfAbsent(id, _ -> new Timeline());
  }

  void verify() {
    timelines.forEach((id, timeline) -> timeline.gone.forEach(gone -> verify(id, timeline, gone)));
  }

  private void verify(long id, Timeline timeline, LeaseObservation gone) {
    require(
        !model.has(gone.revision) || model.keysOfLease(id, gone.revision).isEmpty(),
        id,
        gone,
        "still has keys");
    for (LeaseObservation renewed : timeline.renewed) {
      require(
          !isEarly(timeline, renewed, renewed.fromNanos, gone),
          id,
          gone,
          "was renewed at " + Plan.seconds(renewed.fromNanos));
    }
    for (LeaseObservation alive : timeline.alive) {
      Long elected = electionNanos.lower(alive.fromNanos);
      if (elected != null) {
        require(
            !isEarly(timeline, alive, elected, gone),
            id,
            gone,
            "has outlived the election at " + Plan.seconds(elected));
      }
      require(
          !gone.isBefore(alive)
              || timeline.grants.stream().anyMatch(grant -> grant.mayLieBetween(gone, alive)),
          id,
          gone,
          "is back at revision " + alive.revision);
    }
  }

  private static boolean isEarly(
      Timeline timeline, LeaseObservation alive, long sinceNanos, LeaseObservation gone) {
    return alive.isBefore(gone)
        && gone.untilNanos < sinceNanos + minNanos(timeline.millis)
        && timeline.revocations.stream()
            .noneMatch(operation -> operation.mayLieBetween(alive, gone));
  }

  private void require(boolean holds, long id, LeaseObservation gone, String but) {
    MvccCheck.LEASE_ENDS.require(
        context,
        holds,
        () ->
            ("lease " + id + " of " + millisOf(id) + " ms is gone at revision " + gone.revision)
                + (" and " + Plan.seconds(gone.untilNanos) + ", but it " + but));
  }
}
