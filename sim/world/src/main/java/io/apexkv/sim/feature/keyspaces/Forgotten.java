package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.Violation;
import java.util.List;

/** After healing, servers remove all tombstones, and all writes of a keyspace that was dropped. */
final class Forgotten extends Oracle {

  Forgotten() {
    super("forgotten");
  }

  /** What a server has not removed yet; null if nothing. */
  @Nullable
  Violation objection(KeyspaceTable keyspaces, int server, List<StoredWrite> writes) {
    for (StoredWrite write : writes) {
      if (write.stamp().isEmpty() || keyspaces.isDropped(write.keyspace())) {
        return violation(
            ("server " + server + " still has " + write.stamp() + " for " + write.key())
                + (keyspaces.isDropped(write.keyspace()) ? " of dropped" : " of")
                + (" keyspace " + write.keyspace() + ", though the cluster is healed"));
      }
    }
    return null;
  }
}
