package io.apexkv.sim.marks;

import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.ReadLeaseMode;
import io.apexkv.sim.plan.BatchShape;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import java.util.List;
import java.util.function.Predicate;

/** What a plan must contain, so that it can reach a rare path. */
public final class Needs {

  /** Nothing: every run goes there, or may. */
  public static final Predicate<Plan> NOTHING = plan -> true;

  /** More than one server. */
  public static final Predicate<Plan> PEERS = plan -> plan.cluster().nodes() > 1;

  /** More than one Raft group. */
  public static final Predicate<Plan> SEVERAL_GROUPS =
      PEERS.and(plan -> plan.cluster().groups() > 1);

  /** Clients with sessions. */
  public static final Predicate<Plan> SESSIONS = plan -> plan.workload().sessionClients() > 0;

  /** Clients of transactions. */
  public static final Predicate<Plan> TRANSACTIONS =
      plan -> plan.workload().transactionClients() > 0;

  /** Leaders that answer reads under a lease. */
  public static final Predicate<Plan> READ_LEASES =
      PEERS.and(plan -> plan.cluster().timing().readLeases() == ReadLeaseMode.USED);

  /** Keys that leave memory. */
  public static final Predicate<Plan> TABLES =
      plan -> plan.cluster().spilling().mode() != MemtableFlushPolicy.Mode.NEVER;

  /** Corrupt tables that are repaired by key range. */
  public static final Predicate<Plan> RANGE_REPAIRS = TABLES.and(PEERS).and(any(FaultKind.DAMAGE));

  /** Keyspaces with history. */
  public static final Predicate<Plan> HISTORY = clients(ExtraWorkload.HISTORY);

  /** Founders that start as those of a real new cluster. */
  public static final Predicate<Plan> NEW_CLUSTER =
      clients(ExtraWorkload.NEW_CLUSTER).and(any(FaultKind.UPGRADE).negate());

  /** Somebody who takes all the sessions that there may be. */
  public static final Predicate<Plan> HOARDERS = any(FaultKind.HOARD_SESSIONS);

  /** Sessions that live shortly. */
  public static final Predicate<Plan> SHORT_SESSIONS =
      SESSIONS.and(plan -> plan.cluster().limits().sessionMillis() < 1_500);

  /** A log that can be filled. */
  public static final Predicate<Plan> SMALL_LOG =
      plan -> plan.cluster().limits().logBudgetBytes() < 1L << 30;

  /** Memory that can be filled. */
  public static final Predicate<Plan> FEW_CHUNKS = plan -> plan.cluster().hasFewChunks();

  /** The disks have different fixed sizes. */
  public static final Predicate<Plan> UNEQUAL_DISKS =
      plan ->
          plan.faults().stream()
              .anyMatch(
                  fault ->
                      fault.kind() == FaultKind.DISK_FULL
                          && fault.magnitude() > 0
                          && fault.nodes() != plan.cluster().everyNode());

  /** A log of which only the end is in memory. */
  public static final Predicate<Plan> SMALL_TAIL =
      plan -> plan.cluster().limits().tailBytes() <= 1 << 16;

  /** Groups that are saved in every run. */
  public static final Predicate<Plan> SNAPSHOTS =
      plan -> plan.cluster().limits().keptLogBytes() < 1L << 20;

  /** Few bytes that may be pending. */
  public static final Predicate<Plan> SMALL_PENDING =
      plan -> plan.cluster().limits().pendingBytes() <= 1 << 14;

  /** Few bytes that may be pending of one connection. */
  public static final Predicate<Plan> SMALL_CONNECTIONS =
      plan -> plan.cluster().limits().connectionBytes() <= 1 << 13;

  /** Batches that are cut, by luck after one input. */
  public static final Predicate<Plan> BATCHES_OF_ONE =
      plan -> plan.shapes().batches() != BatchShape.ALL;

  /** Batches that are not cut. */
  public static final Predicate<Plan> LARGE_BATCHES =
      plan -> plan.shapes().batches() != BatchShape.SINGLE && plan.shapes().batchInputs() >= 16;

  private static final List<FaultKind> DEATHS =
      List.of(
          FaultKind.CRASH,
          FaultKind.CRASH_WRITING,
          FaultKind.CRASH_RECOVERING,
          FaultKind.CRASH_ELECTING,
          FaultKind.POWER_LOSS,
          FaultKind.DOWNTIME);

  /** What makes leaders go, or look as if they had gone, besides deaths. */
  private static final List<FaultKind> SILENCE =
      List.of(
          FaultKind.DROP,
          FaultKind.DELAY,
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.DEPOSE,
          FaultKind.SWIZZLE,
          FaultKind.RING,
          FaultKind.SLOW_LINK,
          FaultKind.PAUSE,
          FaultKind.STOP,
          FaultKind.SLOW_DISK);

  /** Processes that die without having been told to stop. */
  public static final Predicate<Plan> DEATH = plan -> strikes(plan, DEATHS);

  /** Leaders that change. */
  public static final Predicate<Plan> CHANGES = PEERS.and(DEATH.or(plan -> strikes(plan, SILENCE)));

  /** Nodes that are away for longer than logs reach back. */
  public static final Predicate<Plan> FETCHES = SNAPSHOTS.and(CHANGES);

  /** Crashes of nodes that acknowledge what is not on their disks. */
  public static final Predicate<Plan> UNSAFE_DEATH = DEATH.and(plan -> plan.cluster().isUnsafe());

  /** Replicas that move. */
  public static final Predicate<Plan> MOVES = any(FaultKind.JOIN);

  /** Servers that leave. */
  public static final Predicate<Plan> LEAVERS = MOVES.and(any(FaultKind.LEAVE));

  private Needs() {}

  /** Clients that do something. */
  public static Predicate<Plan> clients(ExtraWorkload activity) {
    return plan -> plan.workload().has(activity);
  }

  /** Faults of a kind. */
  public static Predicate<Plan> any(FaultKind... kinds) {
    List<FaultKind> wanted = List.of(kinds);
    return plan -> strikes(plan, wanted);
  }

  private static boolean strikes(Plan plan, List<FaultKind> kinds) {
    for (Fault fault : plan.faults()) {
      if (kinds.contains(fault.kind())) {
        return true;
      }
    }
    return false;
  }
}
