package io.apexkv.sim.world;

import io.apexkv.kernel.Trace;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;

/**
 * The true time against which TTLs are checked: simulated time plus all full-cluster downtimes. A
 * downtime takes no simulated time, and only advances all wall clocks.
 *
 * <p>It also tracks when clock faults weaken the kernel's guarantees.
 */
public final class ReferenceClock {

  private static final long MILLI = 1_000_000L;

  /** The TTL that a majority of wrong clocks may cost: more than short keys and sessions have. */
  private static final long WRONG_CLOCKS_NANOS = 3_600_000 * MILLI;

  /** The TTL that clock drift may cost, because a node saves its offsets only periodically. */
  private static final long DRIFT_NANOS = 1_000 * MILLI;

  private final World world;
  private long downNanos;
  private long toleranceNanos;

  /** A step of a clock that the next election may count as downtime. No key ages by it before. */
  private long unseenNanos;

  /** An upper bound on any wall clock's lead over simulated time, from downtimes and steps. */
  private long aheadMillis;

  private boolean drifts;
  private boolean wasSetBack;
  private boolean hasRestarted;

  // Bit masks of the nodes whose wall clock was stepped, and of those that restarted since.
  private int stepped;
  private int doubtful;

  ReferenceClock(World world) {
    this.world = world;
  }

  /** All downtimes so far. */
  public long downNanos() {
    return downNanos;
  }

  /** True time plus the error that elections may have added: the latest time that TTLs may use. */
  public long latestNanos() {
    return world.nowNanos() + downNanos + toleranceNanos;
  }

  /** Whether any monotonic clock has drifted. */
  public boolean drifts() {
    return drifts;
  }

  /** Whether most voters of a group may have started with wrong wall clocks. */
  public boolean mayTrustWrongClocks() {
    Plan plan = world.plan();
    return Integer.bitCount(doubtful) >= (plan.changesCluster() ? 1 : plan.cluster().quorum());
  }

  /** Whether a wall clock was behind. In a bare majority, one such clock hides a downtime. */
  public boolean wasSetBack() {
    return wasSetBack;
  }

  /** Advances this new world's wall clocks past every reading in an earlier world. */
  public void continueFrom(ReferenceClock earlier) {
    advanceWallClocks(earlier.aheadMillis);
  }

  /** Lets time pass while all nodes are down. */
  void addDowntime(int millis) {
    downNanos += millis * MILLI;
    advanceWallClocks(millis);
  }

  private void advanceWallClocks(long millis) {
    aheadMillis += millis;
    for (int id = 1; id <= world.size(); id++) {
      world.node(id).clock().stepWall(millis);
    }
  }

  /** Records a fault that was injected on these nodes. */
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
      toleranceNanos += unseenNanos;
      unseenNanos = 0;
    }
    if (event == Trace.RECOVERED && node.lives() > 1) {
      hasRestarted = true;
      doubtful |= stepped & 1 << (node.id() - 1);
    } else if (event == Trace.LEADER && mayTrustWrongClocks()) {
      toleranceNanos += WRONG_CLOCKS_NANOS;
    } else if (event == Trace.LEADER && drifts && hasRestarted) {
      toleranceNanos += DRIFT_NANOS;
    }
  }
}
