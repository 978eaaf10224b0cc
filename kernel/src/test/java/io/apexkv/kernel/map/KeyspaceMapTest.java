package io.apexkv.kernel.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Keyspaces in the map: what may be asked for, and their bytes. */
class KeyspaceMapTest {
  private static final KeyspaceSettings CARTS =
      new KeyspaceSettings("carts", 3, 2, 2, true, 60_000);
  private static final ClusterMap FOUNDED = ClusterMap.ofFounders(Configs.members(3), 1);

  private static MapRules.Verdict ask(ClusterMap map, MapChange change) {
    return MapRules.apply(map, change, server -> Liveness.READY);
  }

  private static String refusal(String name, int copies, int read, int write) {
    KeyspaceSettings settings = new KeyspaceSettings(name, copies, read, write, false, 60_000);
    return ask(withCarts(), new MapChange.CreateKeyspace(settings)).refusal();
  }

  private static ClusterMap withCarts() {
    return ask(FOUNDED, new MapChange.CreateKeyspace(CARTS)).map();
  }

  private static List<List<Integer>> allOn(Integer... servers) {
    return Collections.nCopies(Keyspace.PARTITIONS, List.of(servers));
  }

  private static ClusterMap placed(List<List<Integer>> next) {
    ClusterMap map = withCarts();
    Keyspace carts = map.keyspaces().rows().getFirst().placed(allOn(1, 2, 3), next);
    return map.with(map.keyspaces().with(carts.with(new Horizons(9, 8, 7))));
  }

  @Test
  void settingsThatCannotKeepThePromisesAreRefused() {
    assertEquals("", refusal("a", 3, 1, 3));
    assertEquals(
        "W + R must be more than the 3 copies, or a read could miss a write; raise --read or"
            + " --write",
        refusal("a", 3, 1, 2));
    assertEquals("expected R and W from 1 to 3, but got R = 4 and W = 0", refusal("a", 3, 4, 0));
    assertTrue(refusal("a", 5, 3, 3).startsWith("5 copies need as many servers"));
    assertTrue(refusal("default", 3, 2, 2).startsWith("'default' is the linearizable"));
    assertTrue(refusal("a b", 3, 2, 2).startsWith("the name is invalid"));
    assertTrue(refusal("carts", 3, 2, 2).startsWith("keyspace 'carts' exists with other settings"));
  }

  @Test
  void aRepeatedChangeDoesNothingAndNoIdIsUsedTwice() {
    ClusterMap map = withCarts();
    assertEquals(new MapRules.Verdict(map, ""), ask(map, new MapChange.CreateKeyspace(CARTS)));
    ClusterMap dropped = ask(map, new MapChange.DropKeyspace(1)).map();
    ClusterMap again = ask(dropped, new MapChange.CreateKeyspace(CARTS)).map();
    assertEquals(2, again.keyspaces().rows().getFirst().id());
    assertEquals(new MapRules.Verdict(again, ""), ask(again, new MapChange.DropKeyspace(1)));
    assertFalse(
        again.keyspaces().isDropped(3), "a server with an old map must keep newer keyspaces");
  }

  @Test
  void aServerCannotLeaveIfAKeyspaceNeedsIt() {
    ClusterMap map = placed(allOn(1, 2, 3)).with(new ClusterMap.Policy(1, 1000));
    assertTrue(ask(map, new MapChange.Leave(3)).refusal().startsWith("keyspace 'carts' needs 3"));
  }

  @Test
  void mapsChangesAndReportsComeBackFromTheirBytes() {
    for (ClusterMap map : List.of(withCarts(), placed(allOn(1, 2, 3)), placed(allOn(1, 2, 300)))) {
      ByteBuffer bytes = MapCodec.encode(map);
      assertEquals(map, MapCodec.decodeMap(bytes, 0, bytes.capacity()));
    }
    for (MapChange change :
        List.of(new MapChange.CreateKeyspace(CARTS), new MapChange.DropKeyspace(7))) {
      ByteBuffer bytes = MapCodec.encode(change);
      assertEquals(change, MapCodec.decodeChange(bytes, 0, bytes.capacity()));
    }
    Holding holding =
        new Holding(
            1, 2, new Holding.Steps(true, false, false, 3, 4), 5, 6, 7, 8, 9, List.of(-1L, 10L));
    KeyspaceReport report =
        new KeyspaceReport(
            11,
            12,
            List.of(holding),
            new KeyspaceReport.Counts(13, 14, 15, 16, 17),
            List.of(new KeyspaceReport.Clock(2, -18)));
    ByteBuffer bytes = KeyspaceCodec.encode(report);
    assertEquals(report, KeyspaceCodec.decodeReport(bytes, 0, bytes.capacity()));
    for (int length = 0; length < bytes.capacity(); length++) {
      assertNull(KeyspaceCodec.decodeReport(bytes, 0, length));
    }
  }

  @Test
  void theLeafOfAKeyIsPartOfTheDiskFormat() {
    ByteBuffer key = StandardCharsets.US_ASCII.encode("greeting");
    assertEquals(6525, Keyspace.leafOf(key, 0, key.limit()));
  }
}
