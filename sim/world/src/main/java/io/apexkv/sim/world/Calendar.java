package io.apexkv.sim.world;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;

/**
 * True time, by which times to live are judged. It is world time and all downtimes: days in which
 * no process runs take no world time, and only move all wall clocks.
 *
 * <p>It also knows when the kernel promises less, because of what faults have done to the clocks.
 */
public final class Calendar {

  private static final long MILLI = 1_000_000L;

  /**
   * What a majority of wrong clocks may take from a key: more than short keys and sessions have.
   */
  private static final long WRONG_CLOCKS_NANOS = 3_600_000 * MILLI;

  /** What clocks that drift may take, because a node saves its offsets only now and then. */
  private static final long DRIFT_NANOS = 1_000 * MILLI;

  private final World world;
  private long downNanos;
  private long excusedNanos;

  /** A step of a clock that the next election may count as downtime. No key ages by it before. */
  private long unseenNanos;

  /** No wall clock was ever further ahead of world time, by downtimes and by steps. */
  private long aheadMillis;

  private boolean drifts;
  private boolean wasSetBack;
  private boolean hasRestarted;

  // A bit for each node: its wall clock was set; it has restarted since.
  private int stepped;
  private int doubtful;

  Calendar(World world) {
    this.world = world;
  }

  /** All downtimes so far. */
  public long downNanos() {
    return downNanos;
  }

  /** True time, and what elections may have added to it. No time to live ends by a later clock. */
  public long latestNanos() {
    return world.nowNanos() + downNanos + excusedNanos;
  }

  /** Whether a monotonic clock has run at another rate than time. */
  public boolean drifts() {
    return drifts;
  }

  /** Whether most voters of a group may have started with wrong wall clocks. */
  public boolean mayTrustWrongClocks() {
    Plan plan = world.plan();
    return plan.level() >= ClusterLevel.TWO
        && Integer.bitCount(doubtful) >= (plan.changesCluster() ? 1 : plan.cluster().quorum());
  }

  /** Whether a wall clock was behind. In a bare majority, one such clock hides a downtime. */
  public boolean wasSetBack() {
    return wasSetBack;
  }

  /** Sets the wall clocks of this new world past all that those of an earlier one have shown. */
  public void follow(Calendar earlier) {
    advanceWallClocks(earlier.aheadMillis);
  }

  /** All nodes are down, and so much time passes. */
  void pass(int millis) {
    downNanos += millis * MILLI;
    advanceWallClocks(millis);
  }

  private void advanceWallClocks(long millis) {
    aheadMillis += millis;
    for (int id = 1; id <= world.size(); id++) {
      world.node(id).clock().stepWall(millis);
    }
  }

  /** A fault has struck these nodes. */
  void struck(Fault fault, int nodes) {
    drifts |= fault.kind() == FaultKind.CLOCK_DRIFT;
    if (fault.kind() == FaultKind.CLOCK_STEP) {
      stepped |= nodes;
      aheadMillis += Math.max(0, fault.magnitude());
      wasSetBack |= fault.magnitude() <= 0;
    }
  }

  /**
   * All clocks are set to the latest one.
   *
   * @param unseenMillis the largest step on a node that does not run, and so takes it for downtime
   */
  void clocksWereSet(long unseenMillis) {
    if (stepped == 0 && !drifts) {
      unseenNanos += unseenMillis * MILLI;
    } else {
      stepped = world.plan().cluster().everyNode();
    }
  }

  void traced(SimNode node, Trace event) {
    if (event == Trace.LEADER) {
      excusedNanos += unseenNanos;
      unseenNanos = 0;
    }
    if (event == Trace.RECOVERED && node.lives() > 1) {
      hasRestarted = true;
      doubtful |= stepped & 1 << (node.id() - 1);
    } else if (event == Trace.LEADER && mayTrustWrongClocks()) {
      excusedNanos += WRONG_CLOCKS_NANOS;
    } else if (event == Trace.LEADER
        && drifts
        && hasRestarted
        && world.plan().level() >= ClusterLevel.TWO) {
      excusedNanos += DRIFT_NANOS;
    }
  }
}
