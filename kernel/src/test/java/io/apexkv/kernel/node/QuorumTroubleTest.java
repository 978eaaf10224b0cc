package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Quorum keyspaces with wrong clocks, full memory and malformed frames. */
@Tag("full")
class QuorumTroubleTest {
  private static final long HOUR_MILLIS = 3_600_000;

  private static MiniKeyspace create(MiniCluster cluster) {
    return MiniKeyspace.carts(new MiniOperator(cluster), true);
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void aNodeWithAWrongClockStampsNothingAndIsReported() {
    MiniCluster cluster = new MiniCluster(3, 1);
    MiniKeyspace carts = create(cluster);
    cluster.server(3).wallAheadMillis = HOUR_MILLIS;
    assertContains("NO_QUORUM: this node's clock differs", carts.put(3, "a", "from the future"));
    assertEquals("-", carts.put(1, "a", "v"));
    assertEquals("v", carts.get(3, "a"));
    cluster.run(100);
    KeyspaceReport.Clock seen = cluster.server(1).kernel.keyspaceReport().clocks().getLast();
    assertTrue(Math.abs(HOUR_MILLIS - seen.aheadMillis()) < 5, seen::toString);
  }

  /** The warning with which the documentation begins. */
  @Test
  void withSkewTheFirstOfTwoWritesMayWinUntilTheServersHaveHeardEachOther() {
    MiniCluster cluster = new MiniCluster(4, 1);
    MiniKeyspace carts = create(cluster);
    String key = carts.keyOn(1, 2, 3);
    cluster.server(1).wallAheadMillis = 1000;
    cluster.fate = (from, to, frame) -> PeerFrame.kind(frame, 0) == PeerFrame.HOLDINGS ? 0 : 1;
    assertEquals("-", carts.put(1, key, "first"));
    assertEquals("-", carts.put(4, key, "second"));
    assertEquals("first", carts.get(2, key));

    cluster.healAll();
    assertEquals("-", carts.put(1, key, "third"));
    cluster.run(70);
    assertEquals("-", carts.put(4, key, "fourth"));
    assertEquals("fourth", carts.get(2, key));
  }

  @Test
  void aWriteThatWouldLoseByMoreThanAMinuteIsNotAcknowledged() {
    MiniCluster cluster = new MiniCluster(5, 1); // two could stand in
    MiniKeyspace carts = create(cluster);
    cluster.wallAheadMillis = HOUR_MILLIS;
    cluster.run(100);
    assertEquals("-", carts.put(1, "a", "from the future"));
    cluster.lose(PeerFrame.APPEND); // so no map tells the servers to stamp ahead of their clocks
    cluster.wallAheadMillis = 0;
    cluster.run(100);
    assertContains("has this key with a stamp more than a minute newer", carts.put(1, "a", "v"));
    assertEquals("-", carts.put(1, "b", "v"));
  }

  @Test
  void aFullKeyspaceRefusesValuesAndTakesDeletions() {
    MiniCluster cluster = new MiniCluster(3, 1, Configs.SMALL, EngineFactory.MEMORY, 48);
    MiniKeyspace carts = create(cluster);
    String large = "v".repeat(8000);
    int stored = fill(carts, 1, "key", 8000);
    assertContains("has no room in its memory", carts.put(1, "one more", large));
    for (int i = 0; i < stored; i++) {
      assertEquals("-", carts.delete(2, "key" + i));
    }
    assertEquals("-", carts.put(3, "again", large));
    for (MiniServer server : cluster.servers) {
      assertEquals(0, server.traced("MEMORY_OVERFLOWS"));
    }
  }

  /** Writes values through a node until it is refused; returns how many were taken. */
  private static int fill(MiniKeyspace carts, int node, String prefix, int valueBytes) {
    int stored = 0;
    while (carts.put(node, prefix + stored, "v".repeat(valueBytes)).startsWith("-")) {
      stored++;
    }
    return stored;
  }

  @Test
  void aCopyWithoutRoomForValuesStillTakesTombstonesSoThatForgettingGoesOn() {
    MiniCluster cluster = new MiniCluster(3, 1, Configs.SMALL, EngineFactory.MEMORY, 80);
    MiniKeyspace carts =
        new MiniKeyspace(
            new MiniOperator(cluster), new KeyspaceSettings("carts", 3, 3, 1, false, 500));
    cluster.isolate(cluster.server(3));
    int left = fill(carts, 1, "left", 8000);
    int right = fill(carts, 3, "right", 8000);
    cluster.healAll();
    cluster.await(() -> carts.holding(3).steps().lacksMemory(), "it says that it is full");

    cluster.fate =
        (from, to, frame) -> to == 3 && PeerFrame.kind(frame, 0) == PeerFrame.ASK ? 0 : 1;
    for (int i = 0; i < left + right; i++) {
      assertEquals("-", carts.delete(1, i < left ? "left" + i : "right" + (i - left)));
    }
    cluster.healAll();
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstones are forgotten");
    assertEquals(0, cluster.server(3).traced("MEMORY_OVERFLOWS"));
  }

  @Test
  void hintsLeaveTheMemoryThatTheirDeliveryNeeds() {
    MiniCluster cluster = new MiniCluster(5, 1, Configs.SMALL, EngineFactory.MEMORY, 80);
    MiniKeyspace carts = create(cluster);
    cluster.fate = (from, to, frame) -> (from <= 2) == (to <= 2) ? 1 : 0;
    cluster.run(400);
    assertTrue(fill(carts, 1, "key", 8000) > 50);
    assertEquals("-", carts.put(1, carts.keyOn(1, 2, 3), "v".repeat(8000)), "it needs no hint");
    cluster.healAll();
    carts.awaitEqualCopies();
    assertEquals("-", carts.put(1, "more", "v".repeat(8000)));
  }

  @Test
  void aMoveToAServerWithTooLittleMemoryIsGivenUp() {
    MiniCluster cluster = new MiniCluster(3, 1);
    MiniOperator operator = new MiniOperator(cluster);
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    for (int i = 0; i < 1000; i++) {
      carts.put(1, "key" + i, "v".repeat(8000));
    }
    cluster.chunksOfNewcomers = 44;
    operator.join(1);
    cluster.await(() -> carts.row().epoch() == 3, "the move ends");
    assertEquals(0, carts.row().partitionsOn(4));
    carts.delete(1, "key0");
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstones are forgotten");
    assertEquals(3, carts.row().epoch());
  }

  @Test
  void aWriteThatIsOnItsWayToTheDiskWhenTheKeyspaceIsDroppedIsRemovedToo() {
    for (int millis = 0; millis < 8; millis++) {
      MiniCluster cluster = new MiniCluster(3, 1);
      MiniOperator operator = new MiniOperator(cluster);
      MiniKeyspace carts = MiniKeyspace.carts(operator, false);
      MiniClient.Payload drop =
          new MiniClient.Payload().raw(MapCodec.encode(new MapChange.DropKeyspace(1)));
      operator.client(1).send(ClientCommand.CHANGE_MAP, drop);
      cluster.run(millis);
      carts.send(operator.client(1), ClientCommand.PUT, "a", "v");
      cluster.run(1000);
      for (MiniServer server : cluster.servers) {
        assertEquals(0, server.quorumItems());
      }
    }
  }

  @Test
  void readsOfLargeValuesWaitForRoomAndAllSucceed() {
    MiniCluster cluster = new MiniCluster(3, 1, Configs.SMALL, EngineFactory.MEMORY, 48);
    MiniKeyspace carts = create(cluster);
    carts.put(1, "a", "v".repeat(8000));
    MiniClient client = new MiniClient(cluster, cluster.server(1), 1000);
    long before = cluster.now;
    for (int i = 0; i < 200; i++) {
      carts.send(client, ClientCommand.GET, "a");
    }
    for (int i = 0; i < 200; i++) {
      assertEquals(8000, MiniKeyspace.text(client).length());
    }
    assertTrue(cluster.now - before < 100 * MiniCluster.MILLI);
  }

  /** Much of the memory is free, but in blocks that are too small for a large value. */
  @Test
  void aRepairThatFindsNoSlabDoesNotStallTheServer() {
    Limits limits = Configs.SMALL.but().maxValueBytes(60_000).logBudgetBytes(64 << 20).build();
    MiniCluster cluster = new MiniCluster(2, 1, limits, EngineFactory.MEMORY, 256 << 10, 44);
    MiniKeyspace carts =
        new MiniKeyspace(
            new MiniOperator(cluster), new KeyspaceSettings("carts", 2, 2, 1, false, 500));
    int small = fill(carts, 1, "small", 8000);
    for (int i = 0; i < small; i += i % 4 == 1 ? 3 : 1) {
      assertEquals("-", carts.delete(1, "small" + i));
    }
    cluster.isolate(cluster.server(2));
    fill(carts, 1, "left", 60_000);
    fill(carts, 2, "right", 60_000);
    cluster.healAll();
    cluster.run(2000);
    assertEquals(0, cluster.server(1).traced("MEMORY_OVERFLOWS"));
    assertEquals("-", carts.delete(1, "left0"));
  }

  /** Each frame is a real one in which some bytes were changed. */
  @Test
  void noFrameOfAPeerStopsANode() {
    MiniCluster cluster = new MiniCluster(3, 1);
    MiniKeyspace carts = create(cluster);
    cluster.fate =
        (from, to, frame) -> to == 2 && PeerFrame.kind(frame, 0) == PeerFrame.ASK ? 0 : 1;
    for (int i = 0; i < 20; i++) {
      carts.put(1, "key" + i, "value");
    }
    Random random = new Random(1);
    Crc crc = new Crc();
    cluster.fate =
        (from, to, frame) -> {
          int length = frame.getInt(0);
          if (PeerFrame.kind(frame, 0) >= PeerFrame.HOLDINGS && random.nextInt(4) == 0) {
            int bodyBytes =
                Math.min(length - PeerFrame.HEADER_BYTES, random.nextBoolean() ? 64 : length);
            frame.put(PeerFrame.HEADER_BYTES + random.nextInt(bodyBytes), (byte) random.nextInt());
            PeerFrame.seal(
                frame, 0, length - (random.nextInt(8) == 0 ? random.nextInt(bodyBytes) : 0), crc);
          }
          return 1;
        };
    MiniClient client = MiniClient.ordered(cluster, cluster.server(1), 1000);
    for (int i = 0; i < 8_000; i++) {
      if (i % 3 == 0) {
        carts.send(client, ClientCommand.PUT, "key" + random.nextInt(500), "value");
      } else {
        carts.send(
            client,
            i % 3 == 1 ? ClientCommand.GET : ClientCommand.DEL,
            "key" + random.nextInt(500));
      }
      cluster.step();
    }
    assertTrue(cluster.server(2).traced("FRAME_DROPPED") > 100);
    cluster.assertNobodyHalted();
  }
}
