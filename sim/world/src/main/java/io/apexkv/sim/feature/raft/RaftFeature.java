package io.apexkv.sim.feature.raft;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.oracle.CorruptBytes;
import io.apexkv.sim.oracle.HeldLevel;
import io.apexkv.sim.oracle.Oracles;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The healed core elects leaders, and in the end has applied the same. The other checks that it
 * names watch every world, as {@link HeldLevel} and as part of {@link Oracles}.
 */
public final class RaftFeature implements Feature {

  private static final long MILLI = 1_000_000L;

  /** Time for the healed core to elect, in election timeouts, besides a constant for recovery. */
  private static final int ELECTION_TIMEOUTS = 15;

  private static final long RECOVERY_NANOS = 1_500 * MILLI;
  private static final long FIRST_WRITE_NANOS = 4_000 * MILLI;
  private static final long APPLY_NANOS = 6_000 * MILLI;

  /** The bounds of liveness cover a replay of so many entries. */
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
          HeldLevel.NAME,
          "leader-completeness",
          "log-matching",
          "never-back",
          "one-leader-a-term",
          "snapshot-image",
          "sole-lease",
          "state-digest");

  private final Scene scene;

  private RaftFeature(Scene scene) {
    this.scene = scene;
    if (scene.isOn(HeldLevel.NAME)) {
      scene.world().observe(new HeldLevel(scene.world()));
    }

    scene.oracles().onLoss(() -> scene.world().mark(RarePath.COMMITTED_ENTRIES_LOST));
  }

  /** Within a bound, every group has exactly one leader in the core. */
  @Override
  public void recover() {
    long timeoutNanos = scene.plan().cluster().timing().electionTimeoutNanos();
    long bound = noticedNanos() + RECOVERY_NANOS + ELECTION_TIMEOUTS * timeoutNanos;
    scene.await(bound - scene.world().nowNanos(), 10 * MILLI, this::unelected);
    awaitReplay();
  }

  /**
   * A leader serves when it has applied its log, and no constant bounds the time for that. So the
   * time does not count while leaders are far behind, but only as long as they gain.
   */
  private void awaitReplay() {
    World world = scene.world();
    for (long left = unappliedByLeaders(); left > LONG_REPLAY_ENTRIES; ) {
      world.runUntil(world.nowNanos() + REPLAY_STEP_NANOS);
      long before = left;
      left = unappliedByLeaders();
      if (left >= before) {
        return;
      }
      scene.delayLiveness(REPLAY_STEP_NANOS);
    }
  }

  private long unappliedByLeaders() {
    return IntStream.rangeClosed(1, scene.plan().cluster().groups())
        .mapToObj(scene::core)
        .flatMap(List::stream)
        .filter(ReplicaView::leads)
        .mapToLong(leader -> leader.lastIndex() - leader.appliedIndex())
        .sum();
  }

  /** A leader can't notice that its disk is stuck before a client makes it write. */
  private long noticedNanos() {
    World world = scene.world();
    long noticed = scene.livenessBeganNanos();
    while (noticed < scene.livenessBeganNanos() + FIRST_WRITE_NANOS && hasUntriedLeader()) {
      noticed = world.nowNanos() + 10 * MILLI;
      world.runUntil(noticed);
    }
    return noticed;
  }

  private boolean hasUntriedLeader() {
    return IntStream.rangeClosed(1, scene.plan().cluster().groups()).anyMatch(this::isLedUntried);
  }

  /** With full memory and no deletions, such a leader may never write. It is as good as any. */
  private boolean isLedUntried(int group) {
    for (int id = 1; id <= scene.world().size(); id++) {
      SimNode node = scene.world().node(id);
      Subject subject = node.subject();
      if (node.disk().isStuckUntried()
          && subject != null
          && subject.bootId() != 0
          && subject.replica(group).leads()) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Violation unelected() {
    Violation found = null;
    for (int group = 1; found == null && group <= scene.plan().cluster().groups(); group++) {
      List<ReplicaView> core = scene.core(group);
      long term = core.stream().mapToLong(ReplicaView::term).max().orElse(0);
      long leaders = core.stream().filter(each -> each.term() == term && each.leads()).count();
      if (leaders > 0 || !isLedUntried(group)) {
        found = scene.convergence().unelected(group, leaders, term);
      }
    }
    return found;
  }

  /** In the end all of the core have applied the same. */
  @Override
  public void settle() {
    scene.await(APPLY_NANOS, 50 * MILLI, this::divergence);
  }

  private @Nullable Violation divergence() {
    Violation found = null;
    for (int group = 0; group <= scene.plan().cluster().groups(); group++) {
      List<ReplicaView> core = scene.core(group);
      core.removeIf(replica -> replica.replica() == 0);
      for (int i = 0; found == null && i < core.size(); i++) {
        found = scene.convergence().inDoubt(group, core.get(i).isInDoubt());
      }
      for (int i = 1; found == null && i < core.size(); i++) {
        found =
            scene
                .convergence()
                .unequal(group, core.get(0).appliedIndex(), core.get(i).appliedIndex());
      }
    }
    return found;
  }
}
