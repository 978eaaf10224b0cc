package io.apexkv.kernel.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.wire.Configuration.Row;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Maps as 0.3.0 stored them below level 4, with what it reads from them. */
class OldMapsTest {

  private static final String HEAD = "0104ffff03";

  /** Three copies, and five minutes until a server is dead. */
  private static final String SHORT_POLICY = "0403e0a712";

  /** Three founders on the hosts a, b and c, and a fourth server that has joined on host a. */
  private static final String SERVERS_AND_ASSIGNMENTS =
      "2c0a0103613a3100960100000a0203623a3100960100000a0303633a3100960100000a0403613a320096010007"
          + "24120108050109020d0310040006050109020d0310000609020d0305010006050109020d03";

  private static final String LEVEL_0 = HEAD + SHORT_POLICY + SERVERS_AND_ASSIGNMENTS;

  /** Also checks the fields that all maps have, and that no byte changes when it is written. */
  private static ClusterMap read(String hex) {
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    ClusterMap map = Objects.requireNonNull(MapCodec.decodeMap(bytes, 0, bytes.capacity()));
    assertEquals(hex, HexFormat.of().formatHex(MapCodec.encode(map).array()));
    assertEquals(
        List.of("a:1", "b:1", "c:1", "a:2"),
        map.servers().stream().map(ServerRow::address).toList());
    assertTrue(map.servers().stream().noneMatch(ServerRow::hasMoved));
    assertEquals(List.of(2, 3, 1), map.assignment(1).target().stream().map(Row::server).toList());
    return map;
  }

  @Test
  void aMapOfLevel0EndsWithItsAssignments() {
    ClusterMap map = read(LEVEL_0);
    assertEquals(0, map.level());
    assertEquals(new Policy(3, 300_000, 0, 0, List.of()), map.policy());
    assertEquals(KeyspaceTable.NONE, map.keyspaces());
    assertEquals(ClusterIdentity.NONE, map.identity());
  }

  @Test
  void aMapMayEndWithItsLevel() {
    assertEquals(read(LEVEL_0).withLevel(1), read(LEVEL_0 + "01"));
  }

  @Test
  void aMapMayEndWithItsKeyspaces() {
    ClusterMap map = read(LEVEL_0 + "01" + "1201100108016b03020200e807000000000000");
    assertEquals(
        List.of(Keyspace.unplaced(1, new KeyspaceSettings("k", 3, 2, 2, false, 1000))),
        map.keyspaces().rows());
    assertEquals(List.of(), map.keyspaces().droppedNames());
    assertEquals(0, map.keyspaces().clocksMeetMillis());
    assertEquals(ClusterIdentity.NONE, map.identity());
  }

  @Test
  void theFlagOfOldPlacementEnablesNothingAndSurvivesChanges() {
    ClusterMap map = read(HEAD + "0603e0a7120002" + SERVERS_AND_ASSIGNMENTS + "030100020606");
    assertEquals(3, map.level());
    assertEquals(6, map.incarnation());
    assertEquals(new Policy(3, 300_000, 0, 2, List.of()), map.policy());
    assertFalse(map.policy().crossPartitionTransactions());

    for (MapChange change :
        List.of(
            new MapChange.EnableCrossPartitionTransactions(),
            new MapChange.SetPolicy(new Policy(5, 1_000)))) {
      map = MapRules.apply(map, change, _ -> Liveness.READY).map();
    }
    assertEquals(new Policy(5, 1_000, 0, 3, List.of()), map.policy());
  }
}
