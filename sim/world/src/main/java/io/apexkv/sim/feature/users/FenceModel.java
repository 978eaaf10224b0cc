package io.apexkv.sim.feature.users;

import io.apexkv.kernel.Timing;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Models the oldest user table under which a node may reveal a value. A write needs a peer, so the
 * node hears the minimum of some peer before it has the value.
 */
final class FenceModel {

  /** The plans in which each write needs a peer, and no node forgets a table. */
  static final Predicate<Plan> APPLIES =
      Needs.any(
              FaultKind.COPIES,
              FaultKind.LEAVE,
              FaultKind.OLD_DISK,
              FaultKind.DAMAGE,
              FaultKind.ALTER,
              FaultKind.DESTROY,
              FaultKind.WIPE,
              FaultKind.RESTORE,
              FaultKind.REFOUND)
          .negate()
          .and(plan -> !plan.cluster().isUnsafe());

  private record Confirmation(long effectiveNanos, int node, int version) {}

  private final World world;
  private final boolean applies;
  private final long delayNanos;
  private final ArrayDeque<Confirmation> pending = new ArrayDeque<>();

  /** By value: {@link #effective} when it was written. */
  private final List<int[]> effectiveAtWrite = new ArrayList<>();

  /** By node: the newest table whose grace period has ended. The array is copy-on-write. */
  private int[] effective;

  FenceModel(World world) {
    this.world = world;
    applies = APPLIES.test(world.plan());
    long graceNanos = Timing.userGraceNanos(world.plan().cluster().timing().electionTimeoutNanos());
    delayNanos = graceNanos / 4 * 5; // clocks drift
    effective = new int[world.size() + 1];
  }

  void confirmed(int node, int version) {
    pending.add(new Confirmation(world.calendar().latestNanos() + delayNanos, node, version));
  }

  /** Call it once for each value, in the order of their numbers. */
  void valueWritten() {
    long nowNanos = world.calendar().latestNanos();
    while (!pending.isEmpty() && pending.element().effectiveNanos() <= nowNanos) {
      Confirmation due = pending.remove();
      effective = effective.clone();
      effective[due.node()] = due.version();
    }
    effectiveAtWrite.add(effective);
  }

  int minVersion(int node, int value) {
    if (!applies) {
      return 0;
    }
    int[] atWrite = effectiveAtWrite.get(value);
    return IntStream.rangeClosed(1, world.size())
        .filter(id -> id != node)
        .map(id -> atWrite[id])
        .min()
        .orElse(0);
  }
}
