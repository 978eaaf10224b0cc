package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.feature.Scene;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Builds the model of a keyspace from its writes. Each revision must have exactly one cause. */
final class RevisionReplay {
  /** A write without an answer. It can only make a revision after this one. */
  record Unanswered(long number, HistoryStep step, long after) {}

  private final Scene scene;
  private final RevisionModel model;
  private final LeaseLedger leases;
  private final NavigableMap<Long, Long> toldNanos;
  private final TreeMap<Long, List<ModelVersion>> beginnings = new TreeMap<>();
  private final TreeMap<Long, HistoryStep> acknowledged = new TreeMap<>();
  private final List<Unanswered> unanswered = new ArrayList<>();

  /** What the {@link Scribe} has seen of each revision. */
  private final TreeMap<Long, List<ModelVersion>> seen = new TreeMap<>();

  private long writes;

  RevisionReplay(
      Scene scene, RevisionModel model, LeaseLedger leases, NavigableMap<Long, Long> toldNanos) {
    this.scene = scene;
    this.model = model;
    this.leases = leases;
    this.toldNanos = toldNanos;
  }

  /** The keys when the keyspace was opened, or after a jump. */
  void beginAt(long revision, List<ModelVersion> keys) {
    beginnings.put(revision, keys);
  }

  boolean hasJumped() {
    return beginnings.size() > 1;
  }

  Unanswered sent(HistoryStep step, long after) {
    unanswered.add(new Unanswered(++writes, step, after));
    return unanswered.getLast();
  }

  void changedNothing(Unanswered write) {
    unanswered.remove(write);
  }

  void made(Unanswered write, long revision) {
    unanswered.remove(write);
    RevisionCheck.REVISIONS.require(
        scene,
        acknowledged.put(revision, write.step) == null,
        () -> "two transactions have made revision " + revision);
  }

  /** A feed of all keys has given this batch after a revision. */
  void saw(long after, ChangeBatch batch) {
    long last = Math.min(batch.complete(), after + RevisionLedger.LEAST_JUMP);
    for (long revision = after + 1; revision <= last; revision++) {
      seen.putIfAbsent(revision, new ArrayList<>());
    }
    for (KeyChange change : batch.changes()) {
      seen.computeIfAbsent(change.version().revision(), _ -> new ArrayList<>())
          .add(ModelVersion.of(change.version()));
    }
  }

  void run() {
    beginnings.forEach(
        (first, keys) -> {
          model.add(first, keys, List.of());
          for (long revision = first + 1; model.has(revision - 1); revision++) {
            StepModel cause = causeOf(revision);
            if (cause != null) {
              model.add(revision, cause.keys(), cause.changes());
            }
          }
        });
  }

  private @Nullable StepModel causeOf(long revision) {
    HistoryStep step = acknowledged.get(revision);
    if (step != null) {
      return new StepModel(model, revision - 1, step);
    }
    List<ModelVersion> changes = seen.get(revision);
    if (changes == null) {
      return null;
    }
    RevisionCheck.REVISIONS.require(
        scene, !changes.isEmpty(), () -> "revision " + revision + " has no change");
    return changes.isEmpty() ? null : explain(revision, changes);
  }

  /** Several causes may give the same changes. Then none of them is used up. */
  private @Nullable StepModel explain(long revision, List<ModelVersion> changes) {
    List<Unanswered> fitting =
        unanswered.stream()
            .filter(write -> write.after < revision && makes(write.step, revision, changes))
            .toList();
    long lease = formerLease(changes.getFirst(), revision);
    HistoryStep end = endOf(lease, revision);
    boolean mayBeEnd = lease != 0 && makes(end, revision, changes);
    if (!fitting.isEmpty()) {
      if (fitting.size() == 1 && !mayBeEnd) {
        unanswered.remove(fitting.getFirst());
        scene.world().mark(RevisionFeature.UNKNOWN_APPLIED);
      }
      return new StepModel(model, revision - 1, fitting.getFirst().step);
    }
    if (mayBeEnd) {
      leases.endedAt(
          lease, revision, Objects.requireNonNull(toldNanos.ceilingEntry(revision)).getValue());
      return new StepModel(model, revision - 1, end);
    }
    Supplier<String> words =
        () ->
            ("no write and no whole lease explains the " + changes.size() + " changes of revision ")
                + (revision + ", which begin with " + changes.getFirst());
    RevisionCheck.LEASE_ENDS.require(
        scene, !changes.stream().allMatch(ModelVersion::isDeletion), words);
    RevisionCheck.REVISIONS.require(scene, false, words);
    return null;
  }

  private boolean makes(HistoryStep step, long revision, List<ModelVersion> changes) {
    StepModel run = new StepModel(model, revision - 1, step);
    return !run.lacksKey()
        && !run.readsFuture()
        && ModelChange.versions(run.changes()).equals(changes);
  }

  private long formerLease(ModelVersion change, long revision) {
    return model.keysAt(revision - 1).stream()
        .filter(each -> each.key().equals(change.key()))
        .mapToLong(ModelVersion::lease)
        .findFirst()
        .orElse(0);
  }

  /** A transaction with the same effect. */
  private HistoryStep endOf(long lease, long revision) {
    List<HistoryStep> deletions = new ArrayList<>();
    for (ModelVersion each : model.keysOfLease(lease, revision - 1)) {
      deletions.add(new HistoryStep.Delete(KeyInterval.of(ModelVersion.bytes(each.key()))));
    }
    return new HistoryStep.If(List.of(), deletions, List.of());
  }
}
