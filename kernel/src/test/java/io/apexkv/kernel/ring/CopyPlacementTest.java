package io.apexkv.kernel.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CopyPlacementTest {
  private static Keyspace keyspace(int id) {
    return Keyspace.unplaced(id, new KeyspaceSettings("a", 3, 2, 2, false, 60_000));
  }

  private static ServerRow server(int id, String zone, int virtualNodes) {
    return new ServerRow(id, "a:" + id, zone, virtualNodes, ServerRow.State.MEMBER, 0);
  }

  private static List<ServerRow> servers(int count) {
    List<ServerRow> servers = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      servers.add(server(id, "", 150));
    }
    return servers;
  }

  private static long copiesOn(List<List<Integer>> table, int server) {
    return table.stream().filter(copies -> copies.contains(server)).count();
  }

  @Test
  void noServerHasMoreThanOneCopyAboveItsShare() {
    for (int count = 3; count <= Config.MAX_SERVERS; count++) {
      List<List<Integer>> table = CopyPlacement.of(keyspace(count), servers(count));
      for (int id = 1; id <= count; id++) {
        assertTrue(copiesOn(table, id) <= Math.ceilDiv(192, count) + 1, id + " of " + count);
      }
      table.forEach(copies -> assertEquals(3, Set.copyOf(copies).size()));
    }
  }

  @Test
  void aServerThatJoinsMovesLittleMoreThanItsShare() {
    for (int count = 3; count < 12; count++) {
      List<List<Integer>> before = CopyPlacement.of(keyspace(1), servers(count));
      List<List<Integer>> after = CopyPlacement.of(keyspace(1), servers(count + 1));
      long moved = 0;
      for (int partition = 0; partition < Keyspace.PARTITIONS; partition++) {
        List<Integer> old = before.get(partition);
        moved += after.get(partition).stream().filter(id -> !old.contains(id)).count();
      }
      assertTrue(moved <= 2L * Math.ceilDiv(192, count + 1), moved + " to " + (count + 1));
    }
  }

  @Test
  void zonesCountMoreThanWeights() {
    List<ServerRow> servers =
        List.of(server(1, "a", 300), server(2, "a", 300), server(3, "b", 300), server(4, "c", 10));
    List<List<Integer>> table = CopyPlacement.of(keyspace(1), servers);
    assertEquals(64, copiesOn(table, 3));
    assertEquals(64, copiesOn(table, 4));
  }
}
