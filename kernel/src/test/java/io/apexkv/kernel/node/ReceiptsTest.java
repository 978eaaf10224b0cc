package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pipelined requests: {@code docs/reference/wire-protocol.md}, Receipts. */
final class ReceiptsTest {
  private static final String RECEIPT = "0x3f";
  private static final int PIPELINED = ClientFrame.FLAG_PIPELINED;

  private MiniCluster cluster = new MiniCluster(3, 2);
  private final String key = cluster.keyOf(1, "key");
  private long connections;

  private MiniClient connect(boolean toLeader) {
    cluster.electAll();
    cluster.run(1_000);
    MiniServer server = toLeader ? cluster.elect(1) : cluster.follower(1);
    return MiniClient.ordered(cluster, server, ++connections);
  }

  private void put(MiniClient client, String value) {
    client.send(ClientCommand.PUT, PIPELINED, new Payload().string(key).string(value));
  }

  private void get(MiniClient client) {
    client.send(ClientCommand.GET, PIPELINED, new Payload().string(key));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyLaterReadSeesAWriteThatHasOnlyItsReceipt(boolean atLeader) {
    MiniClient writer = connect(atLeader);
    MiniClient reader = connect(true);
    MiniClient atReplica = connect(false);
    MiniClient across = connect(true);
    writer.write(key, "old");
    cluster.holdDisks(true);
    put(writer, "new");
    assertEquals(RECEIPT, writer.text());

    reader.get(key);
    atReplica.send(ClientCommand.GET, ClientFrame.FLAG_REPLICA, new Payload().string(key));
    MiniTransaction.send(across, "GET " + key + "; GET " + cluster.keyOf(2, "key"));
    cluster.run(20);
    cluster.holdDisks(false);
    assertEquals("new", reader.text());
    assertEquals("new", atReplica.text());
    assertTrue(MiniTransaction.answer(across).contains("new"));
    assertEquals("OK", writer.text());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReadWithAReceiptIsNotSentToTheNextLeader(boolean atLeader) {
    MiniClient reader = connect(atLeader);
    MiniClient writer = connect(true);
    MiniServer leader = cluster.elect(1);
    cluster.holdDisks(true);
    writer.put(key, "uncommitted");
    get(reader);
    assertEquals(RECEIPT, reader.text());

    cluster.isolate(leader);
    cluster.holdDisks(false);
    cluster.electAnother(1, leader);
    cluster.healAll();
    assertBegins("NO_LEADER: ", reader.text());
  }

  @Test
  void noLaterWritePassesDeferredReadsWithReceipts() {
    String old = "o".repeat(8_000);
    MiniClient writer = connect(true);
    writer.write(key, old);
    List<MiniClient> readers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      readers.add(MiniClient.ordered(cluster, cluster.elect(1), ++connections));
    }
    for (int i = 0; i < 200; i++) {
      readers.forEach(this::get);
    }
    writer.write(key, "new");
    for (MiniClient reader : readers) {
      for (int i = 0; i < 2 * 200; i++) {
        assertTrue(List.of(RECEIPT, old).contains(reader.text()), "answer " + i);
      }
    }
  }

  @Test
  void forwardedReadsThatFillTheWayBackAllGetTheirValue() {
    String large = "v".repeat(4_000);
    MiniClient reader = connect(false);
    put(reader, large);
    for (int i = 0; i < 40; i++) {
      get(reader);
    }
    for (int values = 0; values < 40; ) {
      String answer = reader.text();
      assertTrue(List.of(RECEIPT, "OK", large).contains(answer), answer);
      values += answer.equals(large) ? 1 : 0;
    }
  }

  @Test
  void aGroupWithoutALeaderDelaysOnlyTheFirstPipelinedRequest() {
    MiniClient client = connect(false);
    cluster.isolate(cluster.follower(1));
    cluster.run(2_000);
    put(client, "waits");
    cluster.run(20);
    assertFalse(client.hasAnswer());
    assertBegins("NO_LEADER: ", client.text());

    put(client, "fails at once");
    cluster.run(2);
    assertTrue(client.hasAnswer());
    assertBegins("NO_LEADER: ", client.text());
    cluster.healAll();
    cluster.run(2_000);
    put(client, "is served");
    assertEquals(RECEIPT, client.text());
    assertEquals("OK", client.text());
  }

  @Test
  void aPipelinedExpireDoesNotFailBecauseItsValueHasGrown() {
    MiniClient client = connect(true);
    client.put(key, "v".repeat(2_000));
    MiniTransaction.send(client, "EXPIRE " + key + " #99000");
    assertEquals("OK", client.text());
    assertEquals(ErrorCause.VALUES_GREW.message(), client.text());

    client.put(key, "v".repeat(4_000));
    Payload expire = MiniTransaction.append(new Payload(), "EXPIRE " + key + " #99000");
    client.send(ClientCommand.TXN, PIPELINED, expire);
    assertEquals(RECEIPT, client.text());
    assertEquals("OK", client.text());
    assertEquals("0x19", client.text());
  }

  @Test
  void atLevel4NoReceiptReachesAPeer() {
    cluster = RollingUpgradeTest.released(3, 2);
    MiniClient client = connect(false);
    put(client, "v");
    assertEquals("OK", client.text());
  }
}
