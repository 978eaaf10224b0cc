package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Requests without flags are answered in their order: {@code docs/reference/wire-protocol.md},
 * Order.
 */
final class OrderedAnswersTest {

  private static final String LARGE = "v".repeat(8_000);

  private final MiniCluster cluster =
      new MiniCluster(
          3, 2, Configs.SMALL.but().pendingBytes(128 << 10).connectionBytes(128 << 10).build());
  private final MiniServer server = cluster.elect(1);
  private final MiniClient client = MiniClient.ordered(cluster, server, 1);

  /** A key of each group. */
  private final String[] keys = {cluster.keyOf(1, "key"), cluster.keyOf(2, "key")};

  OrderedAnswersTest() {
    cluster.elect(2);
    client.put(keys[0], "one");
    client.write(keys[1], "two");
    assertEquals("OK", client.text());
  }

  /** Keeps a group from committing anything on this server, until all is healed. */
  private void hold() {
    assertEquals(server, cluster.leader(1));
    cluster.fate = (sender, receiver, frame) -> sender == server.node ? 0 : 1;
  }

  @Test
  void whateverIsAnsweredAtOnceWaitsForItsTurn() {
    hold();
    client.put(keys[0], "1");
    client.send(ClientCommand.PING);
    client.send(0x77);
    client.send(ClientCommand.PUT, 0x80, new Payload());
    client.get("");
    client.send(ClientCommand.METRICS);
    client.open(7, 0);
    client.send(ClientCommand.DESCRIBE);
    cluster.run(20);
    assertFalse(client.hasAnswer());
    cluster.healAll();
    assertEquals("OK", client.text());
    assertEquals("PONG", client.text());
    assertTrue(client.text().startsWith("UNSUPPORTED: no command"));
    assertTrue(client.text().startsWith("UNSUPPORTED: a flag is unknown"));
    assertTrue(client.text().startsWith("MALFORMED: "));
    assertEquals("0x16", client.text());
    assertTrue(client.text().startsWith("WRONG_GROUP: "));
    assertEquals(new MiniClient.Answer(10, "0x30"), client.answer());
  }

  @Test
  void groupsDoNotOvertakeEachOther() {
    for (int i = 0; i < 300; i++) {
      String key = keys[i * 7 % 3 % 2];
      if (i % 5 == 0) {
        client.put(key, "v" + i);
      } else {
        client.get(key);
      }
      if (i % 20 == 0) {
        cluster.step();
      }
    }
    for (int i = 0; i < 300; i++) {
      assertEquals(3 + i, client.answer().sequence());
    }
  }

  /** What holds if a connection mixes them. */
  @Test
  void answersToRequestsWithTheFlagComeBetweenTheOthersAtAnyTime() {
    hold();
    client.put(keys[0], "1");
    client.send(ClientCommand.PING, ClientFrame.FLAG_REDIRECT, new Payload());
    client.send(ClientCommand.PING);
    client.send(ClientCommand.PING, ClientFrame.FLAG_REDIRECT | 1, new Payload());
    client.send(ClientCommand.PING, 1, new Payload());
    cluster.run(5);
    cluster.healAll();
    int[] order = {4, 6, 3, 5, 7};
    for (int sequence : order) {
      assertEquals(sequence, client.answer().sequence());
    }
  }

  @Test
  void whoDidNotAskForARedirectGetsNone() {
    for (MiniServer each : cluster.servers) {
      MiniClient anywhere = MiniClient.ordered(cluster, each, 5);
      for (int flags = 0; flags <= 1; flags++) {
        anywhere.send(ClientCommand.GET, flags, new Payload().string(keys[0]));
        anywhere.send(ClientCommand.GET, flags, new Payload().string(keys[1]));
        assertEquals("one", anywhere.text());
        assertEquals("two", anywhere.text());
      }
    }
  }

  @Test
  void aGroupWithoutALeaderHoldsUpTheConnection() {
    MiniServer lost = cluster.elect(2);
    assertNotEquals(server, lost, "leaders are spread");
    cluster.isolate(lost);
    client.get(keys[1]);
    client.get(keys[0]);
    cluster.run(50);
    assertFalse(client.hasAnswer());
    assertEquals("two", client.text(), "another one leads");
    assertEquals("one", client.text());
  }

  /**
   * Two chunks of 256 blocks are for what waits. A large answer has 32 blocks, and a quarter of all
   * is left to others.
   */
  @Test
  void earlyAnswersAreBounded() {
    client.put(keys[1], LARGE);
    client.text();
    MiniServer second = cluster.elect(2);
    cluster.assertEqualReplicas(1);
    MiniClient there = MiniClient.ordered(cluster, second, 9);
    cluster.disconnect(server.node, second.node);
    int available = second.config.memory().available();
    there.get(keys[0]);
    for (int i = 0; i < 50; i++) {
      there.get(keys[1]);
    }
    cluster.run(20);
    assertFalse(there.hasAnswer());
    assertEquals(List.of("pause 9"), second.orders);
    assertEquals(available - 2, second.config.memory().available());
    cluster.connectAll();
    assertEquals("one", there.text());
    for (int i = 0; i < 50; i++) {
      String expected =
          i < 11 ? LARGE : "BUSY: too many answers wait for an earlier one; read again";
      assertEquals(new MiniClient.Answer(2 + i, expected), there.answer());
    }
    assertEquals(List.of("pause 9", "resume 9"), second.orders);
    assertEquals(available - 1, second.config.memory().available(), "but for the new connection");
  }

  /** BUSY would promise that the transaction was not applied. */
  @Test
  void resultsWithoutRoomAreUnknown() {
    client.put(keys[1], LARGE);
    client.text();
    MiniServer second = cluster.elect(2);
    MiniClient there = MiniClient.ordered(cluster, second, 9);
    cluster.disconnect(server.node, second.node);
    there.get(keys[0]);
    for (int i = 0; i < 20; i++) {
      MiniTransaction.send(there, "GET " + keys[1]);
    }
    cluster.run(20);
    cluster.connectAll();
    for (int i = 0; i < 20; i++) {
      there.frame();
    }
    assertEquals(
        "UNKNOWN: no room for the transaction's results; under a session, send it again",
        there.text());
  }

  /** Each takes a block of 256 bytes, and a quarter of the 512 blocks is for one connection. */
  @Test
  void smallAnswersCountForTheMemoryThatTheyTake() {
    hold();
    client.put(keys[0], "1");
    for (int i = 0; i < 128; i++) {
      client.send(ClientCommand.PING);
    }
    cluster.step();
    assertEquals(List.of(), server.orders);
    client.send(ClientCommand.PING);
    cluster.step();
    assertEquals(List.of("pause 1"), server.orders);
    cluster.healAll();
    assertEquals("OK", client.text());
    cluster.step();
    assertEquals(List.of("pause 1", "resume 1"), server.orders);
  }

  /** Its client may have given up waiting, and would take it for the answer to its next request. */
  @Test
  void insteadOfALateAnswerTheConnectionIsClosed() {
    for (int millis : new int[] {4_400, 4_600}) {
      holdOtherDisks(true);
      client.put(keys[0], "late");
      cluster.run(millis);
      holdOtherDisks(false);
      cluster.run(50);
      assertEquals(millis < 4_500, client.hasAnswer());
      server.answers.clear();
    }
    assertEquals(List.of("close 1"), server.orders);
  }

  private void holdOtherDisks(boolean held) {
    for (MiniServer each : cluster.servers) {
      each.diskHeld = held && each != server;
    }
  }

  @Test
  void aConnectionThatClosesLeavesNothing() {
    cluster.run(500); // the founding has ended
    hold();
    int available = server.config.memory().available();
    client.put(keys[0], "1");
    client.send(ClientCommand.PING);
    cluster.run(2);
    client.close();
    cluster.healAll();
    cluster.run(50);
    assertEquals(available, server.config.memory().available());
    assertFalse(client.hasAnswer());
  }
}
