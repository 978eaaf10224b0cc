package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WriteStamp;
import java.util.Map;
import java.util.TreeMap;

/**
 * Part of the check {@code equal-copies}: a server removes a hint only if W servers have stored
 * that write or a newer one, and a value only if its copies move. Anti-entropy usually restores a
 * wrong removal before a client can notice it.
 */
final class RemovalCheck {
  static final String NAME = "equal-copies";

  private final World world;

  /** By keyspace and key, then by server: the newest write that it has ever stored as a copy. */
  private final Map<String, Map<Integer, WriteStamp>> newest = new TreeMap<>();

  RemovalCheck(World world) {
    this.world = world;
  }

  void stored(int node, StoredWrite write) {
    if (!write.isHint()) {
      copiesOf(write).merge(node, write.stamp(), (old, next) -> old.isOlderThan(next) ? next : old);
    }
  }

  /** How many servers have ever stored this write or a newer one as a copy. */
  long copiesWith(StoredWrite write) {
    return copiesOf(write).values().stream()
        .filter(stamp -> !stamp.isOlderThan(write.stamp()))
        .count();
  }

  void removed(int node, StoredWrite write, KeyspaceSettings settings) {
    boolean isNeeded =
        write.isHint()
            ? copiesWith(write) < settings.write()
            : !write.stamp().isEmpty() && !world.plan().changesCluster();
    if (isNeeded) {
      throw new Violation(
          NAME,
          "node "
              + node
              + " removes its "
              + (write.isHint() ? "undelivered hint" : "live copy")
              + " of "
              + write.key()
              + ": "
              + write.stamp());
    }
  }

  private Map<Integer, WriteStamp> copiesOf(StoredWrite write) {
    return newest.computeIfAbsent(write.keyspace() + " " + write.key(), _ -> new TreeMap<>());
  }
}
