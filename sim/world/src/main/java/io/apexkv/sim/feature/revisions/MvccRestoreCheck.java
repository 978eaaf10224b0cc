package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.oracle.Convergence;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.List;
import java.util.TreeMap;

/** Checks the MVCC keyspaces of a cluster that was restored from the run's backup. */
final class MvccRestoreCheck {
  private static final byte[] KEY = ModelVersion.bytes("restored");
  private static final long BACKUP_NANOS = 30_000_000_000L;
  private static final long STEP_NANOS = 20_000_000;

  private final RunContext context;
  private final List<MvccChecker> checkers;

  /** By keyspace: the highest revision of all restored clusters so far. */
  private final TreeMap<Integer, Long> highestRevisions = new TreeMap<>();

  private long backupNanos;
  private boolean outlastsModel;

  MvccRestoreCheck(RunContext context, List<MvccChecker> checkers) {
    this.context = context;
    this.checkers = checkers;
  }

  void backupBegins() {
    backupNanos = context.world().nowNanos();
  }

  /** The keyspaces are emptied next, so the backup must end first, unless it needs that space. */
  void modelEnds() {
    context.await(
        BACKUP_NANOS,
        STEP_NANOS,
        () ->
            context.isBackupRunning() && !context.isSomeDiskFull()
                ? new Violation(Convergence.NAME, "the healed cluster gives no backup")
                : null);
    outlastsModel =
        context.world().exempts(Exemption.BACKUP_OF_FULL_STORE, context.isBackupRunning());
  }

  void verify(World restored) {
    if (!MvccCheck.REVISIONS.isEnabled(context)) {
      return;
    }
    BlockingMvccClient client = new BlockingMvccClient(restored);
    List<Integer> open =
        client.list().stream().filter(name -> !name.isLoading()).map(HistoryName::id).toList();
    for (MvccChecker checker : checkers) {
      if (open.contains(checker.id())) {
        verify(client, checker);
      } else {
        require(
            checker.mayBeDropped() || checker.revisionBefore(backupNanos) == 0,
            "a keyspace is missing");
      }
    }
  }

  private void verify(BlockingMvccClient client, MvccChecker checker) {
    HistoryCalls calls = client.of(checker.id());
    long old = highestRevisions.getOrDefault(checker.id(), checker.revision());
    long compactRevision = client.status(calls).floor();
    require(
        compactRevision > old + 1 && compactRevision < 1L << 53,
        "the floor is " + compactRevision + ", and a client remembers revision " + old);
    require(
        client
                .<ChangeBatch>retry(
                    "a watch",
                    callback -> calls.changes(KeyInterval.all(), old + 1, true).next(0, callback))
                .result()
            == null,
        "a watch continues after revision " + old);
    RangeResult all =
        client.get(
            "a read",
            callback ->
                calls.range(RangeQuery.of(KeyInterval.all()).at(compactRevision), callback));
    // Later clusters may come from a backup of a restored one.
    if (!highestRevisions.containsKey(checker.id())
        && !checker.mayBeDropped()
        && !checker.replay().hasJumped()) {
      long minRevision = checker.revisionBefore(backupNanos);
      boolean isAfterModel =
          outlastsModel
              && all.versions().stream().allMatch(key -> key.revision() > checker.revision());
      require(
          isAfterModel
              || checker.model().hasStateFrom(minRevision, ModelVersion.of(all.versions())),
          "the keys are those of no revision from " + minRevision + " on");
    }
    long made = client.run("a value", calls, new HistoryStep.Put(KEY, KEY)).revision();
    require(made > all.revision(), "a write makes revision " + made + " after " + all.revision());
    highestRevisions.put(checker.id(), made);
    context.world().mark(MvccFeature.RESTORED);
  }

  private void require(boolean holds, String otherwise) {
    MvccCheck.REVISIONS.require(context, holds, () -> "after a restore, " + otherwise);
  }
}
