package io.apexkv.sim.feature.raft;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.oracle.CorruptBytes;
import io.apexkv.sim.oracle.Oracles;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks Raft's liveness: the healed nodes (the core) elect leaders, and converge. The other checks
 * declared here observe every run, in {@link Oracles}.
 */
public final class RaftFeature implements Feature {

  private static final long MILLI = 1_000_000L;

  /** Time for the healed core to elect, in election timeouts, besides a constant for recovery. */
  private static final int ELECTION_TIMEOUTS = 15;

  private static final long RECOVERY_NANOS = 1_500 * MILLI;
  private static final long FIRST_WRITE_NANOS = 4_000 * MILLI;
  private static final long APPLY_NANOS = 6_000 * MILLI;

  /** The liveness deadlines allow for replaying this many entries. */
  private static final long LONG_REPLAY_ENTRIES = 1_000;

  private static final long REPLAY_STEP_NANOS = 500 * MILLI;

  public static final FeatureKind KIND =
      new FeatureKind(
          Needs.NOTHING,
          RaftFeature::new,
          "canonical-history",
          "convergence",
          CorruptBytes.NAME,
          "durability",
          "leader-completeness",
          "log-matching",
          "never-back",
          "one-leader-a-term",
          "snapshot-image",
          "sole-lease",
          "state-digest");

  private final RunContext context;

  private RaftFeature(RunContext context) {
    this.context = context;
    context.oracles().onLoss(() -> context.world().mark(RarePath.COMMITTED_ENTRIES_LOST));
  }

  /** Within a bound, every group has exactly one leader in the core. */
  @Override
  public void recover() {
    long timeoutNanos = context.plan().cluster().timing().electionTimeoutNanos();
    long bound = noticedNanos() + RECOVERY_NANOS + ELECTION_TIMEOUTS * timeoutNanos;
    context.await(bound - context.world().nowNanos(), 10 * MILLI, this::unelected);
    awaitReplay();
  }

  /**
   * A leader serves only after log replay, which has no constant time bound. So the liveness
   * deadline is extended while leaders are far behind, as long as they make progress.
   */
  private void awaitReplay() {
    World world = context.world();
    for (long left = unappliedByLeaders(); left > LONG_REPLAY_ENTRIES; ) {
      world.runUntil(world.nowNanos() + REPLAY_STEP_NANOS);
      long before = left;
      left = unappliedByLeaders();
      if (left >= before) {
        return;
      }
      world.mark(Exemption.LONG_REPLAY);
      context.delayLiveness(REPLAY_STEP_NANOS);
    }
  }

  private long unappliedByLeaders() {
    return IntStream.rangeClosed(1, context.plan().cluster().groups())
        .mapToObj(context::core)
        .flatMap(List::stream)
        .filter(ReplicaView::leads)
        .mapToLong(leader -> leader.lastIndex() - leader.appliedIndex())
        .sum();
  }

  /** A leader can't notice that its disk is stuck before a client makes it write. */
  private long noticedNanos() {
    World world = context.world();
    long noticed = context.livenessBeganNanos();
    while (noticed < context.livenessBeganNanos() + FIRST_WRITE_NANOS && hasUntriedLeader()) {
      noticed = world.nowNanos() + 10 * MILLI;
      world.runUntil(noticed);
    }
    return noticed;
  }

  private boolean hasUntriedLeader() {
    return IntStream.rangeClosed(1, context.plan().cluster().groups()).anyMatch(this::isLedUntried);
  }

  /**
   * Whether the leader has a stuck disk that it has not yet written to. With full memory and no
   * deletions it may never write, so it is accepted as the leader.
   */
  private boolean isLedUntried(int group) {
    for (int id = 1; id <= context.world().size(); id++) {
      SimNode node = context.world().node(id);
      Subject subject = node.subject();
      if (node.disk().isStuckUntried()
          && subject != null
          && subject.bootId() != 0
          && subject.replica(group).leads()) {
        context.world().mark(Exemption.IDLE_STUCK_DISK);
        return true;
      }
    }
    return false;
  }

  private @Nullable Violation unelected() {
    Violation found = null;
    for (int group = 1; found == null && group <= context.plan().cluster().groups(); group++) {
      List<ReplicaView> core = context.core(group);
      long term = core.stream().mapToLong(ReplicaView::term).max().orElse(0);
      long leaders = core.stream().filter(each -> each.term() == term && each.leads()).count();
      if (leaders > 0 || !isLedUntried(group)) {
        found = context.convergence().unelected(group, leaders, term);
      }
    }
    return found;
  }

  /** Waits until all replicas in the core have the same applied index. */
  @Override
  public void settle() {
    BitSet converged = new BitSet();
    context.await(APPLY_NANOS, 50 * MILLI, () -> divergence(converged), this::unappliedEntries);
  }

  /** With a tiny read budget, a restarted replica needs one disk read for each of these. */
  private long unappliedEntries() {
    return IntStream.rangeClosed(0, context.plan().cluster().groups())
        .mapToObj(context::core)
        .flatMap(List::stream)
        .filter(replica -> replica.replica() != 0)
        .mapToLong(replica -> replica.lastIndex() - replica.appliedIndex())
        .sum();
  }

  /** Periodic scrubs keep appending entries, so groups may then converge at different times. */
  private @Nullable Violation divergence(BitSet converged) {
    boolean hasScrubs = context.plan().cluster().timing().scrubNanos() > 0;
    Violation first = null;
    for (int group = 0; group <= context.plan().cluster().groups(); group++) {
      Violation found = divergenceOf(group, converged.get(group));
      converged.set(group, hasScrubs && found == null);
      first = first == null ? found : first;
    }
    return first;
  }

  private @Nullable Violation divergenceOf(int group, boolean wasEqual) {
    List<ReplicaView> core = context.core(group);
    core.removeIf(replica -> replica.replica() == 0);
    Violation found = null;
    for (int i = 0; found == null && i < core.size(); i++) {
      found = context.convergence().inDoubt(group, core.get(i).isInDoubt());
    }
    for (int i = 1; found == null && !wasEqual && i < core.size(); i++) {
      found =
          context
              .convergence()
              .unequal(group, core.get(0).appliedIndex(), core.get(i).appliedIndex());
    }
    return found;
  }
}
