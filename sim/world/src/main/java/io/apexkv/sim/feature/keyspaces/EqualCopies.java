package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WriteStamp;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * After healing, all copies of a key become equal, and no other server has it. They have the newest
 * acknowledged write or a newer one, also if that was sloppy. No hint is left, and nothing moves.
 */
final class EqualCopies extends Oracle {

  EqualCopies() {
    super("equal-copies");
  }

  /**
   * What is not yet as it must be in the end; null if nothing is.
   *
   * @param servers by server of the map: what it stores of the keyspace
   */
  @Nullable
  Violation objection(
      StampedHistory history, Keyspace row, Map<Integer, List<StoredWrite>> servers) {
    if (!row.isPlaced() || row.isMoving()) {
      return objection(row, "the copies are not in their places");
    }
    Map<String, Map<Integer, StoredWrite>> byKey = new TreeMap<>();
    for (Map.Entry<Integer, List<StoredWrite>> server : servers.entrySet()) {
      for (StoredWrite write : server.getValue()) {
        if (write.isHint() || !copiesOf(row, write.key()).contains(server.getKey())) {
          String what = write.isHint() ? " still has a hint for " : " is no copy, but has ";
          return objection(row, "server " + server.getKey() + what + write.key());
        }
        byKey.computeIfAbsent(write.key(), key -> new TreeMap<>()).put(server.getKey(), write);
      }
    }
    for (String key : history.keys()) {
      String what = objection(history, row, key, byKey.getOrDefault(key, new TreeMap<>()));
      if (!what.isEmpty()) {
        return objection(row, what);
      }
    }
    return null;
  }

  private static String objection(
      StampedHistory history, Keyspace row, String key, Map<Integer, StoredWrite> writes) {
    List<Integer> copies = copiesOf(row, key);
    StoredWrite first = writes.get(copies.getFirst());
    if (copies.stream().anyMatch(server -> !Objects.equals(first, writes.get(server)))) {
      Map<Integer, WriteStamp> stamps = new TreeMap<>();
      writes.forEach((server, write) -> stamps.put(server, write.stamp()));
      return "the copies " + copies + " of " + key + " differ: " + stamps;
    }
    WriteStamp found =
        first == null ? WriteStamp.absent(row.horizons().forgotten()) : first.stamp();
    for (StampedCall call : history.calls(key)) {
      if (!call.isRead() && call.isAnswered() && history.misses(found, call)) {
        return "all copies have " + found + ", and so they lack " + call;
      }
    }
    return "";
  }

  private Violation objection(Keyspace row, String what) {
    return violation("in '" + row.name() + "', though the cluster is healed, " + what);
  }

  private static List<Integer> copiesOf(Keyspace row, String key) {
    ByteBuffer bytes = StandardCharsets.ISO_8859_1.encode(key);
    return row.copies().get(Keyspace.partitionOf(bytes, 0, bytes.limit()));
  }
}
