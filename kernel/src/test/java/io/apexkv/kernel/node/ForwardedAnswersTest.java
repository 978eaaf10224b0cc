package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Answers to forwarded requests that are more than one message to the peer can carry. A chunk has
 * 64 KiB, of which 32 KiB are left to an append, and a value here 8,000 bytes: three answers fill a
 * message, and six a backlog.
 */
final class ForwardedAnswersTest {

  private static final String VALUE = "v".repeat(8_000);
  private static final String BUSY = "BUSY: too many answers wait to be sent to node ";

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniServer leader = cluster.elect(1);
  private final MiniServer follower = cluster.follower(1);
  private final MiniClient client = MiniClient.ordered(cluster, follower, 1);

  private void read(int times) {
    for (int i = 0; i < times; i++) {
      client.get("k");
    }
  }

  /** Lets everything through but frames with large answers, of which it counts the copies. */
  private int[] dropAnswers() {
    int[] dropped = {0};
    cluster.fate =
        (sender, receiver, frame) -> {
          boolean isAnswer = PeerFrame.kind(frame, 0) == PeerFrame.FORWARD_ANSWER;
          dropped[0] += isAnswer ? 1 : 0;
          return isAnswer ? 0 : 1;
        };
    return dropped;
  }

  @Test
  void allArriveInOrderAndSoon() {
    client.write("k", VALUE);
    read(9);
    client.put("k", "small");
    read(1);
    long asked = cluster.now;
    for (int i = 0; i < 9; i++) {
      assertEquals(new MiniClient.Answer(2 + i, VALUE), client.answer());
    }
    assertEquals(new MiniClient.Answer(11, "OK"), client.answer(), "it overtakes nothing");
    assertEquals(new MiniClient.Answer(12, "small"), client.answer());
    assertTrue(cluster.now - asked < 20 * MiniCluster.MILLI);
  }

  @Test
  void beyondTheBacklogReadsAreRefusedAndSentAgain() {
    client.write("k", VALUE);
    int[] refused = countRefusals();
    read(40);
    for (int i = 0; i < 40; i++) {
      assertEquals(new MiniClient.Answer(2 + i, VALUE), client.answer());
    }
    assertTrue(refused[0] >= 40 - 3 - 6, refused[0] + " refusals");
  }

  @Test
  void manyRefusedReadsAreSentAgainAFewAtATime() {
    client.write("k", VALUE);
    int[] refused = countRefusals();
    List<MiniClient> readers = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      readers.add(MiniClient.ordered(cluster, follower, 2 + i));
      readers.getLast().get("k");
    }
    cluster.run(20);
    assertEquals("NOT_FOUND", client.read("other"));
    assertTrue(readers.stream().filter(MiniClient::hasAnswer).count() < 100);
    for (MiniClient reader : readers) {
      assertEquals(VALUE, reader.text());
    }
    assertTrue(refused[0] < 800, refused[0] + " refusals");
  }

  /** It would see what its client has written after it. */
  @Test
  void aRefusedReadWhoseKeyWasWrittenBehindItIsNotSentAgain() {
    client.write("k", VALUE);
    read(12);
    client.put("k", "later");
    for (int i = 0; i < 9; i++) {
      assertEquals(VALUE, client.text());
    }
    for (int i = 0; i < 3; i++) {
      assertEquals(
          "BUSY: the leader of group 1 had no room for the answer; read again", client.text());
    }
    assertEquals("OK", client.text());
  }

  @Test
  void answersNeverKeepRaftFromSpeaking() {
    client.write("k", VALUE);
    MiniServer[] followers = {follower, cluster.server(6 - leader.node - follower.node)};
    MiniClient[] clients = {client, MiniClient.ordered(cluster, followers[1], 1)};
    List.of(followers).forEach(each -> each.traces.clear());
    for (int round = 0; round < 1000; round++) {
      for (MiniClient each : clients) {
        each.get("k");
        each.get("k");
        each.get("k");
        each.get("k");
      }
      cluster.step();
      followers[0].answers.clear();
      followers[1].answers.clear();
    }
    assertEquals(leader, cluster.leader(1));
    assertEquals(1, leader.kernel.view(1).term());
    assertEquals(0, followers[0].traced("PRE_CANDIDATE") + followers[1].traced("PRE_CANDIDATE"));
  }

  /**
   * The entry of a CAS with two large values has twice the bytes that answers usually leave free.
   */
  @Test
  void answersDoNotKeepALargeEntryFromBeingSent() {
    int appendBytes = 8 << 10;
    Limits limits = Configs.SMALL.but().appendBytes(appendBytes).build();
    MiniCluster loaded = new MiniCluster(3, 1, limits);
    MiniServer itsLeader = loaded.elect(1);
    MiniClient writer = new MiniClient(loaded, itsLeader, 1);
    writer.put("k", VALUE);
    writer.text();
    writer.put("read", VALUE.substring(0, 5_000));
    writer.text();
    List<MiniClient> readers = new ArrayList<>();
    for (MiniServer server : loaded.servers) {
      if (server != itsLeader) {
        readers.add(MiniClient.ordered(loaded, server, 2));
      }
    }
    for (int millis = 0; millis < 200; millis++) {
      for (MiniClient reader : readers) {
        for (int i = 0; i < 12; i++) {
          reader.get("read");
        }
      }
      if (millis == 20) {
        writer.compareAndSet("k", VALUE, VALUE);
      }
      loaded.step();
    }
    assertTrue(writer.hasAnswer());
  }

  @Test
  void aKernelWithABacklogAsksForTime() {
    client.write("k", VALUE);
    read(9);
    cluster.await(() -> leader.kernel.nextDeadlineNanos() == cluster.now + MiniCluster.MILLI, "it");
    for (int i = 0; i < 9; i++) {
      assertEquals(VALUE, client.text());
    }
    assertTrue(leader.kernel.nextDeadlineNanos() > cluster.now + MiniCluster.MILLI);
  }

  @Test
  void whatIsKeptForAPeerDiesWithItsConnection() {
    client.write("k", VALUE);
    int[] dropped = dropAnswers();
    read(12);
    cluster.await(() -> dropped[0] > 0, "a first message is sent");
    client.close(); // or they would be sent again
    cluster.disconnect(leader.node, follower.node);
    int before = dropped[0];
    assertTrue(before < 12);
    cluster.connect(leader.node, follower.node);
    cluster.run(10);
    assertEquals(before, dropped[0]);
  }

  @Test
  void aNodeIsDrainedWhenItsBacklogIsSent() {
    client.write("k", VALUE);
    int[] dropped = dropAnswers();
    read(12);
    cluster.await(() -> dropped[0] > 0, "a first message is sent");
    leader.kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.await(() -> leader.traced("DRAINED") == 1, "drained");
    assertEquals(12, dropped[0]);
  }

  @Test
  void resultsWithoutRoomAreUnknownAndNoneIsLeftOut() {
    client.write("k", VALUE);
    for (int i = 0; i < 30; i++) {
      MiniTransaction.send(client, "INCR n #1; GET k");
    }
    int unknown = 0;
    for (int i = 1; i <= 30; i++) {
      String answer = MiniTransaction.answer(client);
      if (answer.startsWith("UNKNOWN: no room for the transaction's results")) {
        unknown++;
      } else {
        assertEquals("THEN #" + i + " " + VALUE, answer);
      }
    }
    assertTrue(unknown > 0);
    assertEquals("THEN 30", MiniTransaction.run(client, "GET n"));
  }

  /** From now on, its one element counts the reads that the leader refuses. */
  private int[] countRefusals() {
    int[] refused = {0};
    cluster.fate =
        (sender, receiver, frame) -> {
          String text = StandardCharsets.ISO_8859_1.decode(frame.duplicate()).toString();
          refused[0] += text.contains(BUSY + follower.node) ? 1 : 0;
          return 1;
        };
    return refused;
  }
}
