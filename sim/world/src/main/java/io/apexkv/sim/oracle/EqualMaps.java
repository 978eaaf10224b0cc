package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.map.ClusterMap;

/** Nodes that have the same version of the map have the same map. */
public final class EqualMaps extends Oracle {
  private final LongMap<ClusterMap> maps = new LongMap<>();

  public EqualMaps() {
    super("equal-maps");
  }

  /** A node has a map that an entry of group 0 wrote. */
  void shows(int node, long version, ClusterMap map) {
    ClusterMap known = maps.get(version);
    if (known == null) {
      maps.put(version, map);
    } else if (!known.equals(map)) {
      throw violation(
          "node " + node + " has another map of version " + version + " than other nodes had");
    }
  }
}
