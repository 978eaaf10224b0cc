package io.apexkv.tools.chaos;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.tools.trial.TrialCluster;
import io.apexkv.tools.trial.TrialSnapshot;
import io.apexkv.tools.trial.TrialSnapshot.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Carries out the faults of a schedule, one after another: each brings its victims back before the
 * next one comes.
 *
 * <p>A fault waits until writes are acknowledged again after the one before, so that each failover
 * is measured alone. Then it waits for all nodes to be back. Other threads may read the counts.
 */
final class FaultInjector {

  private static final long POLL_MILLIS = 15;

  private static final int MAX_SLOWDOWN = 3;

  private final TrialCluster cluster;
  private final ChaosRun run;

  private final AtomicInteger leaderKills = new AtomicInteger();
  private final AtomicInteger otherKills = new AtomicInteger();
  private final AtomicInteger pauses = new AtomicInteger();

  /** Whether it leaves out no fault for being late. */
  private boolean isThorough;

  /** When a leader was seen for the first time after the last fault; 0 until then. */
  private long ledSinceNanos;

  FaultInjector(ChaosRun run, TrialCluster cluster) {
    this.run = run;
    this.cluster = cluster;
  }

  /** Makes it carry out every fault, however late. Call this before it starts. */
  void beThorough() {
    isThorough = true;
  }

  int leaderKills() {
    return leaderKills.get();
  }

  int otherKills() {
    return otherKills.get();
  }

  int pauses() {
    return pauses.get();
  }

  /** Whether fewer faults were injected than the floors demand. */
  private boolean lacksFaults() {
    ChaosMinimum floors = ChaosMinimum.of(run.plan.seconds(), run.plan.keys());
    return leaderKills() < floors.leaderKills() || pauses() < floors.pauses();
  }

  /** Ends after the last fault, when it is over, or when a node has fallen by itself. */
  void inject(List<PlannedFault> schedule) throws IOException, InterruptedException {
    for (PlannedFault fault : schedule) {
      TrialSnapshot ready = awaitReady(fault);
      if (ready == null) {
        return;
      }
      boolean late = !isThorough && millis() > fault.atMillis() + Schedule.SLOT_MILLIS;
      if (!late || fault.kind().isNeeded()) {
        carryOut(fault, ready);
      }
    }
  }

  /** Null if it is over before the cluster is ready for the fault. */
  private @Nullable TrialSnapshot awaitReady(PlannedFault fault)
      throws IOException, InterruptedException {
    while (!isOver()) {
      TrialSnapshot now = cluster.look();
      if (isServing(now) && millis() >= fault.atMillis() && now.whole()) {
        return now;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return null;
  }

  /** Null if it is over before writes are acknowledged again. */
  private @Nullable TrialSnapshot awaitServing() throws IOException, InterruptedException {
    while (!isOver()) {
      TrialSnapshot now = cluster.look();
      if (isServing(now)) {
        return now;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return null;
  }

  /** Whether there is a leader, and a write was acknowledged since one was seen. */
  private boolean isServing(TrialSnapshot now) {
    if (now.leader() != 0 && ledSinceNanos == 0) {
      ledSinceNanos = System.nanoTime();
    }
    return now.leader() != 0 && ledSinceNanos != 0 && run.meter.lastWriteNanos() > ledSinceNanos;
  }

  private void carryOut(PlannedFault fault, TrialSnapshot now)
      throws IOException, InterruptedException {
    List<Integer> dead = new ArrayList<>();
    switch (fault.kind()) {
      case KILL_LEADER -> dead.add(kill(fault, now, now.leader()));
      case KILL_TWO_LEADERS -> {
        dead.add(kill(fault, now, now.leader()));
        TrialSnapshot next = awaitServing();
        if (next != null) {
          dead.add(kill(fault, next, next.leader()));
        }
      }
      case KILL_FOLLOWER, ABSENCE -> {
        int follower = followerOf(now);
        if (follower != 0) {
          dead.add(kill(fault, now, follower));
        }
      }
      case KILL_ALL -> {
        record(fault, now, 0);
        for (int node = 1; node <= cluster.nodes(); node++) {
          cluster.kill(node);
          dead.add(node);
        }
        leaderKills.incrementAndGet();
        otherKills.addAndGet(cluster.nodes() - 1);
      }
      case PAUSE_LEADER -> pause(fault, now, now.leader());
      case PAUSE_FOLLOWER -> pause(fault, now, followerOf(now));
    }
    hold(dead.isEmpty() ? 0 : fault.holdMillis());
    for (int node : dead) {
      cluster.start(node);
      run.recorder.nemesis("start", "node " + node);
    }
  }

  private int kill(PlannedFault fault, TrialSnapshot now, int node) {
    record(fault, now, node);
    cluster.kill(node);
    if (node == now.leader()) {
      leaderKills.incrementAndGet();
    } else {
      otherKills.incrementAndGet();
    }
    return node;
  }

  private void pause(PlannedFault fault, TrialSnapshot now, int node)
      throws IOException, InterruptedException {
    if (node == 0) {
      return;
    }
    record(fault, now, node);
    cluster.pause(node);
    long pausedNanos = System.nanoTime();
    hold(fault.holdMillis());
    long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - pausedNanos);
    cluster.resume(node);
    run.recorder.nemesis("resume", "node " + node);
    if (tookMillis >= ChaosMinimum.LEAST_PAUSE_MILLIS) {
      pauses.incrementAndGet();
    }
  }

  private void record(PlannedFault fault, TrialSnapshot now, int node) {
    long serving = now.nodes().stream().filter(FaultInjector::takesPart).count();
    long left = node == 0 ? 0 : serving - 1;
    String victim = node == 0 ? "all nodes" : "node " + node;
    run.recorder.nemesis(
        fault.kind().name().toLowerCase(Locale.ROOT), victim + ", term " + now.term());
    run.meter.injected(
        new InjectedFault(
            fault.kind(), System.nanoTime(), node, now.term(), 2 * left > cluster.nodes()));
    ledSinceNanos = 0;
  }

  private static boolean takesPart(State state) {
    return state == State.LEADER || state == State.FOLLOWER;
  }

  private static int followerOf(TrialSnapshot now) {
    return now.nodes().indexOf(State.FOLLOWER) + 1;
  }

  private void hold(long millis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(millis);
  }

  /** Where nodes restart slowly, the faults take longer than planned. */
  boolean isTimeUp() {
    boolean hasOvertime =
        !isThorough && run.elapsedSeconds() < (long) MAX_SLOWDOWN * run.plan.seconds();
    return run.isStopped() || (run.isTimeUp() && !(hasOvertime && lacksFaults()));
  }

  /** Whether the time is up, or a node has exited by itself. */
  boolean isOver() throws IOException {
    return isTimeUp() || cluster.fallen() != null;
  }

  private long millis() {
    return TimeUnit.NANOSECONDS.toMillis(run.elapsedNanos());
  }
}
