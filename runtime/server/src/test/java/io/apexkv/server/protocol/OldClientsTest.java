package io.apexkv.server.protocol;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.server.loop.RawSocketClient;
import io.apexkv.server.loop.RawSocketClient.Answer;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.Opened;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The frames of an old client, on a real node with four groups. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OldClientsTest {

  private static final int GROUPS = 4;
  private static final int KEYS = 24;

  @AutoClose private final Opened opened = new Opened();
  private ApexClient today;
  private String address;
  private int port;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    NodeSettings usual = RunningNode.formatted(temporary, 1, RunningNode.members(1), GROUPS);
    port = usual.port();
    address = "127.0.0.1:" + port;
    Compatibility old = new Compatibility(Compatibility.DEFAULT.heldLevel(), true);
    opened.add(RunningNode.start(usual.withCompatibility(old)));
    today = opened.add(ApexClient.builder(address).timeout(Duration.ofMinutes(1)).build());
    for (int i = 0; i < KEYS; i++) {
      today.delete(key(i)); // each group has a leader after this
    }
  }

  private static String key(int number) {
    return "order:{" + number + "}:total";
  }

  /** Each request has a connection of its own, because a node must need no memory of a client. */
  private Answer ask(int command, int flags, ByteBuffer payload) throws IOException {
    return ask(RawSocketClient.frame(command, flags, 7, bytes(payload)));
  }

  private static byte[] bytes(ByteBuffer whole) {
    byte[] bytes = new byte[whole.capacity()];
    whole.get(0, bytes);
    return bytes;
  }

  private Answer ask(byte[] frame) throws IOException {
    try (RawSocketClient client = new RawSocketClient(port)) {
      client.send(frame);
      return client.read();
    }
  }

  private long open() throws IOException {
    Answer answer = ask(ClientCommand.OPEN_SESSION, 0, ByteBuffer.allocate(16).putLong(1));
    assertEquals(ClientAnswer.SESSION, answer.code());
    assertEquals(7, answer.sequence());
    return ByteBuffer.wrap(answer.payload()).getLong();
  }

  /** Sets a key if it is absent, so a second application would answer CAS_FAILED. */
  private Answer create(long session, int number, String key) throws IOException {
    ByteBuffer payload = ByteBuffer.allocate(43 + key.length());
    payload.putLong(1).putLong(session).putLong(number).putLong(1).put((byte) ClientCommand.CAS);
    payload.putInt(key.length()).put(key.getBytes(US_ASCII));
    return ask(ClientCommand.COMMAND, 0, payload.put((byte) 0).putInt(1).put((byte) 'v'));
  }

  private static String string(ByteBuffer from) {
    byte[] bytes = new byte[from.getInt()];
    from.get(bytes);
    return new String(bytes, US_ASCII);
  }

  @Test
  void aDescribeWithoutAFlagGetsVersionOne() throws IOException {
    ByteBuffer first =
        ByteBuffer.wrap(ask(ClientCommand.DESCRIBE, 0, ByteBuffer.allocate(0)).payload());
    assertEquals(0x0001_01_00, first.getInt(), "version 1, serving");
    assertEquals(1, first.getInt(), "node");
    assertEquals(RunningNode.CLUSTER.high(), first.getLong());
    assertEquals(RunningNode.CLUSTER.low(), first.getLong());
    assertEquals(today.describe().bootCounter(), first.getLong());
    assertEquals(today.describe().diskMode(), string(first.position(first.position() + 56)));
    assertEquals(1, first.getInt(), "partitions");
    assertEquals(List.of(1, 1, address), List.of(first.getInt(), first.getInt(), string(first)));
    assertEquals(GROUPS, first.getInt());
    for (int group = 1; group <= GROUPS; group++) {
      assertEquals(group, first.getLong());
      assertEquals(3 << 24, first.getInt(), "it leads");
      assertEquals(1, first.getInt(), "leader");
      first.position(first.position() + 32);
    }
    assertFalse(first.hasRemaining());

    for (int flag = 1; flag <= 2; flag++) {
      byte[] second = ask(ClientCommand.DESCRIBE, flag, ByteBuffer.allocate(0)).payload();
      assertEquals(2, ByteBuffer.wrap(second).getShort());
    }
  }

  @Test
  void oneSessionWritesEachKeyOnceWhereTodaysClientsLookForIt() throws IOException {
    long session = open();
    for (int i = 0; i < KEYS; i++) {
      assertEquals(ClientAnswer.OK, create(session, i + 1, key(i)).code());
      assertEquals("v", today.get(key(i)).orElseThrow());
    }
    for (int i = 0; i < KEYS; i++) {
      assertEquals(ClientAnswer.OK, create(session, i + 1, key(i)).code(), "the old answer");
    }
    assertEquals(ClientAnswer.CAS_FAILED, create(session, KEYS + 1, key(0)).code());
  }

  @Test
  void renewalsReachEachPartAndNoPartComesBackAfterItsEnd() throws IOException {
    long session = open();
    MultiGroupSessions frames = new MultiGroupSessions(Placement.dealt(GROUPS), () -> 0);
    for (int partition = 0; partition < GROUPS; partition++) {
      assertEquals(
          "BUSY: the number is beyond the session's window",
          ask(bytes(frames.renew(partition, session))).text());
    }
    ask(ClientCommand.CLOSE_SESSION, 0, ByteBuffer.allocate(16).putLong(1).putLong(session));
    for (int i = 0; i < KEYS; i++) {
      String refusal = create(session, i + 1, key(i) + ":late").text();
      assertTrue(refusal.startsWith("SESSION_EXPIRED"), refusal);
    }
  }
}
