package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryFailure;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.world.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What clients have been told of one keyspace, and the checks that wait for its model. */
final class RevisionLedger {
  /** No run makes so many revisions, so a longer step is the jump of a refounding. */
  static final long LEAST_JUMP = 100_000;

  /** What was known when a request was made. */
  record Asked(long nanos, long revision, long floor) {}

  private final Scene scene;
  private final int id;
  private final long firstRevision;
  private final LeaseLedger leases;
  private final RevisionReplay replay;
  private final RevisionModel model = new RevisionModel();
  private final List<Runnable> checks = new ArrayList<>();

  /** When each revision was told that was higher than all before. */
  private final TreeMap<Long, Long> toldNanos = new TreeMap<>();

  /** The same for the floors that were asked for, by the calendar. */
  private final TreeMap<Long, Long> compactingNanos = new TreeMap<>();

  // The floor lies between these: the highest that was acknowledged, and that was asked for.
  private long leastFloor;
  private long mostFloor;
  private boolean mayBeDropped;

  RevisionLedger(Scene scene, int id, long firstRevision, long floor) {
    this.scene = scene;
    this.id = id;
    this.firstRevision = firstRevision;
    leastFloor = floor;
    mostFloor = floor;
    toldNanos.put(firstRevision, scene.world().nowNanos());
    leases = new LeaseLedger(scene, model);
    replay = new RevisionReplay(scene, model, leases, toldNanos);
  }

  int id() {
    return id;
  }

  /** It has no changes. */
  long firstRevision() {
    return firstRevision;
  }

  LeaseLedger leases() {
    return leases;
  }

  RevisionReplay replay() {
    return replay;
  }

  /** Empty until {@link #judge}. */
  RevisionModel model() {
    return model;
  }

  /** The highest that was told. */
  long revision() {
    return toldNanos.lastKey();
  }

  /** The same at an earlier time; 0 if the keyspace was not open yet. */
  long revisionBefore(long nanos) {
    return toldNanos.entrySet().stream()
        .filter(told -> told.getValue() < nanos)
        .mapToLong(Map.Entry::getKey)
        .max()
        .orElse(0);
  }

  long leastFloor() {
    return leastFloor;
  }

  long mostFloor() {
    return mostFloor;
  }

  void compacting(long floor) {
    if (floor > mostFloor) {
      mostFloor = floor;
      compactingNanos.put(floor, scene.world().calendar().latestNanos());
    }
  }

  /** Whether a read of this revision that has begun must still be served. A jump has no grace. */
  boolean isInGrace(long revision, long graceMillis) {
    Map.Entry<Long, Long> first = compactingNanos.higherEntry(revision);
    return first != null
        && mostFloor - revision < LEAST_JUMP
        && scene.world().calendar().latestNanos()
            < first.getValue() + LeaseLedger.leastNanos(graceMillis);
  }

  void compacted(long floor) {
    leastFloor = Math.max(leastFloor, floor);
  }

  void dropping() {
    mayBeDropped = true;
  }

  boolean mayBeDropped() {
    return mayBeDropped;
  }

  Asked ask() {
    return new Asked(scene.world().nowNanos(), revision(), leastFloor);
  }

  /** A request found this revision. Even a refounding that loses writes must not set it back. */
  void answered(Asked asked, long found) {
    String check = RevisionCheck.REVISIONS.label;
    boolean mayGoBack = scene.plan().cluster().isUnsafe() && scene.oracles().mayHaveLostWrites();
    if (found < asked.revision && scene.isOn(check) && !mayGoBack) {
      throw new Violation(
          check,
          "a request finds revision " + found + ", but " + asked.revision + " was told before it");
    }
    reached(found);
  }

  /** A client has learned that this revision exists. */
  void reached(long found) {
    if (found - revision() > LEAST_JUMP) {
      RevisionCheck.REVISIONS.require(
          scene,
          scene.world().traced(Trace.REFOUNDED) > 0,
          () -> "the revision jumps from " + revision() + " to " + found + " without a refounding");
      scene.world().mark(RevisionFeature.JUMPED);
      compacting(found);
    }
    if (found > revision()) {
      toldNanos.put(found, scene.world().nowNanos());
    }
  }

  /** Judges what any request may be told. True if the keyspace gave a reason that is its own. */
  boolean refused(Asked asked, HistoryFailure failure) {
    switch (failure.reason()) {
      case FAILED, UNKNOWN -> expect(failure, !ErrorWord.MALFORMED.matches(failure.message()));
      case NO_KEYSPACE -> expect(failure, mayBeDropped);
      case NAME_TAKEN, TOO_MANY_KEYSPACES, LOADING, NOT_LOADING -> expect(failure, false);
      default -> {
        answered(asked, failure.revision());
        toldFloor(asked, failure.floor());
        return true;
      }
    }
    return false;
  }

  void expect(HistoryFailure failure, boolean hasCause) {
    RevisionCheck.REVISIONS.require(
        scene, hasCause, () -> "a request fails without cause: " + failure);
  }

  void toldFloor(Asked asked, long floor) {
    RevisionCheck.PAST_READS.require(
        scene,
        floor >= asked.floor && floor <= mostFloor,
        () -> "the floor is " + floor + ", but must be " + asked.floor + " to " + mostFloor);
    compacted(floor);
  }

  /** Runs a check in the end. */
  void later(Runnable check) {
    checks.add(check);
  }

  /** The same if the model then has a revision. */
  void later(long revision, Runnable check) {
    later(
        () -> {
          if (model.has(revision)) {
            check.run();
          }
        });
  }

  /** Only the first call does anything. */
  void judge() {
    if (model.has(firstRevision)) {
      return;
    }
    replay.run();
    checks.forEach(Runnable::run);
    leases.judge();
  }
}
