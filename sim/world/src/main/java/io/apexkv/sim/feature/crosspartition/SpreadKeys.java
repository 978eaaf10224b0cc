package io.apexkv.sim.feature.crosspartition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.plan.Cluster;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Names keys so that they are in different partitions. */
final class SpreadKeys {

  private SpreadKeys() {}

  /** One key for each stem, in consecutive partitions. Watches of the prefix "t" see them. */
  static List<String> of(Cluster cluster, int firstPartition, List<String> stems) {
    Placement placement = cluster.placement();
    List<String> keys = new ArrayList<>();
    for (String stem : stems) {
      long group = 1L + (firstPartition + keys.size()) % cluster.groups();
      int suffix = 0;
      while (groupOf(placement, "tx-" + stem + suffix) != group) {
        suffix++;
      }
      keys.add("tx-" + stem + suffix);
    }
    return keys;
  }

  static long groupOf(Placement placement, String key) {
    return placement.groupOf(ByteBuffer.wrap(key.getBytes(UTF_8)), 0, key.length());
  }
}
