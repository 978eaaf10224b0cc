package io.apexkv.cli.chaos;

import io.apexkv.cli.status.MapClient;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.ProgressLine;
import io.apexkv.cli.trial.TrialCluster;
import io.apexkv.client.ApexException;
import io.apexkv.kernel.store.wal.DamagedRange;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.offline.DirectoryCheck;
import io.apexkv.server.offline.StoppedFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * A run with {@code --disks}: clients write while a {@link DiskNemesis} damages files. At the end
 * all nodes are killed, so that the last reads come from what the repairs have left on the disks.
 */
final class DiskRun {

  static final int GROUPS = 4;

  private static final int FIRST_COLD_KEYS = 100;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final ChaosPlan plan;
  private final RunDirectory directory;
  private final List<String> problems = new ArrayList<>();

  DiskRun(ChaosPlan plan, RunDirectory directory) {
    this.plan = plan;
    this.directory = directory;
  }

  DiskResult run(TrialCluster cluster, ProgressLine progress)
      throws IOException, InterruptedException {
    for (String address : cluster.addresses()) {
      new MapClient(List.of(address), OwnCluster.HEALTH_LIMIT)
          .await("reach level 2, which repairs need", map -> map.level() >= ClusterLevel.TWO);
    }
    DiskNemesis nemesis;
    RunCounts counts;
    ColdKeys cold;
    try (HistoryRecorder recorder = directory.newRecorder();
        ClientPool pool = new ClientPool(cluster.addresses())) {
      cold = new ColdKeys(new MapClient(cluster.addresses(), PATIENCE), pool.withDefaults());
      cold.write(FIRST_COLD_KEYS);
      nemesis = storm(cluster, pool, cold, recorder, progress);
      counts = RunCounts.of(recorder, recorder.acknowledged(), 0);
      if (!nemesis.problem().isEmpty()) {
        problems.add(nemesis.problem());
      } else if (restartAll(cluster, progress)) {
        Invoker reader = new SafeInvoker(pool.withSessions(PATIENCE));
        counts =
            counts.withKeysRead(FinalReads.read(plan.keyNames(), reader, recorder, (_, _) -> {}));
        check(cold);
      }
    }
    progress.show("checking the history");
    HistoryCheck check = HistoryCheck.of(directory.history(), HistoryCheck.LIMIT);
    return new DiskResult(
        plan, nemesis.healed(), problems, counts, cold.count(), check, cluster.fallen());
  }

  /** The clients go on until the last damage has healed. */
  private DiskNemesis storm(
      TrialCluster cluster,
      ClientPool pool,
      ColdKeys cold,
      HistoryRecorder recorder,
      ProgressLine progress)
      throws InterruptedException {
    try (TaskGroup tasks = new TaskGroup()) {
      Deadline deadline = new Deadline(plan.seconds());
      DiskNemesis nemesis = new DiskNemesis(cluster, cold, recorder, deadline, plan.seed());
      new ChaosClients(plan, plan.keyNames(), pool)
          .all(recorder, new FailoverMeter(), deadline.beganNanos, nemesis::hasEnded)
          .forEach(tasks::start);
      tasks.start(nemesis);
      for (long look = 0; !nemesis.hasEnded(); look++) {
        if (Deadline.isLineDue(progress, look)) {
          progress.show(
              String.format(
                  Locale.ROOT,
                  "%,d operations acknowledged, %s healed, of %d s",
                  recorder.acknowledged(),
                  Amounts.count(nemesis.healed().size(), "damage"),
                  plan.seconds()));
        }
        TimeUnit.MILLISECONDS.sleep(Deadline.LOOK_MILLIS);
      }
      tasks.join();
      return nemesis;
    }
  }

  /** Checks the directories in between; returns whether the nodes are back. */
  private boolean restartAll(TrialCluster cluster, ProgressLine progress) throws IOException {
    progress.show("all nodes are killed and verified, and every key is read");
    for (int node = 1; node <= cluster.nodes(); node++) {
      cluster.kill(node);
    }
    for (int node = 1; node <= cluster.nodes(); node++) {
      verify(cluster, node);
    }
    boolean areBack = cluster.heal(OwnCluster.HEALTH_LIMIT);
    if (!areBack) {
      problems.add("the cluster did not come back after its last restart");
    }
    return areBack;
  }

  /** As {@code apex verify} does: the nodes' own reports are not the only witness. */
  private void verify(TrialCluster cluster, int node) throws IOException {
    try (StoppedFiles files = StoppedFiles.open(cluster.data(node))) {
      List<DamagedRange> left = DirectoryCheck.of(files).damages();
      if (!left.isEmpty()) {
        DamagedRange first = left.getFirst();
        problems.add(
            "node %d still has damage in %s at %d"
                .formatted(node, FileNames.of(first.file()), first.offset()));
      }
    } catch (StartRefused refused) {
      problems.add("node " + node + " can't be verified: " + refused.problem());
    }
  }

  private void check(ColdKeys cold) {
    try {
      List<String> lost = cold.lost();
      if (!lost.isEmpty()) {
        problems.add("it lost " + Amounts.count(lost.size(), "key") + ", first " + lost.getFirst());
      }
    } catch (ApexException unreadable) {
      problems.add("a key that was written once can't be read: " + unreadable.getMessage());
    }
  }
}
