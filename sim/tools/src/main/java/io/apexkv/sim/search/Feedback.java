package io.apexkv.sim.search;

import io.apexkv.sim.world.World;
import java.io.Serializable;
import java.util.BitSet;
import java.util.List;

/**
 * What the search learns from one run, apart from code coverage.
 *
 * @param states the hashes of the {@linkplain AbstractStates abstract states} that it reached
 * @param sightings the first occurrence of each state at which a fault could be injected
 * @param cost a deterministic estimate of its CPU time, in about microseconds
 */
public record Feedback(BitSet states, List<Sighting> sightings, long cost) implements Serializable {
  // Fitted to the CPU time of runs.
  private static final int BASE_COST = 35_000;

  /** The cost of a run that has ended. */
  public static long cost(World world) {
    return BASE_COST + world.traceHash().cost();
  }

  /** A node was in an abstract state at a simulated time. */
  public record Sighting(int state, int node, int atMicros) implements Serializable {}
}
