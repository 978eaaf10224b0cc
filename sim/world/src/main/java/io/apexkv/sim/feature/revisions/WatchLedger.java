package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.sim.feature.Scene;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** What one watch was given. */
final class WatchLedger {
  /** The floor was at most this when the change came. */
  private record Given(ModelChange change, long mostFloor) {}

  private final Scene scene;
  private final RevisionLedger ledger;
  private final KeyInterval keys;
  private final long first;
  private final boolean withPrevious;
  private final List<Given> given = new ArrayList<>();

  /** By the revision of a progress: how many changes had come before it. */
  private final TreeMap<Long, Integer> promises = new TreeMap<>();

  private long lastChange;
  private long complete;

  WatchLedger(
      Scene scene, RevisionLedger ledger, KeyInterval keys, long first, boolean withPrevious) {
    this.scene = scene;
    this.ledger = ledger;
    this.keys = keys;
    this.first = first;
    this.withPrevious = withPrevious;
    complete = first - 1;
    lastChange = complete;
    ledger.later(this::judge);
  }

  /** It has all up to this revision. */
  long complete() {
    return complete;
  }

  boolean hasBegun() {
    return !promises.isEmpty();
  }

  /** These have come together. */
  void changed(List<KeyChange> changes) {
    if (changes.isEmpty()) {
      return;
    }
    long revision = changes.getFirst().version().revision();
    RevisionCheck.DURABLE_WATCHES.require(
        scene,
        revision > lastChange,
        () -> this + " gets a change of revision " + revision + " after all of " + lastChange);
    lastChange = changes.getLast().version().revision();
    advance(lastChange);
    changes.forEach(each -> given.add(new Given(ModelChange.of(each), ledger.mostFloor())));
  }

  void progressed(long revision) {
    promises.putIfAbsent(revision, given.size());
    advance(revision);
  }

  private void advance(long revision) {
    ledger.reached(revision);
    RevisionCheck.DURABLE_WATCHES.require(
        scene,
        revision - complete <= RevisionLedger.LEAST_JUMP,
        () -> this + " goes on across a jump, from " + complete + " to " + revision);
    complete = Math.max(complete, revision);
  }

  /** It has ended because of this floor. A state that was loaded has no changes. */
  void compacted(long floor) {
    ledger.reached(floor);
    scene.world().mark(RevisionFeature.WATCH_COMPACTED);
    boolean isBelow =
        complete + 1 < floor || (complete + 1 == floor && floor == ledger.firstRevision());
    RevisionCheck.DURABLE_WATCHES.require(
        scene,
        floor <= ledger.mostFloor() && isBelow,
        () -> this + " has all up to " + complete + ", but ends at the floor " + floor);
  }

  private void judge() {
    RevisionModel model = ledger.model();
    // Nobody knows the changes of the revision at which the model begins.
    long after = model.has(first - 1) ? first - 1 : first;
    long upTo = model.has(after) ? Math.min(complete, model.endAfter(after)) : after;
    List<ModelChange> right = model.changes(keys, after, upTo);
    List<Given> judged =
        given.stream()
            .filter(
                each ->
                    each.change.version().revision() > after
                        && each.change.version().revision() <= upTo)
            .toList();
    RevisionCheck.DURABLE_WATCHES.requireEqual(
        scene,
        judged.stream().map(each -> each.change.version()).toList(),
        ModelChange.versions(right),
        toString());
    for (int i = 0; i < Math.min(right.size(), judged.size()); i++) {
      judgePrevious(judged.get(i), right.get(i));
    }
    promises.forEach(
        (revision, count) ->
            RevisionCheck.PROGRESS.require(
                scene,
                count >= right.size() || right.get(count).version().revision() > revision,
                () ->
                    this
                        + " is told of progress to "
                        + revision
                        + " before "
                        + right.get(count).version()));
  }

  private void judgePrevious(Given told, ModelChange right) {
    boolean mayLack = !withPrevious || right.version().revision() <= told.mostFloor;
    RevisionCheck.DURABLE_WATCHES.require(
        scene,
        told.change.equals(right) || (mayLack && told.change.previous() == null),
        () -> this + " gets " + told.change + ", but the version before was " + right.previous());
  }

  @Override
  public String toString() {
    return "a watch from revision " + first;
  }
}
