package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.sim.feature.RunContext;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Records one watch's events and progress notifications, and checks them against the model. */
final class WatchChecker {
  /** A delivered event, with the upper bound of the compact revision at that time. */
  private record Delivery(ModelChange change, long maxCompactRevision) {}

  private final RunContext context;
  private final MvccChecker checker;
  private final KeyInterval keys;
  private final long first;
  private final boolean withPrevious;
  private final List<Delivery> deliveries = new ArrayList<>();

  /** By the revision of a progress notification: how many events preceded it. */
  private final TreeMap<Long, Integer> progressPoints = new TreeMap<>();

  private long lastChange;
  private long complete;

  WatchChecker(
      RunContext context, MvccChecker checker, KeyInterval keys, long first, boolean withPrevious) {
    this.context = context;
    this.checker = checker;
    this.keys = keys;
    this.first = first;
    this.withPrevious = withPrevious;
    complete = first - 1;
    lastChange = complete;
    checker.defer(this::verify);
  }

  /** The revision up to which the watch has received all events. */
  long complete() {
    return complete;
  }

  /** Records events that were delivered in one batch. */
  void changed(List<KeyChange> changes) {
    if (changes.isEmpty()) {
      return;
    }
    long revision = changes.getFirst().version().revision();
    MvccCheck.DURABLE_WATCHES.require(
        context,
        revision > lastChange,
        () -> this + " gets a change of revision " + revision + " after all of " + lastChange);
    lastChange = changes.getLast().version().revision();
    advance(lastChange);
    changes.forEach(
        each -> deliveries.add(new Delivery(ModelChange.of(each), checker.maxCompactRevision())));
  }

  void progressed(long revision) {
    progressPoints.putIfAbsent(revision, deliveries.size());
    advance(revision);
  }

  private void advance(long revision) {
    checker.reached(revision);
    MvccCheck.DURABLE_WATCHES.require(
        context,
        revision - complete <= MvccChecker.MIN_JUMP,
        () -> this + " continues across a jump, from " + complete + " to " + revision);
    complete = Math.max(complete, revision);
  }

  /** Checks a watch that was cancelled by compaction. A bulk-loaded revision has no events. */
  void compacted(long compactRevision) {
    checker.reached(compactRevision);
    context.world().mark(MvccFeature.WATCH_COMPACTED);
    boolean isBelow =
        complete + 1 < compactRevision
            || (complete + 1 == compactRevision && compactRevision == checker.firstRevision());
    MvccCheck.DURABLE_WATCHES.require(
        context,
        compactRevision <= checker.maxCompactRevision() && isBelow,
        () -> this + " has all up to " + complete + ", but ends at the floor " + compactRevision);
    long graceMillis = MvccWorkloadProfile.of(context.plan()).graceMillis();
    boolean hasBegun = !progressPoints.isEmpty() || !deliveries.isEmpty();
    MvccCheck.DURABLE_WATCHES.require(
        context,
        !hasBegun || !checker.isInGrace(complete + 1, graceMillis),
        () -> this + " is compacted within the grace of " + graceMillis + " ms");
  }

  private void verify() {
    MvccReferenceModel model = checker.model();
    // Nobody knows the changes of the revision at which the model begins.
    long after = model.has(first - 1) ? first - 1 : first;
    long upTo = model.has(after) ? Math.min(complete, model.endAfter(after)) : after;
    List<ModelChange> expected = model.changes(keys, after, upTo);
    List<Delivery> checked =
        deliveries.stream()
            .filter(
                each ->
                    each.change.version().revision() > after
                        && each.change.version().revision() <= upTo)
            .toList();
    MvccCheck.DURABLE_WATCHES.requireEqual(
        context,
        checked.stream().map(each -> each.change.version()).toList(),
        ModelChange.versions(expected),
        toString());
    for (int i = 0; i < Math.min(expected.size(), checked.size()); i++) {
      checkPrevious(checked.get(i), expected.get(i));
    }
    progressPoints.forEach(
        (revision, count) ->
            MvccCheck.PROGRESS.require(
                context,
                count >= expected.size() || expected.get(count).version().revision() > revision,
                () ->
                    this
                        + " is told of progress to "
                        + revision
                        + " before "
                        + expected.get(count).version()));
  }

  private void checkPrevious(Delivery actual, ModelChange expected) {
    boolean mayLack = !withPrevious || expected.version().revision() <= actual.maxCompactRevision;
    MvccCheck.DURABLE_WATCHES.require(
        context,
        actual.change.equals(expected) || (mayLack && actual.change.previous() == null),
        () ->
            this
                + " gets "
                + actual.change
                + ", but the version before was "
                + expected.previous());
  }

  @Override
  public String toString() {
    return "a watch from revision " + first;
  }
}
