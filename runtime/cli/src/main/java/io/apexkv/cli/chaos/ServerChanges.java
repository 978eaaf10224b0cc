package io.apexkv.cli.chaos;

import io.apexkv.cli.command.UserMistake;
import io.apexkv.cli.trial.TrialChanges;
import io.apexkv.cli.trial.TrialCluster;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The changes of a run with {@code --membership}: two servers join, one leaves, one is killed for
 * good and replaced, and all are restarted in turn. Each change has its time in the run, and waits
 * for the one before it. Other threads may read what has happened.
 */
final class ServerChanges implements Callable<Void> {

  /**
   * A change that has ended.
   *
   * @param atNanos when it began, since the start of the run
   */
  record ServerChange(long atNanos, long tookNanos, String what) {}

  private interface ChangeStep {
    /** Answers what has happened. */
    String run() throws IOException, InterruptedException;
  }

  private final ChaosPlan plan;
  private final TrialCluster cluster;
  private final TrialChanges changes;
  private final HistoryRecorder recorder;
  private final long beganNanos;
  private final List<ServerChange> done = new CopyOnWriteArrayList<>();

  private volatile @Nullable ClusterMap finalMap;
  private volatile String problem = "";
  private volatile boolean ended;

  ServerChanges(ChaosPlan plan, TrialCluster cluster, HistoryRecorder recorder, long beganNanos) {
    this.plan = plan;
    this.cluster = cluster;
    this.changes = new TrialChanges(cluster);
    this.recorder = recorder;
    this.beganNanos = beganNanos;
  }

  /** The founder that leaves. The next one is killed. */
  static int leaver(ChaosPlan plan) {
    return 1 + Math.floorMod(plan.seed(), plan.nodes());
  }

  @Override
  public Void call() throws IOException, InterruptedException {
    try {
      changeAll();
    } catch (UserMistake failed) {
      problem = failed.paragraph();
    } finally {
      ended = true;
    }
    return null;
  }

  private void changeAll() throws IOException, InterruptedException {
    at(5, "join", () -> "server " + changes.join() + " joins");
    at(15, "join", () -> "server " + changes.join() + " joins");
    at(30, "leave", () -> leave(leaver(plan)));
    at(45, "replace", () -> replace(1 + leaver(plan) % plan.nodes()));
    List<Integer> servers = changes.servers();
    for (int i = 0; i < servers.size(); i++) {
      int server = servers.get(i);
      at(60 + 35 * i / servers.size(), "restart", () -> restart(server));
    }
    finalMap = changes.awaitRest();
  }

  private String leave(int server) throws IOException, InterruptedException {
    changes.leave(server);
    return "server " + server + " leaves";
  }

  private String replace(int server) throws IOException, InterruptedException {
    cluster.kill(server);
    return "server "
        + server
        + " is killed; "
        + changes.replace(server)
        + " replaces it at its address";
  }

  private String restart(int server) throws IOException, InterruptedException {
    changes.restart(server);
    return "server " + server + " restarts";
  }

  /** Does a step when a share of the run's time has passed. */
  private void at(int percent, String kind, ChangeStep step)
      throws IOException, InterruptedException {
    TimeUnit.NANOSECONDS.sleep(TimeUnit.SECONDS.toNanos(plan.seconds()) * percent / 100 - nanos());
    long atNanos = nanos();
    recorder.nemesis(kind, "begins");
    String what = step.run();
    recorder.nemesis(kind, what);
    done.add(new ServerChange(atNanos, nanos() - atNanos, what));
  }

  private long nanos() {
    return System.nanoTime() - beganNanos;
  }

  List<ServerChange> done() {
    return List.copyOf(done);
  }

  /** Whether all changes are done, or one has failed. */
  boolean hasEnded() {
    return ended;
  }

  /** Why a change failed; empty if none did. */
  String problem() {
    return problem;
  }

  /** The map when nothing moved any more; null before, and if a change failed. */
  @Nullable
  ClusterMap finalMap() {
    return finalMap;
  }
}
