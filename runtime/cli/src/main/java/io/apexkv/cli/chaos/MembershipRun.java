package io.apexkv.cli.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.cli.chaos.MembershipResult.ServerShare;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.ProgressLine;
import io.apexkv.cli.trial.TrialCluster;
import io.apexkv.kernel.map.ClusterMap;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A run with {@code --membership}: clients write while {@link ServerChanges} go on. The clients
 * have the default settings, and are given only the address of the server that leaves.
 */
final class MembershipRun {
  static final int GROUPS = 8;

  /** Servers that join during a run. */
  static final int JOINS = 3;

  private final ChaosPlan plan;
  private final RunDirectory directory;
  private final RequestWatch watch = new RequestWatch();

  MembershipRun(ChaosPlan plan, RunDirectory directory) {
    this.plan = plan;
    this.directory = directory;
  }

  MembershipResult run(TrialCluster cluster, ProgressLine progress)
      throws IOException, InterruptedException {
    List<ByteString> keys = plan.keyNames();
    String seed = cluster.addresses().get(ServerChanges.leaver(plan) - 1);
    ServerChanges changes;
    RunCounts counts;
    try (HistoryRecorder recorder = directory.newRecorder();
        ClientPool pool = new ClientPool(List.of(seed))) {
      ChaosClients clients =
          new ChaosClients(plan, keys, pool, watch::around, number -> pool.withDefaults());
      changes = storm(cluster, clients, recorder, progress);
      long acknowledged = recorder.acknowledged();
      int read = changes.finalMap() == null ? 0 : readAll(cluster, recorder);
      counts = RunCounts.of(recorder, acknowledged, read);
    }
    progress.show("checking the history");
    ClusterMap map = changes.finalMap();
    return new MembershipResult(
        plan,
        changes.done(),
        changes.problem(),
        map == null ? List.of() : ServerShare.of(map),
        counts,
        watch.slowestNanos(),
        watch.firstFailure(),
        HistoryCheck.of(directory.history(), HistoryCheck.LIMIT),
        cluster.fallen());
  }

  /** The clients go on until the time is over and all changes have ended. */
  private ServerChanges storm(
      TrialCluster cluster, ChaosClients clients, HistoryRecorder recorder, ProgressLine progress)
      throws InterruptedException {
    try (TaskGroup tasks = new TaskGroup()) {
      Deadline deadline = new Deadline(plan.seconds());
      long beganNanos = deadline.beganNanos;
      ServerChanges changes = new ServerChanges(plan, cluster, recorder, beganNanos);
      BooleanSupplier over =
          () -> changes.hasEnded() && (deadline.isOver() || changes.finalMap() == null);
      clients.all(recorder, new FailoverMeter(), beganNanos, over).forEach(tasks::start);
      tasks.start(changes);
      for (long look = 0; !over.getAsBoolean(); look++) {
        if (Deadline.isLineDue(progress, look)) {
          progress.show(
              String.format(
                  Locale.ROOT,
                  "%,d operations acknowledged, %s, of %d s",
                  recorder.acknowledged(),
                  Amounts.count(changes.done().size(), "change"),
                  plan.seconds()));
        }
        TimeUnit.MILLISECONDS.sleep(Deadline.LOOK_MILLIS);
      }
      tasks.join();
      return changes;
    }
  }

  /** A new client reads every key. */
  private int readAll(TrialCluster cluster, HistoryRecorder recorder)
      throws IOException, InterruptedException {
    try (ClientPool pool = new ClientPool(cluster.presentAddresses())) {
      Invoker reader = watch.around(new SafeInvoker(pool.withDefaults()));
      return FinalReads.read(plan.keyNames(), reader, recorder, (key, value) -> {});
    }
  }
}
