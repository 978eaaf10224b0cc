package io.apexkv.cli.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.trial.TrialCluster;
import io.apexkv.cli.trial.TrialSnapshot;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The demo: clients write, the leader dies, and everything that was acknowledged is still there.
 */
final class DemoRun {

  /** Two leaders die, one stands still, and at last the power fails. */
  private static final List<PlannedFault> SCHEDULE =
      List.of(
          new PlannedFault(ChaosFault.KILL_LEADER, 4_000, 1_000),
          new PlannedFault(ChaosFault.KILL_LEADER, 10_000, 1_000),
          new PlannedFault(ChaosFault.PAUSE_LEADER, 16_000, 2_000),
          new PlannedFault(ChaosFault.KILL_ALL, 22_000, 300));

  static final int SECONDS = 30;

  /** On a busy machine the faults come later, and the demo waits for them up to this time. */
  static final int MOST_SECONDS = 150;

  private static final int NODES = 3;
  private static final int CLIENTS = 16;
  private static final int CLIENTS_A_CONNECTION = 4;
  private static final int WRITES_A_SECOND = 1_500;

  /** What a demo may take of the disk. */
  static final long DISK_BYTES = ChaosPlan.diskBytes(NODES);

  /** How long the demo goes on at least after the last fault. */
  private static final Duration AFTERMATH = Duration.ofSeconds(1);

  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Duration CHECK_LIMIT = Duration.ofMinutes(1);
  private static final long FRAME_MILLIS = 80;

  private final RunDirectory directory;
  private final Show show;
  private final FailoverMeter meter = new FailoverMeter();

  /** Where the demo is seen. */
  interface Show {
    /** Something may have changed. */
    void frame(Picture.Scene scene);
  }

  /**
   * The result.
   *
   * @param acknowledged writes
   * @param readBack those that could be read afterwards
   * @param lost those that were read, and were not there
   * @param leftOut the steps for which there was no time, in words
   */
  record Result(
      int acknowledged,
      int readBack,
      int lost,
      List<String> leftOut,
      List<FailoverMeter.Failover> failovers,
      HistoryCheck check,
      TrialCluster.@Nullable Fall fall) {

    boolean passed() {
      return lost == 0
          && readBack == acknowledged
          && fall == null
          && check.verdict() == Verdict.LINEARIZABLE;
    }
  }

  DemoRun(RunDirectory directory, Show show) {
    this.directory = directory;
    this.show = show;
  }

  /**
   * Runs it on a new cluster, which is gone afterwards if all went well.
   *
   * @param onInterrupt what to do to the terminal if the user ends it
   */
  Result run(Runnable onInterrupt) throws IOException, InterruptedException {
    return new OwnCluster(directory, NODES, 1)
        .run(onInterrupt, cluster -> run(cluster), Result::passed);
  }

  /** What all parts of a run need. */
  private record Stage(
      TrialCluster cluster,
      ClientPool clients,
      HistoryRecorder recorder,
      FaultLog story,
      Deadline deadline) {

    Invoker connection() {
      return new SafeInvoker(clients.withSessions(PATIENCE));
    }
  }

  private Result run(TrialCluster cluster) throws IOException, InterruptedException {
    AtomicInteger read = new AtomicInteger();
    AtomicInteger lost = new AtomicInteger();
    List<ByteString> acknowledged;
    try (HistoryRecorder recorder = directory.newRecorder();
        ClientPool clients = new ClientPool(cluster.addresses())) {
      Deadline deadline = new Deadline(MOST_SECONDS);
      Stage stage =
          new Stage(cluster, clients, recorder, new FaultLog(deadline.beganNanos), deadline);
      acknowledged = write(stage);
      cluster.heal(OwnCluster.HEALTH_LIMIT);
      readBack(stage, acknowledged, read, lost);
    }
    TrialCluster.Fall fall = cluster.fallen();
    HistoryCheck check = HistoryCheck.of(directory.history(), CHECK_LIMIT);
    List<String> leftOut =
        SCHEDULE.stream().skip(meter.faults().size()).map(one -> one.kind().words()).toList();
    return new Result(
        acknowledged.size(), read.get(), lost.get(), leftOut, meter.failovers(), check, fall);
  }

  /** Clients and nemesis at the same time; answers the keys whose writes were acknowledged. */
  private List<ByteString> write(Stage stage) throws IOException, InterruptedException {
    Deadline deadline = stage.deadline();
    List<NewKeysScript> scripts = new ArrayList<>();
    try (TaskGroup tasks = new TaskGroup()) {
      Invoker connection = stage.connection();
      for (int client = 0; client < CLIENTS; client++) {
        if (client > 0 && client % CLIENTS_A_CONNECTION == 0) {
          connection = stage.connection();
        }
        NewKeysScript script = new NewKeysScript("w" + client);
        scripts.add(script);
        tasks.start(
            new ChaosClient(
                connection,
                script,
                pace(client, deadline.beganNanos),
                stage.recorder(),
                meter,
                deadline::isOver));
      }
      Nemesis nemesis =
          new Nemesis(
              stage.cluster(),
              meter,
              stage.recorder(),
              SCHEDULE,
              deadline.beganNanos,
              deadline::isOver);
      nemesis.beThorough();
      tasks.start(nemesis);
      long troubledNanos = deadline.beganNanos;
      while (!deadline.isOver()) {
        troubledNanos = nemesis.isDone() ? troubledNanos : System.nanoTime();
        boolean isWhole =
            nemesis.isDone()
                && meter.lastWriteNanos() - troubledNanos > AFTERMATH.toNanos()
                && deadline.elapsedNanos() >= TimeUnit.SECONDS.toNanos(SECONDS);
        if (isWhole || tasks.hasFailed() || stage.cluster().fallen() != null) {
          deadline.endNow();
        }
        String footer =
            String.format(Locale.ROOT, "%,d writes acknowledged", stage.recorder().writes());
        frame(stage, deadline.elapsedNanos(), footer);
      }
      tasks.join();
    }
    List<ByteString> acknowledged = new ArrayList<>();
    scripts.forEach(script -> acknowledged.addAll(script.acknowledged()));
    return acknowledged;
  }

  private static OperationPace pace(int client, long beganNanos) {
    long intervalNanos = TimeUnit.SECONDS.toNanos(1) * CLIENTS / WRITES_A_SECOND;
    return new OperationPace(intervalNanos, false, beganNanos + intervalNanos * client / CLIENTS);
  }

  private void readBack(
      Stage stage, List<ByteString> acknowledged, AtomicInteger read, AtomicInteger lost)
      throws InterruptedException {
    long wroteNanos = stage.deadline().elapsedNanos();
    try (TaskGroup tasks = new TaskGroup()) {
      tasks.start(
          () ->
              FinalReads.read(
                  acknowledged,
                  stage.connection(),
                  stage.recorder(),
                  (key, value) -> {
                    read.incrementAndGet();
                    if (!value.equals(Optional.of(NewKeysScript.valueOf(key)))) {
                      lost.incrementAndGet();
                    }
                  }));
      while (!tasks.isDone()) {
        frame(stage, wroteNanos, readFooter(read.get(), acknowledged.size(), lost.get()));
      }
      tasks.join();
    }
    frame(stage, wroteNanos, readFooter(read.get(), acknowledged.size(), lost.get()));
  }

  private void frame(Stage stage, long elapsedNanos, String footer) throws InterruptedException {
    TrialSnapshot now = stage.cluster().look();
    stage.story().look(now, meter);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(elapsedNanos);
    String headline =
        String.format(
            Locale.ROOT,
            "ApexKV: %s on this machine, %s writing; %s",
            Amounts.count(NODES, "node"),
            Amounts.count(CLIENTS, "client"),
            seconds + (seconds <= SECONDS ? " of " + SECONDS + " s" : " s; the nodes are slow"));
    show.frame(
        new Picture.Scene(
            stage.deadline().beganNanos,
            elapsedNanos,
            WRITES_A_SECOND,
            meter,
            now,
            stage.story().lines(),
            headline,
            footer));
    TimeUnit.MILLISECONDS.sleep(FRAME_MILLIS);
  }

  private static String readFooter(int read, int acknowledged, int lost) {
    return String.format(
        Locale.ROOT,
        "%,d writes acknowledged; %,d of them read back; %,d lost",
        acknowledged,
        read,
        lost);
  }
}
