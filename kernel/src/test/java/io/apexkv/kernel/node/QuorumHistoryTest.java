package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Public bug reports of similar systems, each in its closest form. */
@Tag("full")
class QuorumHistoryTest {
  private static final long YEAR_MILLIS = 365 * 86_400_000L;
  private static final String LARGE = "v".repeat(8000);

  private final MiniCluster cluster = new MiniCluster(5, 1);
  private final MiniOperator operator = new MiniOperator(cluster);

  @AfterEach
  void nobodyHasHalted() {
    for (MiniServer server : cluster.servers) {
      assertTrue(server.isDead || server.halted.isEmpty(), server.node + ": " + server.halted);
    }
  }

  private void kill(int node) {
    cluster.kill(cluster.server(node));
  }

  private void restart(int node) {
    cluster.restart(cluster.server(node));
  }

  private void awaitForgotten(MiniKeyspace carts) {
    cluster.run(10);
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstones are forgotten");
  }

  private static void putAll(MiniKeyspace carts, int node, String value) {
    for (int i = 0; i < 200; i++) {
      String answer = carts.put(node, "key" + i, value);
      assertTrue(answer.startsWith("-"), answer);
    }
  }

  private static void deleteAll(MiniKeyspace carts, int node) {
    for (int i = 0; i < 200; i++) {
      String answer = carts.delete(node, "key" + i);
      assertTrue(answer.startsWith("-"), answer);
    }
  }

  private static void assertAll(MiniKeyspace carts, int node, String value) {
    for (int i = 0; i < 200; i++) {
      assertEquals(value, carts.get(node, "key" + i), "key" + i);
    }
  }

  // Clocks and ties.

  /** scylladb#5619, scylladb#12527: a stamp from the future freezes its key. */
  @Test
  void oneServerThatBootsWithAWrongClockFreezesNoKey() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    String key = carts.keyOn(1, 2, 3);
    carts.put(2, key, "before");
    cluster.server(1).wallAheadMillis = YEAR_MILLIS;
    restart(1);
    String answer = carts.put(1, key, "from the future");
    for (int i = 0; i < 100 && !answer.matches("(UNKNOWN|NO_QUORUM).*"); i++) {
      answer = carts.put(1, key, "from the future");
    }
    cluster.server(1).wallAheadMillis = 0;
    cluster.run(12_000);
    assertEquals("-", carts.delete(2, key), answer);
  }

  /** The same; the write comes in a short cut, and waits for its end. */
  @Test
  void aWriteThatWaitsForTheEndOfACutFreezesNoKey() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    String key = carts.keyOn(1, 2, 3);
    cluster.server(1).wallAheadMillis = YEAR_MILLIS;
    cluster.cutOff(1);
    MiniClient client = operator.client(1);
    carts.send(client, ClientCommand.PUT, key, "from the future");
    cluster.run(5);
    cluster.healAll();
    String answer = MiniKeyspace.text(client);
    cluster.server(1).wallAheadMillis = 0;
    cluster.run(12_000);
    assertEquals("-", carts.delete(2, key), answer);
  }

  /** The same; one clock against one other is a draw. */
  @Test
  void oneWrongClockOnTheSmallSideOfACutFreezesNoKey() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    String key = carts.keyOn(1, 2, 3);
    cluster.server(1).wallAheadMillis = YEAR_MILLIS;
    cluster.cutOff(1, 2);
    String answer = carts.put(1, key, "from the future");
    cluster.server(1).wallAheadMillis = 0;
    cluster.healAll();
    cluster.run(100);
    carts.awaitEqualCopies();
    assertEquals("-", carts.delete(2, key), answer);
  }

  /** The same, for a key of which the server with the wrong clock keeps a hint. */
  @Test
  void aHintFromTheFutureNeitherFreezesItsKeyNorStopsForgetting() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    String key = carts.keyOn(3, 4, 5);
    cluster.server(1).wallAheadMillis = YEAR_MILLIS;
    cluster.cutOff(1, 2);
    String answer = carts.put(1, key, "from the future");
    cluster.server(1).wallAheadMillis = 0;
    cluster.healAll();
    cluster.run(100);
    carts.awaitEqualCopies();
    assertEquals("-", carts.delete(2, key), answer);
    awaitForgotten(carts);
  }

  /** yugabyte-db#10872: cleaning up under a clock that is far ahead. Here all clocks are. */
  @Test
  void aShortJumpOfAllClocksWithoutWritesStopsNoLaterWrite() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    carts.delete(1, "a");
    cluster.wallAheadMillis = YEAR_MILLIS;
    cluster.run(300);
    cluster.wallAheadMillis = 0;
    cluster.run(5000);
    assertEquals("-", carts.put(1, "never written", "v"));
  }

  /** yugabyte-db#10872, with one clock. */
  @Test
  void oneClockFarAheadForgetsNothingEarly() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    cluster.elect(0).wallAheadMillis = YEAR_MILLIS;
    int other = cluster.follower(0).node;
    cluster.run(100);
    deleteAll(carts, other);
    awaitForgotten(carts);
    putAll(carts, other, "v");
  }

  /** scylladb#5619: a clock just inside the bound infects the others. */
  @Test
  void aClockAlmostAMinuteAheadStopsNoWritesOfOthers() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    cluster.server(1).wallAheadMillis = 59_900;
    cluster.server(2).wallAheadMillis = -200;
    cluster.server(3).wallAheadMillis = -200;
    cluster.run(100);
    for (int i = 0; i < 20; i++) {
      carts.put(1, carts.keyOn(1, 4, 5), "v");
      assertEquals("-", carts.put(4, carts.keyOn(2, 3, 4), "v"));
    }
  }

  /** scylladb#14182, scylladb#14063, weaviate#12361: ties, also of a value and a tombstone. */
  @Test
  void tiesEndTheSameEverywhere() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    cluster.cutOff(1, 2);
    for (int i = 0; i < 100; i++) {
      MiniClient left = operator.client(1);
      MiniClient right = operator.client(4);
      carts.send(i % 2 == 0 ? left : right, ClientCommand.PUT, "key" + i, "v");
      carts.send(i % 2 == 0 ? right : left, ClientCommand.DEL, "key" + i);
      MiniKeyspace.text(left);
      MiniKeyspace.text(right);
    }
    cluster.healAll();
    carts.awaitEqualCopies();
    awaitForgotten(carts);
    for (int i = 0; i < 500; i++) {
      assertEquals(i / 5 % 2 == 0 ? "-" : "v", carts.get(1 + i % 5, "key" + i / 5));
    }
  }

  // Tombstones.

  /** scylladb#23712, scylladb#21662: an old hint is replayed after its tombstone is gone. */
  @Test
  void oldHintsOfDeadStandInsBringNothingBack() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    cluster.cutOff(1, 2);
    putAll(carts, 1, "old");
    kill(1);
    kill(2);
    cluster.healAll();
    deleteAll(carts, 3);
    cluster.run(5000);
    restart(1);
    restart(2);
    carts.awaitEqualCopies();
    awaitForgotten(carts);
    assertAll(carts, 1, "-");
  }

  /** scylladb#3560, scylladb#8970, weaviate#4945, riak_kv#311, riak_kv#1777. */
  @Test
  void aCopyThatMissedDeletionsBringsNothingBack() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    putAll(carts, 1, "old");
    kill(3);
    deleteAll(carts, 1);
    cluster.run(5000);
    restart(3);
    carts.awaitServed();
    assertAll(carts, 3, "-");
    awaitForgotten(carts);
    assertEquals(0, carts.sum(Holding::keys));
  }

  /** bitcask#82, riak_kv#996, riak_kv#1336, riak_kv#1813: restarts while tombstones are reaped. */
  @Test
  void restartsDuringForgettingBringNothingBackAndLoseNoNewValue() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    for (int round = 0; round < 5; round++) {
      putAll(carts, 1, "v" + round);
      assertAll(carts, 2, "v" + round);
      deleteAll(carts, 3);
      cluster.run(250 * round);
      List.of(cluster.servers).forEach(cluster::restart);
      carts.awaitServed();
      assertAll(carts, 4, "-");
    }
    awaitForgotten(carts);
    assertEquals(0, carts.sum(Holding::keys));
  }

  /** scylladb#14823, scylladb#20788, OpenRiak/riak_kv#49: keys move away, die, and move back. */
  @Test
  void partitionsThatMoveBackBringNothingBack() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    putAll(carts, 1, "old");
    operator.join(1);
    cluster.await(() -> carts.row().partitionsHeldBy(6) != 0, "the move ends");
    deleteAll(carts, 1);
    assertEquals("OK", operator.ask(1, new MapChange.Leave(6)));
    cluster.await(() -> operator.map(1).isGone(6), "it has left");
    kill(6);
    awaitForgotten(carts);
    for (int node = 1; node <= 5; node++) {
      restart(node);
    }
    carts.awaitServed();
    assertAll(carts, 2, "-");
    assertEquals(0, carts.sum(Holding::keys));
  }

  /** scylladb#3560 and koutendb#62: a server comes back from an older copy of its disk. */
  @Test
  void anOlderDiskBringsNothingBack() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    putAll(carts, 1, "old");
    cluster.run(50);
    TreeMap<FileId, byte[]> backup = new TreeMap<>();
    cluster.server(3).files.forEach((file, bytes) -> backup.put(file, bytes.clone()));
    deleteAll(carts, 1);
    awaitForgotten(carts);
    cluster.server(3).files.clear();
    cluster.server(3).files.putAll(backup);
    restart(3);
    cluster.run(2000);
    assertTrue(cluster.server(3).halted.contains("older copy"));
    kill(3);
    assertEquals("OK", operator.ask(1, new MapChange.Replace(3)));
    operator.join(1);
    cluster.await(() -> carts.row().partitionsHeldBy(6) != 0, "the move ends");
    assertAll(carts, 6, "-");
    assertEquals(0, carts.sum(Holding::keys));
  }

  // Moves.

  /** scylladb#19835, scylladb#20558: hints for a server that leaves. */
  @Test
  void hintsForALeavingCopyArrive() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    operator.join(1);
    operator.settle(1);
    cluster.cutOff(1, 2);
    putAll(carts, 1, "v");
    assertEquals("OK", operator.ask(3, new MapChange.Leave(4)));
    cluster.run(1000);
    cluster.healAll();
    cluster.await(() -> operator.map(3).isGone(4), "it has left");
    kill(4);
    carts.awaitEqualCopies();
    assertAll(carts, 3, "v");
  }

  /** scylladb#22811, scylladb#5319: a server that leaves has hints, and restarts meanwhile. */
  @Test
  void hintsOfALeavingStandInArrive() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    operator.join(1);
    operator.settle(1);
    cluster.cutOff(1, 2);
    putAll(carts, 1, "v");
    assertEquals("OK", operator.ask(3, new MapChange.Leave(1)));
    assertEquals("OK", operator.ask(3, new MapChange.Replace(2)));
    kill(2);
    operator.join(3);
    cluster.healAll();
    restart(1);
    cluster.await(() -> operator.map(3).isGone(1), "it has left");
    kill(1);
    carts.awaitEqualCopies();
    assertAll(carts, 3, "v");
  }

  /** scylladb#24980, scylladb#2081, scylladb#8205: writes and hints while a server is replaced. */
  @Test
  void writesDuringAReplacementArrive() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    kill(4);
    kill(5);
    putAll(carts, 1, "v");
    assertEquals("OK", operator.ask(1, new MapChange.Replace(5)));
    operator.join(1);
    restart(4);
    carts.awaitEqualCopies();
    assertAll(carts, 6, "v");
  }

  /** The new copy is filled from the one that missed the write. */
  @Test
  void aNewCopyDoesNotTrustOneStaleSource() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    cluster.fate =
        (from, to, frame) -> {
          int kind = PeerFrame.kind(frame, 0);
          return to == 3 && (kind == PeerFrame.ASK || kind == PeerFrame.COMPARE_ANSWER) ? 0 : 1;
        };
    putAll(carts, 1, "v");
    kill(2);
    cluster.run(400);
    assertEquals("OK", operator.ask(1, new MapChange.Replace(2)));
    operator.join(1);
    cluster.fate =
        (from, to, frame) ->
            from == 1 && PeerFrame.kind(frame, 0) == PeerFrame.COMPARE_ANSWER ? 0 : 1;
    cluster.run(2000);
    assertTrue(carts.row().isMoving(), "the move waits for server 1");
    cluster.healAll();
    cluster.await(() -> carts.row().partitionsOn(2) == 0, "the move ends");
    kill(1);
    cluster.run(400);
    assertAll(carts, 3, "v");
  }

  /** scylladb#4488, scylladb#11805: an old server dies during a bootstrap. */
  @Test
  void anOldServerThatDiesDuringAMoveStopsNoWrite() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    putAll(carts, 1, "old");
    holdFills();
    operator.join(1);
    cluster.await(() -> carts.row().isMoving(), "the move begins");
    kill(2);
    putAll(carts, 1, "v");
    assertAll(carts, 3, "v");
  }

  /** scylladb#965: new servers die during their bootstrap. All old copies are well. */
  @Test
  void newServersThatDieDuringAMoveStopNoWrite() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    putAll(carts, 1, "old");
    holdFills();
    operator.join(1);
    operator.join(1);
    cluster.await(() -> carts.row().partitionsComingTo(7) != 0, "the move begins");
    kill(6);
    kill(7);
    cluster.run(5000);
    putAll(carts, 1, "v");
  }

  /** scylladb#965 and scylladb#4488 together: one new server dies, and one old one. */
  @Test
  void aNewAndAnOldServerThatDieDuringAMoveStopNoWrite() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    putAll(carts, 1, "old");
    holdFills();
    operator.join(1);
    cluster.await(() -> carts.row().isMoving(), "the move begins");
    kill(6);
    kill(2);
    cluster.run(5000);
    putAll(carts, 1, "v");
  }

  private void holdFills() {
    cluster.fate =
        (from, to, frame) -> from > 5 && PeerFrame.kind(frame, 0) == PeerFrame.COMPARE ? 0 : 1;
  }

  // Disks.

  /** dynomite#678: a peer goes down, or its disk hangs, while requests are under way. */
  @Test
  void aCopyWhoseDiskHangsStopsNobodyElse() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    cluster.server(3).diskHeld = true;
    for (int round = 0; round < 5; round++) {
      putAll(carts, 1, round + LARGE);
    }
    assertAll(carts, 2, 4 + LARGE);
    kill(3);
    cluster.server(3).diskHeld = false;
    restart(3);
    carts.awaitEqualCopies();
  }

  // Dropped and made again.

  /** scylladb#6096, scylladb#3073: hints of a dropped keyspace, whose name is used again. */
  @Test
  void hintsOfADroppedKeyspaceDoNotReachItsSuccessor() {
    MiniKeyspace old = MiniKeyspace.carts(operator, true);
    cluster.cutOff(1, 2);
    putAll(old, 1, "old");
    kill(1);
    kill(2);
    cluster.healAll();
    assertEquals("OK", operator.ask(3, new MapChange.DropKeyspace(old.row().id())));
    KeyspaceSettings settings = new KeyspaceSettings("carts", 3, 2, 2, true, 500);
    MapChange create = new MapChange.CreateKeyspace(settings);
    MiniClient.assertBegins("REFUSED: server 1 does not answer", operator.ask(3, create));
    restart(1);
    restart(2);
    cluster.run(500);
    assertEquals("OK", operator.ask(3, create));
    cluster.run(2000);
    assertAll(old, 1, "-");
    assertEquals(0, old.sum(Holding::keys) + old.sum(Holding::hints));
  }

  /** scylladb#12373, #14757, #18490, #28151: a drop during a repair and a bootstrap. */
  @Test
  void aDropDuringRepairAndBootstrapLeavesNothing() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    kill(3);
    putAll(carts, 1, LARGE);
    operator.join(1);
    restart(3);
    cluster.await(() -> carts.row().isMoving(), "the move begins");
    cluster.run(40);
    assertEquals("OK", operator.ask(1, new MapChange.DropKeyspace(carts.row().id())));
    cluster.run(5);
    restart(2);
    cluster.run(3000);
    for (MiniServer server : cluster.servers) {
      assertEquals(0, server.quorumItems());
    }
  }
}
