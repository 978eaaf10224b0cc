package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.ScanRange;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Scans of quorum keyspaces, in planned situations. */
class QuorumScanTest {
  private static final int FORWARDS = ScanRange.VALUES;
  private static final int BACKWARDS = ScanRange.VALUES | ScanRange.BACKWARDS;

  private final MiniCluster cluster = new MiniCluster(5, 1);
  private final MiniOperator operator = new MiniOperator(cluster);

  /** What was written. */
  private final TreeMap<String, String> model = new TreeMap<>();

  private void fill(MiniKeyspace carts, int keys) {
    MiniClient client = operator.client(1);
    for (int i = 0; i < keys; i++) {
      model.put("key" + i, "v" + i);
      carts.send(client, ClientCommand.PUT, "key" + i, "v" + i);
      if (i % 20 == 19) {
        for (int answer = 0; answer < 20; answer++) {
          assertEquals("-", MiniKeyspace.text(client));
        }
      }
    }
  }

  private List<String> modelled(String prefix, String from, String to) {
    return model.tailMap(from).entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(prefix))
        .filter(entry -> to.isEmpty() || entry.getKey().compareTo(to) < 0)
        .map(Object::toString)
        .toList();
  }

  private List<String> scan(
      int node, int options, int limit, String prefix, String from, String to) {
    return MiniScan.all(operator.client(node), options, limit, prefix, from, to);
  }

  private List<String> scan(int node) {
    return scan(node, FORWARDS, 0, "", "", "");
  }

  @Test
  void pagesHaveTheKeysOfAnyRangeInOrderWhileKeysComeAndGo() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    assertEquals(List.of(), scan(1));
    fill(carts, 600);
    Random random = new Random(1);
    for (int round = 0; round < 40; round++) {
      String added = "key" + random.nextInt(600) + "x";
      model.put(added, "new");
      carts.put(2, added, "new");
      String deleted = "key" + random.nextInt(600);
      model.remove(deleted);
      carts.delete(3, deleted);
      String prefix = random.nextBoolean() ? "" : "key" + random.nextInt(10);
      String from = random.nextBoolean() ? "" : "key" + random.nextInt(600);
      String to = random.nextBoolean() ? "" : "key" + random.nextInt(600);
      int limit = random.nextBoolean() ? 0 : 1 + random.nextInt(60);
      int node = 1 + round % 5;
      List<String> expected = modelled(prefix, from, to);
      assertEquals(expected, scan(node, FORWARDS, limit, prefix, from, to));
      assertEquals(expected.reversed(), scan(node, BACKWARDS, limit, prefix, from, to));
    }
    assertEquals(List.copyOf(model.keySet()), scan(4, 0, 0, "", "", ""));
  }

  @Test
  void theLongestKeysAndValuesComeOneByOne() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    for (int i = 0; i < 10; i++) {
      model.put("k".repeat(4089) + i, "v".repeat(8 << 10));
    }
    model.forEach((key, value) -> assertEquals("-", carts.put(1, key, value)));
    assertEquals(modelled("", "", ""), scan(2));
    assertEquals(modelled("", "", "").reversed(), scan(3, BACKWARDS, 0, "", "", ""));
    assertEquals(List.of(), scan(2, FORWARDS, 0, "k".repeat(4096), "", ""));
  }

  @Test
  void aCopyThatWasAwayNeitherHidesWritesNorBringsDeletedKeysBack() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    String deleted = carts.keyOn(1, 2, 3);
    carts.put(1, deleted, "old");
    cluster.fate = (from, to, frame) -> from == 1 || to == 1 ? 0 : 1;
    cluster.run(400);
    carts.delete(2, deleted);
    for (int i = 0; i < 30; i++) {
      model.put("new" + i, "v");
      assertEquals("-", carts.put(2, "new" + i, "v"));
    }
    cluster.fate =
        (from, to, frame) ->
            from == 2 || to == 2 || PeerFrame.kind(frame, 0) == PeerFrame.COMPARE ? 0 : 1;
    cluster.run(400);
    assertEquals(1, carts.holding(1).keys());
    // A key-only scan compares stamps, but its read repair must write whole values.
    assertEquals(List.copyOf(model.keySet()), scan(1, 0, 0, "", "", ""));
    assertEquals(modelled("", "", ""), scan(1));
  }

  @Test
  void aScanFailsIfAnyPartitionLacksItsQuorumThoughStandInsServeGets() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    String key = carts.keyOn(1, 2, 3);
    carts.put(3, key, "v");
    cluster.kill(cluster.server(1));
    cluster.kill(cluster.server(2));
    cluster.run(400);
    assertEquals("v?", carts.get(3, key));
    String error = scan(3, FORWARDS, 0, "no such prefix", "", "").getFirst();
    assertTrue(
        error.matches(
            "NO_QUORUM: a scan of 'carts' needs 2 of 3 copies of every partition; of partition"
                + " \\d+ this node reaches 1. Try again, or ask another node"),
        error);
  }

  @Test
  void lostQuestionsAreRepeated() {
    fill(MiniKeyspace.carts(operator, false), 20);
    long untilNanos = cluster.now + 100 * MiniCluster.MILLI;
    cluster.fate =
        (from, to, frame) ->
            PeerFrame.kind(frame, 0) == PeerFrame.LIST && cluster.now < untilNanos ? 0 : 2;
    assertEquals(modelled("", "", ""), scan(1));
  }

  @Test
  void scansAreWholeWhileCopiesMove() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    fill(carts, 60);
    operator.join(1);
    assertEquals("OK", operator.ask(1, new MapChange.Leave(2)));
    int duringMoves = 0;
    for (int i = 0; i < 1000 && !operator.map(1).isGone(2); i++) {
      duringMoves += carts.row().isMoving() ? 1 : 0;
      assertEquals(modelled("", "", ""), scan(1));
    }
    assertTrue(duringMoves > 0 && operator.map(1).isGone(2));
    cluster.await(() -> carts.sum(Holding::keys) == 3 * 60, "old copies are removed");
    assertEquals(modelled("", "", ""), scan(6));
  }

  @Test
  void manyPagesAtOnceTakeTurns() {
    fill(MiniKeyspace.carts(operator, false), 40);
    MiniClient client = operator.client(1);
    for (int i = 0; i < 30; i++) {
      client.send(ClientCommand.IN_KEYSPACE, MiniScan.request(0, 0, "key" + i, "", ""));
    }
    for (int i = 0; i < 30; i++) {
      assertEquals(ClientAnswer.PAGE, ClientFrame.command(client.frame(), 0));
    }
    client.send(ClientCommand.IN_KEYSPACE, MiniScan.request(0, 0, "only a prefix"));
    assertTrue(client.text().startsWith("MALFORMED"));
  }
}
