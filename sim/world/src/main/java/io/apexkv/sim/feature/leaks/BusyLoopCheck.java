package io.apexkv.sim.feature.leaks;

import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;

/**
 * The check {@code busy-loop}: a kernel with nothing to do lets its host sleep. A deadline that
 * stays due changes no response, but takes a whole CPU core of a real node.
 */
final class BusyLoopCheck implements WorldObserver {
  static final String NAME = "busy-loop";

  /** A job may take some flushes to change its state, which the host does not see. */
  private static final int MAX_EMPTY_FLUSHES = 100;

  private final World world;

  /** By node: its applied entries at the start of the current window of empty flushes. */
  private final long[] applied;

  BusyLoopCheck(World world) {
    this.world = world;
    applied = new long[world.size() + 1];
  }

  @Override
  public void spins(SimNode node, int emptyFlushes) {
    if (emptyFlushes % MAX_EMPTY_FLUSHES != 1) {
      return;
    }
    long before = applied[node.id()];
    applied[node.id()] = appliedEntries(node);
    boolean isApplying = applied[node.id()] - before >= MAX_EMPTY_FLUSHES / 2;
    if (emptyFlushes > MAX_EMPTY_FLUSHES
        && !world.exempts(Exemption.APPLYING_BACKLOG, isApplying)) {
      throw new Violation(
          NAME,
          "node "
              + node.id()
              + " has not slept for "
              + emptyFlushes
              + " flushes without input, effect or budgeted work");
    }
  }

  private long appliedEntries(SimNode node) {
    Subject subject = node.subject();
    if (subject == null || subject.bootId() == 0) {
      return 0;
    }
    long entries = 0;
    for (int group = subject.firstGroup(); group <= world.plan().cluster().groups(); group++) {
      entries += subject.replica(group).appliedIndex();
    }
    return entries;
  }
}
