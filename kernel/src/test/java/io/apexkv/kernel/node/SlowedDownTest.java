package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.kit.Configs;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that is faster than the disks is slowed down, and not refused. */
final class SlowedDownTest {

  private static final String VALUE = "x".repeat(8000);
  private static final Limits SHORT_LOG = Configs.SMALL.but().logBudgetBytes(512 << 10).build();

  private MiniCluster cluster = new MiniCluster(3, 1, SHORT_LOG);
  private MiniServer leader = cluster.elect(1);
  private final MiniServer follower = cluster.follower(1);

  /** Clients that write whenever their server takes a request. Returns how many got OK. */
  private int flood(MiniServer server, int clients, int millis, IntConsumer eachMilli) {
    List<MiniClient> all = new ArrayList<>();
    LinkedHashSet<Integer> turns = new LinkedHashSet<>();
    for (int i = 0; i < clients; i++) {
      all.add(MiniClient.ordered(cluster, server, i + 1));
      turns.add(i);
    }
    int[] sent = new int[clients];
    for (int milli = 0; milli < millis; milli++) {
      eachMilli.accept(milli);
      for (Integer turn : List.copyOf(turns)) {
        while (server.kernel.takesRequest(turn + 1, Integer.MAX_VALUE)) {
          all.get(turn).put("k" + turn, VALUE);
          assertTrue(++sent[turn] < 5_000, "writes are refused at once after " + milli + " ms");
          turns.addLast(turn);
        }
      }
      cluster.step();
    }
    eachMilli.accept(-1);
    int written = 0;
    for (int i = 0; i < clients; i++) {
      assertTrue(sent[i] > 0, "each client gets its turn");
      for (int left = sent[i]; left > 0; left--, written++) {
        assertEquals("OK", all.get(i).text());
      }
    }
    return written;
  }

  /** Writes until the log is full, while a snapshot hangs. Returns the refusal. */
  private String fillLog(MiniClient client) {
    leader.snapshotsHeld = true;
    for (int i = 0; i < 1000; i++) {
      client.put("k", VALUE);
      cluster.run(1_100);
      String answer = client.text();
      if (!answer.equals("OK")) {
        return answer;
      }
    }
    throw new AssertionError("the log is never full");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFloodOnSlowDisksIsNeverRefused(boolean atLeader) {
    IntConsumer slowDisks =
        milli -> {
          for (MiniServer server : cluster.servers) {
            server.diskHeld = milli > 0 && milli % 10 != 0;
          }
        };
    int written = flood(atLeader ? leader : follower, 20, 1_500, slowDisks);
    assertTrue(
        (long) written * VALUE.length() > 3 * SHORT_LOG.logBudgetBytes(), written + " writes");
    cluster.assertEqualReplicas(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writesGoOnDuringASnapshotThatTakesLongerThanARequestMay(boolean atLeader) {
    int millis = (int) (2 * Timing.DEFAULT.patienceNanos() / MiniCluster.MILLI);
    flood(atLeader ? leader : follower, 1, millis, milli -> leader.snapshotsHeld = milli >= 0);
    assertTrue(leader.traced("WRITES_WAIT 1") > 0);
  }

  @Test
  void manyWritersNeverFillTheLogDuringASlowSnapshot() {
    cluster = new MiniCluster(3, 1, SHORT_LOG.but().tailBytes(128 << 10).build());
    leader = cluster.elect(1);
    flood(leader, 10, 8_000, milli -> leader.snapshotsHeld = milli >= 0);
    assertEquals(0, leader.traced("LOG_FULL"));
  }

  @Test
  @Tag("full")
  void theLogStaysBoundedHoweverLongASnapshotAdvances() {
    MiniClient client = MiniClient.ordered(cluster, leader, 1);
    for (int milli = 0; milli < 12_000; milli++) {
      crawl(milli);
      if (milli % 25 == 0) {
        client.put("k", VALUE);
      }
      cluster.step();
    }
    long maxBytes = 2 * SHORT_LOG.logBudgetBytes() + 3L * SHORT_LOG.walSegmentBytes();
    for (MiniServer server : cluster.servers) {
      long bytes = server.bytesOf(FileId.Kind.WAL);
      assertTrue(bytes > SHORT_LOG.logBudgetBytes() && bytes <= maxBytes, bytes + " bytes");
    }
  }

  /** The disks end one operation of a snapshot every two seconds, until the flood is over. */
  private void crawl(int milli) {
    for (MiniServer server : cluster.servers) {
      server.snapshotsHeld = milli >= 0 && milli % 2_000 != 1_999;
    }
  }

  @Test
  @Tag("full")
  void forwardedWritesGoOnBeyondTheBudgetWhileASnapshotAdvances() {
    flood(follower, 20, 3_500, this::crawl);
    assertTrue(leader.traced("LOG_FULL") > 0);
    cluster.assertEqualReplicas(1);
  }

  @ParameterizedTest
  @Tag("full")
  @ValueSource(ints = {4, 16})
  void aLibraryGetsEachAnswerBeforeItLeavesTheNodeWhileASnapshotAdvances(int maxUnderWay) {
    MiniClient library = new MiniClient(cluster, leader, 1);
    ArrayDeque<Integer> askedAt = new ArrayDeque<>();
    int unread = 0;
    for (int milli = 0; milli < 28_000 / maxUnderWay; milli++) {
      crawl(milli);
      for (; askedAt.size() < maxUnderWay; unread++) {
        askedAt.addLast(milli);
      }
      for (; unread > 0 && leader.kernel.takesRequest(1, unread * VALUE.length()); unread--) {
        library.put("k", VALUE);
      }
      cluster.step();
      assertTrue(milli - askedAt.getFirst() < 1_500, "no answer at " + milli + " ms");
      for (; library.hasAnswer(); askedAt.removeFirst()) {
        assertEquals("OK", library.text());
      }
    }
    assertTrue(leader.traced("LOG_FULL") > 0);
  }

  @Test
  void aWriteThatWaitsHoldsUpItsOwnConnectionAlone() {
    MiniClient writer = new MiniClient(cluster, leader, 1);
    MiniClient reader = new MiniClient(cluster, leader, 2);
    int sent = sendUntilOneWaits(writer);
    writer.put("k", "last");
    writer.get("k");
    reader.get("other");
    assertFalse(leader.kernel.takesRequest(1, 0));
    assertTrue(leader.kernel.takesRequest(2, Integer.MAX_VALUE));
    for (int i = 0; i <= sent; i++) {
      assertEquals("OK", writer.text());
    }
    assertEquals("last", writer.text());
    assertEquals("NOT_FOUND", reader.text());
    assertTrue(leader.kernel.takesRequest(1, Integer.MAX_VALUE));
  }

  @Test
  void whatWaitsAtADeposedLeaderGoesToTheNextOneInItsOrder() {
    cluster.isolate(leader);
    sendUntilOneWaits(new MiniClient(cluster, leader, 1));
    MiniClient client = MiniClient.ordered(cluster, leader, 2);
    client.put("a", "1");
    client.get("a");
    client.put("a", "2");
    client.get("a");
    cluster.electAnother(1, leader);
    cluster.healAll();
    for (String answer : List.of("OK", "1", "OK", "2")) {
      assertEquals(answer, client.text());
    }
  }

  @Test
  void whenTheLogStaysFullWritesAreRefusedAtOnceUntilThereIsRoom() {
    MiniClient client = new MiniClient(cluster, leader, 1);
    assertTrue(fillLog(client).startsWith("BUSY: the log reached its budget of 524288 bytes"));
    cluster.run(1_000);
    client.put("k", VALUE);
    cluster.step();
    assertTrue(client.hasAnswer());
    assertTrue(client.text().startsWith("BUSY: the log reached its budget"));
    assertEquals(VALUE, client.read("k"));

    leader.snapshotsHeld = false;
    cluster.run(100);
    client.write("k", "v");
    assertEquals(1, leader.traced("LOG_FULL 1"), "once");
    cluster.assertEqualReplicas(1);
  }

  /** Returns how many writes it has sent, all in one batch. */
  private int sendUntilOneWaits(MiniClient client) {
    int sent = 0;
    for (; sent < 100 && leader.traced("WRITES_WAIT") == 0; sent++) {
      client.put("k", VALUE);
      leader.kernel.flush(cluster.now);
    }
    assertEquals(1, leader.traced("WRITES_WAIT"));
    return sent;
  }
}
