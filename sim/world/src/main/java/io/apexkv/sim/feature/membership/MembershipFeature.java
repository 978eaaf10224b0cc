package io.apexkv.sim.feature.membership;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.oracle.Oracles;
import io.apexkv.sim.oracle.SettledPlacement;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.Violation;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tests membership changes and gossip failure detection. Every cluster has a map, so every run has
 * this feature. The checks of maps and Raft configurations are part of {@link Oracles}.
 */
public final class MembershipFeature implements Feature {

  /** Time for the last changes of a cluster and for their moves, after the clients have stopped. */
  private static final long PLACEMENT_NANOS = 20_000_000_000L;

  private static final long STEP_NANOS = 50_000_000;

  /** Plans with gossip. */
  private static final Predicate<Plan> GOSSIP =
      Needs.PEERS.and(plan -> plan.cluster().timing().gossip().isOn());

  public static final FeatureKind KIND =
      new FeatureKind(
          Needs.NOTHING,
          MembershipFeature::new,
          "configurations",
          "death-seen",
          "equal-maps",
          "false-death",
          "hosting",
          "placement");

  static final Mark JOINT_UNDER_NEW_LEADER =
      KIND.mark(
          "joint under new leader",
          "a leader was elected with a joint configuration, and must finish the change (Raft,"
              + " section 6)",
          Needs.MOVES);
  static final Mark CONFIGURATION_TRUNCATED =
      KIND.mark(
          "configuration truncated",
          "a configuration was cut from a log: the one before it counts again",
          Needs.MOVES.and(Needs.CHANGES),
          60);
  static final Mark LEADER_MAKES_WAY =
      KIND.mark(
          "leader makes way",
          "a leader that will lose its vote hands over while the configuration is joint",
          Needs.LEAVERS);
  static final Mark LEARNER_VOTES =
      KIND.mark(
          "learner votes",
          "a replica voted although its own log says that it only learns: the candidate knows"
              + " better",
          Needs.MOVES.and(Needs.CHANGES),
          100);
  static final Mark CONFIGURATION_FETCHED =
      KIND.mark(
          "configuration fetched",
          "a new replica got its configuration with a snapshot",
          Needs.MOVES.and(Needs.SNAPSHOTS));
  static final Mark GROUP_COMES_BACK =
      KIND.mark(
          "group comes back",
          "a server got a new replica of a group whose replica it had dropped",
          Needs.LEAVERS);
  static final Mark CRASH_IN_DROP =
      KIND.mark(
          "crash in drop",
          "a process died after it dropped a replica and before it had deleted the snapshots",
          Needs.MOVES.and(Needs.SNAPSHOTS).and(Needs.DEATH),
          200);
  static final Mark BACK_AMONG_STRANGERS =
      KIND.mark(
          "back among strangers",
          "a server started when all others that it was formatted with were gone",
          Needs.LEAVERS.and(Needs.DEATH),
          60);

  // Kernels report these marks as the Trace events of the same names.
  static {
    KIND.mark("server suspect", "a server has not answered a probe of gossip", GOSSIP);
    KIND.mark("server dead", "gossip takes a server for dead", GOSSIP);
    KIND.mark(
        "server alive",
        "a server that was suspect or dead is alive after all",
        GOSSIP.and(Needs.CHANGES));
    KIND.mark(
        "suspicion refuted",
        "a server has heard that it is suspect, and takes a higher incarnation",
        GOSSIP.and(Needs.CHANGES));
    KIND.mark(
        "datagrams unanswered",
        "a server's frames arrive, but its answers to probes do not",
        GOSSIP.and(Needs.any(FaultKind.ONE_WAY_PARTITION)),
        60);
    KIND.mark("configuration", "a leader appended a configuration", Needs.MOVES);
    KIND.mark("replica created", "a server made a new replica, with an empty log", Needs.MOVES);
    KIND.mark(
        "replica dropped",
        "a server dropped a replica that no configuration needs any more",
        Needs.MOVES);
    KIND.mark("map changed", "a node got a newer map of the cluster", Needs.MOVES);
    KIND.mark("server gone", "a node learned that a server has left for good", Needs.LEAVERS);
  }

  private final RunContext context;

  private MembershipFeature(RunContext context) {
    this.context = context;
    context.world().observe(new MembershipMarkDetector(context.world()));
    if (context.plan().changesCluster()) {
      context.track(context.world()::isChanging);
    }
  }

  /**
   * Waits until the cluster map has settled and the replicas match it. Time in which learners catch
   * up does not count: a leader that commits alone can be far ahead of them (seed 3565).
   */
  @Override
  public void steady() {
    if (!context.isMemoryFull()) {
      awaitPlacement();
    }
  }

  /** A new replica may fit into a full memory only now that the keys are deleted. */
  @Override
  public void settle() {
    if (context.isMemoryFull()) {
      awaitPlacement();
    }
  }

  private void awaitPlacement() {
    if (context.plan().changesCluster()) {
      context.await(PLACEMENT_NANOS, STEP_NANOS, this::misplacement, this::lag);
      context
          .world()
          .exempts(
              Exemption.TOO_FEW_SERVERS,
              !context.world().newestMap().servers().stream().allMatch(ServerRow::isMember));
    }
  }

  private @Nullable Violation misplacement() {
    return new SettledPlacement().objection(context.world(), context.oracles().lives());
  }

  /** The committed entries that the replicas of all partitions lack. */
  private long lag() {
    long lag = 0;
    for (int group = 1; group <= context.plan().cluster().groups(); group++) {
      List<ReplicaView> replicas = context.core(group);
      long commit = replicas.stream().mapToLong(ReplicaView::commitIndex).max().orElse(0);
      for (ReplicaView replica : replicas) {
        lag += replica.replica() == 0 ? 0 : Math.max(0, commit - replica.lastIndex());
      }
    }
    return lag;
  }

  @Override
  public void verify() {
    if (!context.isStopped()) {
      new RightOpinions(context).judge();
    }
  }
}
