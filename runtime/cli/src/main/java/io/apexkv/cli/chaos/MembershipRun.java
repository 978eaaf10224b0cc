package io.apexkv.cli.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.cli.chaos.MembershipResult.ServerShare;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.ProgressLine;
import io.apexkv.cli.text.Screen;
import io.apexkv.cli.trial.TrialCluster;
import io.apexkv.kernel.map.ClusterMap;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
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

  private static final Duration HEALTH_LIMIT = Duration.ofMinutes(1);
  private static final Duration CHECK_LIMIT = Duration.ofMinutes(2);
  private static final long LOOK_MILLIS = 200;
  private static final long LOOKS_A_LINE = 50; // where a line can't move

  private final ChaosPlan plan;
  private final RunDirectory directory;
  private final Screen screen;
  private final RequestWatch watch = new RequestWatch();

  MembershipRun(ChaosPlan plan, RunDirectory directory, Screen screen) {
    this.plan = plan;
    this.directory = directory;
    this.screen = screen;
  }

  /**
   * Runs it.
   *
   * @param keepCluster whether nodes' data and logs stay though all went well
   */
  MembershipResult run(boolean keepCluster) throws IOException, InterruptedException {
    TrialCluster cluster =
        TrialCluster.make(directory.cluster(), plan.nodes(), GROUPS, ChaosPlan.NODE_OPTIONS);
    MembershipResult result;
    try (ProgressLine progress = new ProgressLine(screen);
        OnInterrupt interrupt = new OnInterrupt(cluster, directory.history(), progress::close);
        cluster) {
      progress.show("starting " + Amounts.count(plan.nodes(), "node"));
      if (!cluster.heal(HEALTH_LIMIT)) {
        throw cluster.failedStart();
      }
      result = run(cluster, progress);
    }
    if (result.problems().isEmpty() && !keepCluster) {
      cluster.wipe();
    }
    return result;
  }

  private MembershipResult run(TrialCluster cluster, ProgressLine progress)
      throws IOException, InterruptedException {
    List<ByteString> keys = plan.keyNames();
    String seed = cluster.addresses().get(ServerChanges.leaver(plan) - 1);
    ServerChanges changes;
    RunCounts counts;
    try (HistoryRecorder recorder =
            new HistoryRecorder(Files.newBufferedWriter(directory.history()));
        ClientPool pool = new ClientPool(List.of(seed))) {
      ChaosClients clients =
          new ChaosClients(plan, keys, pool, watch::around, number -> pool.withDefaults());
      changes = storm(cluster, clients, recorder, progress);
      long acknowledged = recorder.acknowledged();
      int read = changes.finalMap() == null ? 0 : readAll(cluster, recorder);
      counts =
          new RunCounts(
              0,
              0,
              0,
              acknowledged,
              recorder.writes(),
              recorder.failed(),
              recorder.unknown(),
              read);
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
        HistoryCheck.of(directory.history(), CHECK_LIMIT),
        cluster.fallen());
  }

  /** The clients go on until the time is over and all changes have ended. */
  private ServerChanges storm(
      TrialCluster cluster, ChaosClients clients, HistoryRecorder recorder, ProgressLine progress)
      throws InterruptedException {
    try (TaskGroup tasks = new TaskGroup()) {
      long beganNanos = System.nanoTime();
      Deadline deadline = new Deadline(beganNanos + TimeUnit.SECONDS.toNanos(plan.seconds()));
      ServerChanges changes = new ServerChanges(plan, cluster, recorder, beganNanos);
      BooleanSupplier over =
          () -> changes.hasEnded() && (deadline.isOver() || changes.finalMap() == null);
      clients.all(recorder, new FailoverMeter(), beganNanos, over).forEach(tasks::start);
      tasks.start(changes);
      for (long look = 0; !over.getAsBoolean(); look++) {
        if (progress.moves() || look % LOOKS_A_LINE == 0) {
          progress.show(
              String.format(
                  Locale.ROOT,
                  "%,d operations acknowledged, %s, of %d s",
                  recorder.acknowledged(),
                  Amounts.count(changes.done().size(), "change"),
                  plan.seconds()));
        }
        TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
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
