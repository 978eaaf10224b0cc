package io.apexkv.sim.feature.crosspartition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.plan.Cluster;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Names keys so that they are in different partitions. */
final class SpreadKeys {

  private SpreadKeys() {}

  /** Whether the plan's slices are so small that the clients' transactions should have several. */
  static boolean areSliced(Cluster cluster) {
    return cluster.lowers(Knob.TXN_SLICE_CLAUSES);
  }

  /**
   * One key for each stem, in consecutive partitions; in only two if they {@link #areSliced}.
   * Watches of the prefix "t" see them.
   */
  static List<String> of(Cluster cluster, int firstPartition, List<String> stems) {
    Placement placement = cluster.placement();
    List<String> keys = new ArrayList<>();
    for (String stem : stems) {
      int step = areSliced(cluster) ? keys.size() % 2 : keys.size();
      long group = 1L + (firstPartition + step) % cluster.groups();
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
