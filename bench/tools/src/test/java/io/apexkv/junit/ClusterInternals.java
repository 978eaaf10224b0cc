package io.apexkv.junit;

import io.apexkv.sim.world.World;

/** Gives the etcd services' tests the world of a simulated cluster, which is no public API. */
public final class ClusterInternals {

  private ClusterInternals() {}

  public static World worldOf(SimulatedCluster cluster) {
    return cluster.world();
  }
}
