package io.apexkv.sim.feature.watches;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.Workload;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/** Tests watches on keys that other clients change. */
public final class WatchFeature implements Feature {

  static final int CLIENTS = 3;

  /**
   * Time to receive the last changes. It covers a slow reader's last pause and a client timeout.
   */
  private static final long CATCH_UP_NANOS = 10_000_000_000L;

  private static final long STEP_NANOS = 50_000_000;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.clients(ExtraWorkload.WATCHES), WatchFeature::new, "watches")
          .drawing(WatchFeature::draw);

  static final Mark WATCH_RESUMED_IN_ENTRY =
      KIND.mark("watch resumed in entry", "a watch went on between two changes of one entry");
  static final Mark WATCH_REFUSED =
      KIND.mark(
          "watch refused", "a node lacked the history for a watch, so the client asked the others");
  static final Mark WATCH_FELL_BEHIND =
      KIND.mark("watch fell behind", "a node overwrote changes that a slow watch had not got yet");
  static final Mark WATCH_HISTORY_GONE =
      KIND.mark(
          "watch history gone", "no node had the history for a watch, and its reader was told so");
  static final Mark WATCH_LEFT_LAGGING_NODE =
      KIND.mark(
          "watch left lagging node",
          "a client moved its watch away from a node that lagged or was cut off",
          Needs.CHANGES);

  static final Mark WATCH_RELAYED =
      KIND.mark(
          "watch relayed",
          "a node without a replica passed the leader's changes on to a watch",
          Needs.MOVES.and(Needs.clients(ExtraWorkload.ONE_PORT)));

  private final World world;
  private final WatchedChanges oracle;
  private final List<WatchClient> clients = new ArrayList<>();

  private WatchFeature(RunContext context) {
    world = context.world();
    oracle = new WatchedChanges(context.plan().cluster().groups());
    boolean isCheckEnabled = context.isOn(oracle.name());
    if (!isCheckEnabled) {
      oracle.stopJudging();
    }
    context.oracles().onLoss(oracle::stopJudging);
    world.observe(new WatchObserver(world, oracle, isCheckEnabled));
    SessionsInUse sessions = context.oracles().sessions();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(context.add(new WatchClient(world, oracle, sessions, i, context.endpoint(i))));
    }
  }

  /** A server lacks a replica only after the cluster has grown. */
  private static Plan draw(Plan plan) {
    Workload load = plan.workload();
    boolean isUsed = load.has(ExtraWorkload.WATCHES) || load.has(ExtraWorkload.LOCKS);
    if (!isUsed || !Planner.section(plan, 830).chance(Needs.MOVES.test(plan) ? 6 : 1, 8)) {
      return plan;
    }
    List<ExtraWorkload> activities = new ArrayList<>(load.activities());
    activities.add(ExtraWorkload.ONE_PORT);
    return plan.with(plan.cluster(), load.withActivities(activities));
  }

  /**
   * Waits until each client's watch has caught up, and closes the clients. Time in which they
   * receive events does not count: a small window can be megabytes behind (seed 323).
   */
  @Override
  public void settle() {
    long[] versions = oracle.lastVersions();
    long timeoutNanos = world.nowNanos() + CATCH_UP_NANOS;
    long bound = timeoutNanos;
    String lack = lack(versions);
    while (lack != null && world.nowNanos() < bound) {
      world.exempts(Exemption.SLOW_PROGRESS, world.nowNanos() >= timeoutNanos);
      long before = eventsOfLaggingClients(versions);
      world.runUntil(world.nowNanos() + STEP_NANOS);
      bound += eventsOfLaggingClients(versions) > before ? STEP_NANOS : 0;
      lack = lack(versions);
    }
    if (lack != null) {
      oracle.owed(lack + ", although the cluster is healed");
    }
    clients.forEach(WatchClient::close);
  }

  private long eventsOfLaggingClients(long[] versions) {
    return clients.stream()
        .filter(client -> client.lack(versions) != null)
        .mapToLong(WatchClient::events)
        .sum();
  }

  private @Nullable String lack(long[] versions) {
    for (WatchClient client : clients) {
      String lack = client.lack(versions);
      if (lack != null) {
        return lack;
      }
    }
    return null;
  }
}
