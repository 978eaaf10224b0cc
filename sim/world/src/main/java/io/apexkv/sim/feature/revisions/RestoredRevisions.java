package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.world.World;
import java.util.List;
import java.util.TreeMap;

/** Judges the keyspaces of a cluster that was restored from a backup of the run. */
final class RestoredRevisions {
  private static final byte[] KEY = ModelVersion.bytes("restored");

  private final Scene scene;
  private final List<RevisionLedger> ledgers;

  /** By keyspace: the highest revision of all restored clusters so far. */
  private final TreeMap<Integer, Long> remembered = new TreeMap<>();

  private long backupNanos;

  RestoredRevisions(Scene scene, List<RevisionLedger> ledgers) {
    this.scene = scene;
    this.ledgers = ledgers;
  }

  void backupBegins() {
    backupNanos = scene.world().nowNanos();
  }

  void judge(World restored) {
    if (!RevisionCheck.REVISIONS.judges(scene)) {
      return;
    }
    PatientCalls patient = new PatientCalls(restored);
    List<Integer> open =
        patient.list().stream().filter(name -> !name.isLoading()).map(HistoryName::id).toList();
    for (RevisionLedger ledger : ledgers) {
      if (open.contains(ledger.id())) {
        judge(patient, ledger);
      } else {
        require(
            ledger.mayBeDropped() || ledger.revisionBefore(backupNanos) == 0,
            "a keyspace is missing");
      }
    }
  }

  private void judge(PatientCalls patient, RevisionLedger ledger) {
    HistoryCalls calls = patient.of(ledger.id());
    long old = remembered.getOrDefault(ledger.id(), ledger.revision());
    long floor = patient.status(calls).floor();
    require(
        floor > old + 1 && floor < 1L << 53,
        "the floor is " + floor + ", and a client remembers revision " + old);
    require(
        patient
                .<ChangeBatch>insist(
                    "a watch",
                    told -> calls.changes(KeyInterval.all(), old + 1, true).next(0, told))
                .result()
            == null,
        "a watch goes on after revision " + old);
    RangeResult all =
        patient.get(
            "a read", told -> calls.range(RangeQuery.of(KeyInterval.all()).at(floor), told));
    // Later clusters may come from a backup of a restored one.
    if (!remembered.containsKey(ledger.id())
        && !ledger.mayBeDropped()
        && !ledger.replay().hasJumped()) {
      long least = ledger.revisionBefore(backupNanos);
      require(
          ledger.model().hasStateFrom(least, ModelVersion.of(all.versions())),
          "the keys are those of no revision from " + least + " on");
    }
    long made = patient.run("a value", calls, new HistoryStep.Put(KEY, KEY)).revision();
    require(made > all.revision(), "a write makes revision " + made + " after " + all.revision());
    remembered.put(ledger.id(), made);
    scene.world().mark(RevisionFeature.RESTORED);
  }

  private void require(boolean holds, String otherwise) {
    RevisionCheck.REVISIONS.require(scene, holds, () -> "after a restore, " + otherwise);
  }
}
