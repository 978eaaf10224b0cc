package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower is the gateway, and its clients ask the leader. */
final class DirectedRequestsTest {
  private static final String GRANTED = "0x" + Integer.toHexString(ClientAnswer.INDEX);

  private final MiniCluster cluster = new MiniCluster(3, 2);
  private final MiniServer target = cluster.elect(1);
  private final MiniServer gateway = cluster.follower(1);
  private final MiniClient writer = MiniClient.ordered(cluster, target, 1);
  private final String key = cluster.keyOf(1, "k");

  @BeforeEach
  void reachLevel() {
    cluster.electAll();
    cluster.awaitMap();
    cluster.run(1_000);
  }

  private MiniClient client(int connection) {
    return MiniClient.ordered(cluster, gateway, connection);
  }

  private String ask(MiniClient client, int command, Payload payload) {
    client.sendTo(target.node, command, payload);
    return client.text();
  }

  private String capture(MiniClient client, int group) {
    return ask(client, ClientCommand.CAPTURE_CHANGES, new Payload().u64(group).u64(0));
  }

  private int fetchedBytes(MiniClient client) {
    client.sendTo(target.node, ClientCommand.FETCH_CHANGES, new Payload());
    ByteBuffer piece = client.frame();
    assertEquals(ClientAnswer.PIECE, ClientFrame.command(piece, 0), MiniClient.text(piece));
    return ClientFrame.payloadBytes(piece, 0);
  }

  @Test
  void eachConnectionHasItsOwnStream() {
    MiniClient one = client(2);
    MiniClient other = client(3);
    assertEquals(GRANTED, capture(one, 1));
    writer.write(key, "v".repeat(500));
    assertEquals(GRANTED, capture(other, 1));
    assertEquals(0, fetchedBytes(other));
    assertTrue(fetchedBytes(one) > 500);
  }

  @Test
  void onlyItsOwnerEndsAPause() {
    MiniClient owner = client(2);
    ask(owner, ClientCommand.PAUSE_WRITES, new Payload().u64(1_000));
    writer.put(key, "v");
    ask(client(3), ClientCommand.PAUSE_WRITES, new Payload().u64(0));
    cluster.run(50);
    assertFalse(writer.hasAnswer());
    ask(owner, ClientCommand.PAUSE_WRITES, new Payload().u64(0));
    cluster.run(50);
    assertTrue(writer.hasAnswer());
  }

  @Test
  void aClosedConnectionFreesItsStream() {
    for (int id = 2; id < 12; id++) {
      MiniClient client = client(id);
      assertEquals(GRANTED, capture(client, 1));
      client.close();
      cluster.run(5);
    }
  }

  @Test
  void aLostPieceClosesTheConnection() {
    MiniClient client = client(2);
    capture(client, 1);
    writer.write(key, "v");
    cluster.lose(PeerFrame.FORWARD_ANSWER);
    client.sendTo(target.node, ClientCommand.FETCH_CHANGES, new Payload());
    cluster.await(() -> gateway.orders.contains("close 2"), "the gateway gives up");
    assertFalse(client.hasAnswer());
  }

  @Test
  void anIdleStreamEndsAndDoesNotBeginAgain() {
    MiniClient client = client(2);
    capture(client, 1);
    cluster.run(31_000);
    assertBegins("REFUSED: the change stream", capture(client, 2));
    assertEquals("NOT_FOUND", ask(client, ClientCommand.FETCH_CHANGES, new Payload()));
  }

  @Test
  void aRestartedGatewayInheritsNoStream() {
    capture(client(2), 1);
    writer.write(key, "v");
    cluster.restart(gateway);
    cluster.run(1_000);
    MiniClient next = client(3);
    assertEquals(GRANTED, capture(next, 1));
    assertEquals(0, fetchedBytes(next));
  }

  @Test
  void invalidRequestsAreRefused() {
    MiniClient client = client(2);
    assertBegins("UNSUPPORTED", ask(client, ClientCommand.SCRUB, new Payload()));
    Payload tooLong = new Payload().u64(1).u64(1).u64(1).u64(1).u64(1);
    assertBegins("MALFORMED", ask(client, ClientCommand.FETCH_SNAPSHOT, tooLong));
    client.sendTo(9, ClientCommand.DESCRIBE, new Payload());
    assertBegins("BUSY", client.text());

    client.sendTo(target.node, ClientCommand.CAPTURE_CHANGES, new Payload().u64(1).u64(0));
    assertEquals(GRANTED, ask(client, ClientCommand.DESCRIBE, new Payload()));
    assertBegins("BUSY: a connection has one", client.text());
    client.sendTo(6 - target.node - gateway.node, ClientCommand.FETCH_CHANGES, new Payload());
    assertBegins("REFUSED: this connection captures", client.text());
  }

  @Test
  void anOlderLevelForwardsNothing() {
    MiniCluster old = RollingUpgradeTest.released(3, 1);
    MiniClient client = MiniClient.ordered(old, old.server(1), 1);
    client.sendTo(2, ClientCommand.DESCRIBE, new Payload());
    assertEquals(FeatureGate.DIRECTED_REQUESTS.refusal(), client.text());
  }
}
