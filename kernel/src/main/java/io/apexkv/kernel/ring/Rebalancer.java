package io.apexkv.kernel.ring;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;

/** Computes the next map. */
public final class Rebalancer {

  private Rebalancer() {}

  /** The next map; the same object if nothing is to do. */
  public static ClusterMap next(ClusterMap map, Liveness.Seen seen) {
    return map;
  }
}
