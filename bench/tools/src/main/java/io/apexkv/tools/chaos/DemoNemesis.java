package io.apexkv.tools.chaos;

import io.apexkv.tools.trial.TrialCluster;
import io.apexkv.tools.trial.TrialSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The nemesis of {@code demo}: four fixed faults, drawn live while clients write new keys. */
final class DemoNemesis implements Nemesis {

  /** Two leaders crash, one hangs, and finally the power fails. */
  static final List<PlannedFault> SCHEDULE =
      List.of(
          new PlannedFault(ChaosFault.KILL_LEADER, 4_000, 1_000),
          new PlannedFault(ChaosFault.KILL_LEADER, 10_000, 1_000),
          new PlannedFault(ChaosFault.PAUSE_LEADER, 16_000, 2_000),
          new PlannedFault(ChaosFault.KILL_ALL, 22_000, 300));

  private static final int SECONDS = 30;

  /** On a busy machine the faults come later, and the demo waits for them up to this time. */
  private static final int MAX_SECONDS = 150;

  private static final int NODES = 3;
  private static final int CLIENTS = 16;
  private static final int CLIENTS_PER_CONNECTION = 4;
  private static final int WRITES_PER_SECOND = 1_500;

  /** The demo needs no shared keys and no seed. */
  static final ChaosPlan PLAN =
      new ChaosPlan(MAX_SECONDS, NODES, 0, CLIENTS, WRITES_PER_SECOND, 0, null);

  private final ChaosRun run;
  private final TrialCluster cluster;
  private final Consumer<Picture.Scene> display;
  private final ClientPool pool;
  private final WriteOnceKeys keys;
  private final FaultLog log = new FaultLog(System.nanoTime());

  DemoNemesis(ChaosRun run, TrialCluster cluster, Consumer<Picture.Scene> display) {
    this.run = run;
    this.cluster = cluster;
    this.display = display;
    pool = run.connect(cluster.addresses());
    keys = new WriteOnceKeys(run);
  }

  @Override
  public List<ChaosClient> clients() {
    List<ChaosClient> clients = new ArrayList<>();
    long intervalNanos = TimeUnit.SECONDS.toNanos(1) * CLIENTS / WRITES_PER_SECOND;
    while (clients.size() < CLIENTS) {
      Invoker connection = connect();
      for (int i = 0; i < CLIENTS_PER_CONNECTION; i++) {
        long firstNanos = run.beganNanos() + intervalNanos * clients.size() / CLIENTS;
        OperationPace pace = new OperationPace(intervalNanos, false, firstNanos);
        clients.add(keys.writer("w" + clients.size(), connection, pace));
      }
    }
    return clients;
  }

  private Invoker connect() {
    return new SafeInvoker(pool.withSessions(ChaosRun.LONG_TIMEOUT));
  }

  /** Continues until a write is acknowledged at least a second after the last fault. */
  @Override
  public void inject() throws IOException, InterruptedException {
    FaultInjector faults = new FaultInjector(run, cluster);
    faults.beThorough();
    faults.inject(SCHEDULE);
    long settledNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
    while (!faults.isOver()
        && (run.meter.lastWriteNanos() < settledNanos || run.elapsedSeconds() < SECONDS)) {
      ChaosRun.tick();
    }
  }

  @Override
  public void showProgress() {
    draw(run.elapsedNanos(), "");
  }

  @Override
  public int recoverAndRead() throws IOException, InterruptedException {
    cluster.heal(ManagedCluster.HEALTH_TIMEOUT);
    long elapsedNanos = run.elapsedNanos();
    AtomicInteger read = new AtomicInteger();
    try (TaskGroup tasks = new TaskGroup()) {
      tasks.start(() -> read.addAndGet(keys.readBack(connect())));
      while (!tasks.isDone()) {
        draw(elapsedNanos, "; " + keys.progress());
        ChaosRun.tick();
      }
      tasks.join();
    }
    draw(elapsedNanos, "; " + keys.progress());
    return read.get();
  }

  private void draw(long elapsedNanos, String detail) {
    TrialSnapshot now = cluster.look();
    log.look(now, run.meter);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(elapsedNanos);
    String time =
        seconds + (seconds <= SECONDS ? " of " + SECONDS + " s" : " s; the nodes are slow");
    String headline =
        "ApexKV: " + NODES + " nodes on this machine, " + CLIENTS + " clients writing; " + time;
    String footer = ChaosReport.number(run.recorder.writes()) + " writes acknowledged" + detail;
    display.accept(
        new Picture.Scene(
            run.beganNanos(),
            elapsedNanos,
            WRITES_PER_SECOND,
            run.meter,
            now,
            log.lines(),
            headline,
            footer));
  }

  @Override
  public void report(ChaosReport report) {
    keys.report(report, 0);
  }
}
