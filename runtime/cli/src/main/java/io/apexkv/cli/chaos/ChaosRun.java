package io.apexkv.cli.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.ProgressLine;
import io.apexkv.cli.trial.TrialCluster;
import io.apexkv.cli.trial.TrialCluster.Fall;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * One run: a cluster, clients that write to it, a nemesis that hits it, a last look at every key,
 * and the check of what the clients saw.
 */
final class ChaosRun {

  private static final Duration LAST_READ_LIMIT = Duration.ofSeconds(20);

  private final ChaosPlan plan;
  private final RunDirectory directory;
  private final FailoverMeter meter = new FailoverMeter();

  ChaosRun(ChaosPlan plan, RunDirectory directory) {
    this.plan = plan;
    this.directory = directory;
  }

  ChaosResult run(TrialCluster cluster, ProgressLine progress)
      throws IOException, InterruptedException {
    List<ByteString> keys = plan.keyNames();
    RunCounts counts;
    Fall fall;
    boolean healed;
    try (HistoryRecorder recorder = directory.newRecorder();
        ClientPool clients = new ClientPool(cluster.addresses())) {
      counts = storm(cluster, new ChaosClients(plan, keys, clients), recorder, progress);
      progress.show("every node comes back, and every key is read");
      fall = cluster.fallen();
      healed = fall == null && cluster.heal(OwnCluster.HEALTH_LIMIT);
      fall = fall == null ? cluster.fallen() : fall;
      if (healed) {
        Invoker reader = new SafeInvoker(clients.withSessions(LAST_READ_LIMIT));
        counts = counts.withKeysRead(FinalReads.read(keys, reader, recorder, (key, value) -> {}));
      }
    }
    progress.show("checking the history");
    return result(counts, fall, healed);
  }

  /** Clients and nemesis at the same time, until time is over or something is broken. */
  private RunCounts storm(
      TrialCluster cluster, ChaosClients clients, HistoryRecorder recorder, ProgressLine progress)
      throws IOException, InterruptedException {
    try (TaskGroup tasks = new TaskGroup()) {
      Deadline deadline = new Deadline(plan.seconds());
      long beganNanos = deadline.beganNanos;
      List<PlannedFault> schedule = Schedule.of(plan.seed(), plan.seconds());
      Nemesis nemesis =
          new Nemesis(cluster, meter, recorder, schedule, beganNanos, deadline::isOver);
      clients.all(recorder, meter, beganNanos, deadline::isOver).forEach(tasks::start);
      tasks.start(nemesis);
      for (long look = 0; !deadline.isOver(); look++) {
        if (Deadline.isLineDue(progress, look)) {
          progress.show(describe(recorder, nemesis));
        }
        TimeUnit.MILLISECONDS.sleep(Deadline.LOOK_MILLIS);
        if (tasks.hasFailed() || cluster.fallen() != null) {
          deadline.endNow();
        }
      }
      tasks.join();
      return new RunCounts(
          nemesis.leaderKills(),
          nemesis.pauses(),
          nemesis.otherKills(),
          recorder.acknowledged(),
          recorder.writes(),
          recorder.failed(),
          recorder.unknown(),
          0);
    }
  }

  private String describe(HistoryRecorder recorder, Nemesis nemesis) {
    return String.format(
        Locale.ROOT,
        "%,d operations acknowledged, %s, %s of %d s",
        recorder.acknowledged(),
        Amounts.count(nemesis.leaderKills(), "leader kill"),
        Amounts.count(nemesis.pauses(), "pause"),
        plan.seconds());
  }

  private ChaosResult result(RunCounts counts, @Nullable Fall fall, boolean healed)
      throws IOException {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    HistoryCheck check = HistoryCheck.of(directory.history(), HistoryCheck.LIMIT);
    return new ChaosResult(plan, counts, meter.failovers(), check, fall, healed, load);
  }
}
