package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.ChangeFeed;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.LeaseState;
import io.apexkv.client.history.StepResult;
import io.apexkv.kernel.Spilling;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.oracle.Convergence;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import java.util.List;

/**
 * What a healed cluster owes in the end: to delete and compact frees all room, also if none is
 * left.
 */
final class Clearance {
  private static final long FREE_NANOS = 30_000_000_000L;
  private static final long STEP_NANOS = 100_000_000;
  private static final long MOST_FILLED_BYTES = 4 << 20;

  private final Scene scene;
  private final PatientCalls patient;

  Clearance(Scene scene, PatientCalls patient) {
    this.scene = scene;
    this.patient = patient;
  }

  /** Empties the open keyspaces, and drops those that were being loaded. */
  void emptyAll() {
    long items = 0;
    for (HistoryName name : patient.list()) {
      HistoryCalls calls = patient.of(name.id());
      if (name.isLoading()) {
        patient.<Long>insist("to drop a keyspace", calls::drop);
      } else {
        items += mostItems(empty(calls), patient.get("a list of leases", calls::leases));
      }
    }
    long mostItems = items;
    scene.await(FREE_NANOS, STEP_NANOS, () -> leak(mostItems));
  }

  /** By {@code docs/reference/history-format.md}. A deletion and a lease have two items each. */
  private static long mostItems(List<KeyVersion> kept, List<LeaseState> leases) {
    return 1
        + 2L * leases.size()
        + kept.stream().mapToLong(each -> each.isDeletion() ? 2 : 3).sum();
  }

  /** It does not take the kernel's word for what is freed, but sees only what is in memory. */
  private @Nullable Violation leak(long mostItems) {
    for (int id = 1; id <= scene.world().size(); id++) {
      Subject subject = scene.world().node(id).subject();
      boolean leads =
          (scene.plan().core() & 1 << (id - 1)) != 0
              && subject != null
              && subject.bootId() != 0
              && subject.replica((int) RevisionKeys.GROUP).leads();
      if (subject != null && leads && subject.historyItems() > mostItems) {
        return new Violation(
            Convergence.NAME,
            "empty keyspaces with history need "
                + mostItems
                + " items, but node "
                + id
                + " keeps "
                + subject.historyItems());
      }
    }
    return null;
  }

  /** Returns the changes at the floor, which stay for watches. */
  private List<KeyVersion> empty(HistoryCalls calls) {
    long revision =
        patient.run("a deletion", calls, new HistoryStep.Delete(KeyInterval.all())).revision();
    patient.<Long>insist("a compaction", told -> calls.compact(revision, told));
    List<KeyVersion> kept = changesOf(calls, revision);
    long keptBytes = kept.stream().mapToLong(each -> each.key().length + each.value().length).sum();
    scene.await(
        FREE_NANOS,
        STEP_NANOS,
        () -> {
          HistoryStatus status = patient.status(calls);
          return status.keys() == 0 && status.bytes() == keptBytes
              ? null
              : new Violation(
                  Convergence.NAME,
                  "all is deleted and compacted but " + keptBytes + " bytes, yet " + status);
        });
    return kept;
  }

  private List<KeyVersion> changesOf(HistoryCalls calls, long revision) {
    ChangeFeed feed = calls.changes(KeyInterval.all(), revision, false);
    ChangeBatch batch;
    do {
      batch = patient.<ChangeBatch>insist("a watch", told -> feed.next(0, told)).result();
    } while (batch != null && batch.complete() < revision);
    return batch == null ? List.of() : batch.changes().stream().map(KeyChange::version).toList();
  }

  /** Fills a small store with versions. After that it must get empty, and take a value again. */
  void fillAndFree() {
    boolean hasSmallDisks = scene.world().node(1).disk().hasSize();
    Cluster cluster = scene.plan().cluster();
    boolean fillsMemory = scene.isMemoryFull() && cluster.spilling().mode() != Spilling.Mode.ALWAYS;
    List<HistoryName> names = patient.list();
    if (names.isEmpty() || !(hasSmallDisks || fillsMemory)) {
      return;
    }
    HistoryCalls calls = patient.of(names.getFirst().id());
    byte[] value = new byte[cluster.limits().maxValueBytes()];
    fill(calls, value);
    empty(calls);
    if (hasSmallDisks || cluster.groups() == 1) { // as for ordinary keys
      patient.run(
          "a value, though all versions are freed", calls, new HistoryStep.Put(new byte[1], value));
    }
  }

  private void fill(HistoryCalls calls, byte[] value) {
    for (int count = 0; count < MOST_FILLED_BYTES / value.length; count++) {
      HistoryStep put = new HistoryStep.Put(ModelVersion.bytes("filler" + count % 50), value);
      if (patient.<StepResult>once(told -> calls.run(put, told)).result() == null) {
        scene.world().mark(RevisionFeature.FILLED);
        return;
      }
    }
  }
}
