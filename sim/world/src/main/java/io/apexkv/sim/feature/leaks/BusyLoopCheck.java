package io.apexkv.sim.feature.leaks;

import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;

/**
 * The check {@code busy-loop}: a kernel with nothing to do lets its host sleep. A deadline that
 * stays due changes no response, but takes a whole CPU core of a real node.
 */
final class BusyLoopCheck implements WorldObserver {
  static final String NAME = "busy-loop";

  /** A job may take some flushes to change its state, which the host does not see. */
  private static final int MAX_EMPTY_FLUSHES = 100;

  @Override
  public void spins(SimNode node, int emptyFlushes) {
    if (emptyFlushes > MAX_EMPTY_FLUSHES) {
      throw new Violation(
          NAME,
          "node "
              + node.id()
              + " has not slept for "
              + emptyFlushes
              + " flushes without input, effect or budgeted work");
    }
  }
}
