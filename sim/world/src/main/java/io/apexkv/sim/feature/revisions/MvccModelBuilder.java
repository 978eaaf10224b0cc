package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.feature.RunContext;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Builds a keyspace's model by replaying its writes. Each revision must have exactly one cause. */
final class MvccModelBuilder {
  /** A write without a response. It can only create a revision later than {@code after}. */
  record PendingWrite(long number, HistoryStep step, long after) {}

  private final RunContext context;
  private final MvccReferenceModel model;
  private final LeaseChecker leases;
  private final NavigableMap<Long, Long> observedNanos;
  private final TreeMap<Long, List<ModelVersion>> initialStates = new TreeMap<>();
  private final TreeMap<Long, HistoryStep> acknowledged = new TreeMap<>();
  private final List<PendingWrite> pending = new ArrayList<>();

  /** The changes that the {@link ChangeRecorder} saw in each revision. */
  private final TreeMap<Long, List<ModelVersion>> seen = new TreeMap<>();

  private long writes;

  MvccModelBuilder(
      RunContext context,
      MvccReferenceModel model,
      LeaseChecker leases,
      NavigableMap<Long, Long> observedNanos) {
    this.context = context;
    this.model = model;
    this.leases = leases;
    this.observedNanos = observedNanos;
  }

  /** Records the keys when the keyspace was opened, or after a revision jump. */
  void beginAt(long revision, List<ModelVersion> keys) {
    initialStates.put(revision, keys);
  }

  boolean hasJumped() {
    return initialStates.size() > 1;
  }

  PendingWrite sent(HistoryStep step, long after) {
    pending.add(new PendingWrite(++writes, step, after));
    return pending.getLast();
  }

  void changedNothing(PendingWrite write) {
    pending.remove(write);
  }

  void committed(PendingWrite write, long revision) {
    pending.remove(write);
    MvccCheck.REVISIONS.require(
        context,
        acknowledged.put(revision, write.step) == null,
        () -> "two transactions have made revision " + revision);
  }

  /** Records a batch that a watch on all keys delivered after a revision. */
  void saw(long after, ChangeBatch batch) {
    long last = Math.min(batch.complete(), after + MvccChecker.MIN_JUMP);
    for (long revision = after + 1; revision <= last; revision++) {
      seen.putIfAbsent(revision, new ArrayList<>());
    }
    for (KeyChange change : batch.changes()) {
      seen.computeIfAbsent(change.version().revision(), _ -> new ArrayList<>())
          .add(ModelVersion.of(change.version()));
    }
  }

  void run() {
    initialStates.forEach(
        (first, keys) -> {
          model.add(first, keys, List.of());
          for (long revision = first + 1; model.has(revision - 1); revision++) {
            TxnModel cause = causeOf(revision);
            if (cause != null) {
              model.add(revision, cause.keys(), cause.changes());
            }
          }
        });
  }

  private @Nullable TxnModel causeOf(long revision) {
    HistoryStep step = acknowledged.get(revision);
    if (step != null) {
      return new TxnModel(model, revision - 1, step);
    }
    List<ModelVersion> changes = seen.get(revision);
    if (changes == null) {
      return null;
    }
    MvccCheck.REVISIONS.require(
        context, !changes.isEmpty(), () -> "revision " + revision + " has no change");
    return changes.isEmpty() ? null : explain(revision, changes);
  }

  /** Finds the write or lease end that caused a revision. If several match, none is consumed. */
  private @Nullable TxnModel explain(long revision, List<ModelVersion> changes) {
    List<PendingWrite> fitting =
        pending.stream()
            .filter(write -> write.after < revision && produces(write.step, revision, changes))
            .toList();
    long lease = formerLease(changes.getFirst(), revision);
    HistoryStep end = endOf(lease, revision);
    boolean mayBeEnd = lease != 0 && produces(end, revision, changes);
    if (!fitting.isEmpty()) {
      if (fitting.size() == 1 && !mayBeEnd) {
        pending.remove(fitting.getFirst());
        context.world().mark(MvccFeature.UNKNOWN_APPLIED);
      }
      return new TxnModel(model, revision - 1, fitting.getFirst().step);
    }
    if (mayBeEnd) {
      leases.endedAt(
          lease, revision, Objects.requireNonNull(observedNanos.ceilingEntry(revision)).getValue());
      return new TxnModel(model, revision - 1, end);
    }
    Supplier<String> message =
        () ->
            ("no write and no whole lease explains the " + changes.size() + " changes of revision ")
                + (revision + ", which begin with " + changes.getFirst());
    MvccCheck.LEASE_ENDS.require(
        context, !changes.stream().allMatch(ModelVersion::isDeletion), message);
    MvccCheck.REVISIONS.require(context, false, message);
    return null;
  }

  private boolean produces(HistoryStep step, long revision, List<ModelVersion> changes) {
    TxnModel run = new TxnModel(model, revision - 1, step);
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

  /** A transaction with the same effect as the end of a lease. */
  private HistoryStep endOf(long lease, long revision) {
    List<HistoryStep> deletions = new ArrayList<>();
    for (ModelVersion each : model.keysOfLease(lease, revision - 1)) {
      deletions.add(new HistoryStep.Delete(KeyInterval.of(ModelVersion.bytes(each.key()))));
    }
    return new HistoryStep.If(List.of(), deletions, List.of());
  }
}
