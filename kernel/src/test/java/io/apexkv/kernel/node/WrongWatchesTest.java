package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniWatch.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** No request for a watch stops a node or fills its memory, and each gets one answer. */
final class WrongWatchesTest {
  private static final String TAKEN = "0x1b";

  private final MiniCluster cluster =
      new MiniCluster(1, 1, Configs.SMALL.but().tailBytes(32 << 10).build());
  private final MiniServer server = cluster.elect(1);
  private final MiniClient client = new MiniClient(cluster, server, 1);

  private String watch(long group, long after, int credit, int options, String key) {
    return client.ask(
        ClientCommand.WATCH,
        new Payload().u64(group).u64(after).u32(credit).u8(options).string(key));
  }

  @Test
  void eachMistakeHasItsSentence() {
    assertTrue(
        client.ask(ClientCommand.WATCH, new Payload().u64(1)).startsWith("MALFORMED: WATCH has "));
    assertTrue(watch(1, 0, 0, 8, "k").endsWith("with option 8 a token"));
    assertTrue(watch(1, 0, 0, 16, "k").startsWith("MALFORMED: the options of WATCH are"));
    assertTrue(watch(1, -1, 0, 0, "k").startsWith("MALFORMED: a watch begins after a version"));
    assertEquals(
        "MALFORMED: a credit is at most 16 MiB, this one is 4294967295 bytes",
        watch(1, 0, -1, 0, "k"));
    assertEquals("MALFORMED: a key has 1 to 4096 bytes, this one has none", watch(1, 0, 0, 0, ""));
    assertTrue(watch(1, 0, 0, 1, "k".repeat(4097)).startsWith("TOO_LARGE: a key or prefix"));
    assertEquals("WRONG_GROUP: this node has no group 0", watch(0, 0, 0, 1, ""));
    assertEquals("WRONG_GROUP: this node has no group 2", watch(2, 0, 0, 1, ""));
    assertTrue(
        client.ask(ClientCommand.WATCH_MORE, new Payload()).startsWith("MALFORMED: WATCH_MORE"));
    assertTrue(
        client.ask(ClientCommand.UNWATCH, new Payload().u64(1)).startsWith("MALFORMED: UNWATCH"));
    client.send(ClientCommand.WATCH, 0, MiniWatch.payload("k", NOW, 0));
    assertEquals("UNSUPPORTED: WATCH, WATCH_MORE and UNWATCH need flag 2", client.text());

    ByteBuffer frame = MiniWatch.payload("k", NOW, 0).frame(ClientCommand.WATCH, 2, 77);
    server.kernel.request(cluster.now, 1, frame, 0, frame.capacity());
    server.kernel.request(cluster.now, 1, frame, 0, frame.capacity());
    assertEquals(TAKEN, client.text());
    assertEquals(
        "MALFORMED: this connection has a watch with this sequence already", client.text());
  }

  @Test
  void aKeyOfAnotherGroupAndAWatchOfAnotherConnection() {
    MiniCluster two = new MiniCluster(1, 2);
    MiniServer node = two.elect(1);
    assertEquals(2, node.config.placement().groupOf(ByteBuffer.wrap(new byte[] {'a'}), 0, 1));
    assertEquals(
        "WRONG_GROUP: the key is in group 2", new MiniWatch(two, node, 1, "a", NOW, 0).news());

    assertEquals("", new MiniWatch(cluster, server, 2, "a", NOW, 0).news());
    assertEquals("NOT_FOUND", client.ask(ClientCommand.UNWATCH, new Payload().u32(1)));
  }

  @Test
  void watchesAreBoundedByConnectionAndNodeAndFreedWithTheirConnection() {
    Payload heavy = MiniWatch.payload("k".repeat(31 * 128), NOW, 0); // it counts 32 times
    for (int connection = 2; connection <= 5; connection++) {
      MiniClient greedy = new MiniClient(cluster, server, connection);
      for (int i = 0; i < 256; i++) {
        greedy.send(ClientCommand.WATCH, heavy);
        assertEquals(TAKEN, greedy.text());
      }
      greedy.send(ClientCommand.WATCH, MiniWatch.payload("k", NOW, 0));
      assertEquals("BUSY: a connection has at most 8192 watches; end some", greedy.text());
    }
    assertEquals("BUSY: a node has at most 32768 watches; ask another one", watch(1, 0, 0, 0, "k"));
    server.kernel.connectionClosed(cluster.now, 2);
    assertEquals(TAKEN, watch(1, 0, 0, 0, "k"));
  }

  @Test
  void randomRequestsGetOneAnswerEach() {
    SeededRuns runs = new SeededRuns();
    long[] connections = {1};
    runs.run(
        40,
        random -> {
          MiniClient fuzzer = new MiniClient(cluster, server, ++connections[0]);
          for (int i = 1; i <= 100; i++) {
            client.put("k" + random.nextInt(3), "v".repeat(random.nextInt(2000)));
            int command = ClientCommand.WATCH + random.nextInt(3);
            int sequence = fuzzer.send(command, damaged(random, valid(random, command, i)));
            ByteBuffer answer = fuzzer.frame();
            while (ClientFrame.flags(answer, 0) == ClientFrame.FLAG_FURTHER) {
              runs.mark("further");
              answer = fuzzer.frame();
            }
            assertEquals(sequence, ClientFrame.sequence(answer, 0));
            String text = MiniClient.text(answer);
            boolean isError = ClientFrame.command(answer, 0) == ClientAnswer.ERROR;
            runs.mark(isError ? String.valueOf(ErrorWord.of(text)) : text);
          }
          fuzzer.close();
        });
    runs.assertMarks("0x1b", "0x1c", "MALFORMED", "NOT_FOUND", "OK", "WRONG_GROUP", "further");
    assertEquals("", server.halted);
  }

  private static Payload valid(Random random, int command, int sequence) {
    Payload watch = new Payload().u32(1 + random.nextInt(sequence));
    return switch (command) {
      case ClientCommand.WATCH ->
          MiniWatch.payload(
              random.nextBoolean() ? "k*" : "k1",
              random.nextBoolean() ? NOW : random.nextInt(4000),
              random.nextInt(5000));
      case ClientCommand.WATCH_MORE -> watch.u32(random.nextInt(5000));
      default -> watch;
    };
  }

  private static Payload damaged(Random random, Payload valid) {
    ByteBuffer bytes = valid.frame(0, 0, 0).position(ClientFrame.HEADER_BYTES).slice();
    int at = random.nextInt(bytes.limit());
    return switch (random.nextInt(6)) {
      case 0 -> new Payload().raw(bytes.limit(at));
      case 1 -> valid.u8(at);
      case 2, 3 -> new Payload().raw(bytes.put(at, (byte) random.nextInt()));
      default -> valid;
    };
  }
}
