package io.apexkv.server.loop;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.server.loop.RawSocketClient.Answer;
import io.apexkv.server.net.NetBounds;
import io.apexkv.server.node.Opened;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What many clients together, idle, slow or hostile, may not do to the others. */
@Tag("full")
@Tag("long")
class CrowdTest {

  private static final byte[] HALF_A_HEADER = Arrays.copyOf(RawSocketClient.ping(1), 9);

  private final SkippingClock clock = new SkippingClock();
  @AutoClose private final Opened opened = new Opened();

  private ToyNode start(NetBounds bounds) throws IOException {
    return opened.add(ToyNode.alone(bounds, clock));
  }

  private RawSocketClient connect(ToyNode node) throws IOException {
    return connect(node, 0);
  }

  private RawSocketClient connect(ToyNode node, int receiveBytes) throws IOException {
    return opened.add(new RawSocketClient(node.port, receiveBytes));
  }

  private static void assertServed(RawSocketClient client) throws IOException {
    client.send(RawSocketClient.ping(77));
    assertEquals(77, client.read().sequence());
  }

  /** True if the connection is closed, neatly or not. */
  private static boolean isClosed(RawSocketClient client) throws IOException {
    try {
      return client.ends();
    } catch (SocketException reset) {
      return true;
    }
  }

  @Test
  void whoHasHeldBuffersForLongestWithoutProgressGivesThemToOthers() throws Exception {
    ToyNode node = start(new TestBounds(ToyNode.BOUNDS).withClientBuffers(1 << 20));
    byte[] half = new byte[100_000];
    ClientFrame.header(ByteBuffer.wrap(half), 0, ClientCommand.PUT, 0, 0, 200_000, 1);
    List<RawSocketClient> slow = new ArrayList<>();
    for (int i = 1; i <= 8; i++) { // two buffers each: that is all
      RawSocketClient client = connect(node);
      client.send(half);
      slow.add(client);
      node.kernel.await("opened " + i);
    }
    RawSocketClient other = connect(node);
    other.send(RawSocketClient.frame(ClientCommand.PUT, 5, new byte[190_000]));
    assertEquals(5, other.read().sequence());
    assertTrue(isClosed(slow.getFirst()));
    slow.getLast().send(new byte[100_000 + ClientFrame.HEADER_BYTES]);
    assertEquals(1, slow.getLast().read().sequence(), "the last one to come was left alone");
  }

  /** Answers that a kernel has at once wait for its next flush, and must not fill the heap. */
  @Test
  void aBatchHasABoundHoweverManyAskAtOnce() throws Exception {
    ToyNode node = start(new TestBounds(ToyNode.BOUNDS).withBatch(10));
    ByteBuffer pings = ByteBuffer.allocate(30 * ClientFrame.HEADER_BYTES);
    for (int i = 1; i <= 30; i++) {
      pings.put(RawSocketClient.ping(i));
    }
    List<RawSocketClient> crowd = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      crowd.add(connect(node));
      crowd.getLast().send(pings.array());
    }
    for (RawSocketClient each : crowd) {
      for (int i = 1; i <= 30; i++) {
        assertEquals(i, each.read().sequence());
      }
    }
    assertEquals(10, node.kernel.largestBatch);
  }

  /** The kernel never sees these commands. In one batch, they kept a leader from its heartbeats. */
  @Test
  void aFloodOfConfigGetIsSpreadOverManyBatches() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS);
    List<RawSocketClient> crowd = new ArrayList<>();
    for (int i = 1; i <= 32; i++) {
      crowd.add(connect(node));
      crowd.getLast().send("\r\n".getBytes(US_ASCII));
      node.kernel.await("opened " + i);
    }
    CompletableFuture<Long> held = new CompletableFuture<>();
    CompletableFuture<Boolean> sent = new CompletableFuture<>();
    node.kernel.post(
        host -> {
          held.complete(node.kernel.flushes.get());
          sent.join(); // so the loop finds the whole flood at once
        });
    long flushesBefore = held.get();
    for (RawSocketClient each : crowd) {
      each.send(("CONFIG GET *\r\n".repeat(127) + "QUIT\r\n").getBytes(US_ASCII));
    }
    sent.complete(true);
    for (RawSocketClient each : crowd) {
      assertTrue(new String(each.stream().readAllBytes(), US_ASCII).endsWith("+OK\r\n"));
    }
    long batches = node.kernel.flushes.get() - flushesBefore;
    assertTrue(batches >= crowd.size() - 1, batches + " batches, of which each may have 128");
  }

  @Test
  void aClientThatEndsItsSideIsAnsweredInFullHoweverManyBatchesThatTakes() throws Exception {
    ToyNode node = start(new TestBounds(ToyNode.BOUNDS).withBatch(10));
    ByteBuffer pings = ByteBuffer.allocate(30 * ClientFrame.HEADER_BYTES);
    for (int i = 1; i <= 30; i++) {
      pings.put(RawSocketClient.ping(i));
    }
    RawSocketClient client = connect(node);
    client.send(pings.array());
    client.endOutput();
    for (int i = 1; i <= 30; i++) {
      assertEquals(i, client.read().sequence());
    }
    assertTrue(isClosed(client));
  }

  @Test
  void buffersThatHeldManyAnswersServeOneLargeRequest() throws Exception {
    ToyNode node = start(new TestBounds(ToyNode.BOUNDS).withClientBuffers(4 << 20));
    ByteBuffer mebibyte = ByteBuffer.allocate(1 << 20);
    RawSocketClient deaf = connect(node, 4096);
    deaf.send(RawSocketClient.ping(1));
    deaf.read();
    for (int i = 0; i < 20; i++) { // more than there are buffers, whatever the sockets take
      node.kernel.post(host -> host.reply(1, mebibyte, 0, 1 << 20));
    }
    node.kernel.await("closed 1");
    RawSocketClient other = connect(node);
    other.send(
        RawSocketClient.frame(ClientCommand.PUT, 5, new byte[ClientFrame.MAX_PAYLOAD_BYTES]));
    assertEquals(5, other.read().sequence());
  }

  @Test
  void aFrameIsGivenUpHoweverRegularlySingleBytesOfItCome() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS);
    RawSocketClient dripping = connect(node);
    RawSocketClient other = connect(node);
    dripping.send(HALF_A_HEADER);
    for (int i = 0; i < 3; i++) {
      assertServed(other); // so what was sent before has been read
      clock.skipSeconds(9);
      assertServed(other);
      dripping.send(new byte[1]);
    }
    assertServed(other);
    clock.skipSeconds(9);
    Answer error = dripping.read();
    assertEquals(ClientAnswer.ERROR, error.code());
    assertTrue(error.text().matches("MALFORMED: only the first 12 bytes of a frame came .*"));
    assertTrue(isClosed(dripping));
  }

  /** Its wait for the kernel at the start must not make its answer late. */
  @Test
  void aFrameMayTakeMinutesIfItsBytesFlow() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS);
    RawSocketClient slow = connect(node);
    RawSocketClient other = connect(node);
    byte[] frame = RawSocketClient.frame(ClientCommand.PUT, 5, new byte[500_000]);
    node.kernel.refusing = true;
    slow.send(Arrays.copyOf(frame, 100));
    node.kernel.await("refused 1");
    node.kernel.refusing = false;
    for (int at = 100; at < frame.length; at += 100_000) {
      assertServed(other);
      assertServed(other); // so what was sent before has been read
      clock.skipSeconds(12);
      assertServed(other);
      slow.send(Arrays.copyOfRange(frame, at, Math.min(frame.length, at + 100_000)));
    }
    assertEquals(5, slow.read().sequence());
  }

  @Test
  void aClientThatEndsItsSideAndPausesGetsAllItsAnswers() throws Exception {
    ToyNode node = start(new TestBounds(ToyNode.BOUNDS).withClients(9, 32 << 20, 64 << 20));
    RawSocketClient pausing = connect(node, 4096);
    RawSocketClient other = connect(node);
    ByteBuffer large = ByteBuffer.allocate(1 << 20);
    assertServed(pausing);
    for (int i = 0; i < 12; i++) { // more than the sockets take
      node.kernel.post(host -> host.reply(1, large, 0, 1 << 20));
    }
    CompletableFuture<Boolean> queued = new CompletableFuture<>();
    node.kernel.post(_ -> queued.complete(true));
    queued.get();
    pausing.endOutput();
    node.kernel.await("closed 1");
    clock.skipSeconds(10);
    assertServed(other);
    assertServed(other);
    assertEquals(12 << 20, pausing.stream().readAllBytes().length);
  }

  @Test
  void aClientThatTakesItsAnswersInDropsIsClosed() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS);
    RawSocketClient sipping = connect(node, 4096);
    RawSocketClient other = connect(node);
    ByteBuffer mebibyte = ByteBuffer.allocate(1 << 20);
    sipping.send(RawSocketClient.ping(1));
    sipping.read();
    for (int i = 0; i < 20; i++) {
      node.kernel.post(host -> host.reply(1, mebibyte, 0, 1 << 20));
    }
    for (int i = 0; i < 20 && node.kernel.count("closed 1"::equals) == 0; i++) {
      assertServed(other);
      clock.skipSeconds(15);
      sipping.stream().readNBytes(8192);
      assertServed(other);
    }
    assertEquals(1, node.kernel.count("closed 1"::equals));
  }

  @Test
  void aClientMayBeSilentFromTheStart() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS);
    RawSocketClient silent = connect(node);
    RawSocketClient other = connect(node);
    for (int i = 0; i < 10; i++) {
      assertServed(other);
      clock.skipSeconds(60);
    }
    assertServed(silent);
  }

  @Test
  void whoIsIdleForLongestLosesItsPlaceOnlyWhenAnotherNeedsIt() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS.withPlaces(2, 8));
    RawSocketClient idle = connect(node);
    RawSocketClient busy = connect(node);
    assertServed(idle);
    assertServed(busy);
    RawSocketClient early = connect(node);
    early.send(RawSocketClient.ping(1));
    assertEquals(
        "BUSY: this node is at its limit of 2 client connections; try another node",
        early.read().text());
    assertTrue(isClosed(early));
    clock.skipSeconds(61);
    assertServed(busy);
    assertServed(idle);
    clock.skipSeconds(61);
    assertServed(busy);
    assertServed(connect(node));
    assertTrue(isClosed(idle));
    assertServed(busy);
  }

  private RawSocketClient connectFromElsewhere(ToyNode node) throws IOException {
    return opened.add(new RawSocketClient(node.port, 0, InetAddress.ofLiteral("127.0.0.2")));
  }

  @Test
  void aCallerWithAllPlacesGivesHalfToAnother() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS.withPlaces(4, 8));
    List<RawSocketClient> greedy = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      greedy.add(connect(node));
      assertServed(greedy.getLast());
    }

    for (int i = 0; i < 2; i++) {
      assertServed(connectFromElsewhere(node));
      assertTrue(isClosed(greedy.removeLast()));
    }

    for (RawSocketClient more : List.of(connectFromElsewhere(node), connect(node))) {
      more.send(RawSocketClient.ping(1));
      assertEquals(ClientAnswer.ERROR, more.read().code());
    }
    for (RawSocketClient older : greedy) {
      assertServed(older);
    }
  }

  @Test
  void aStormOfOneCallerDoesNotCloseAnotherThatHasSaidNothingYet() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS.withPlaces(2, 8));
    assertServed(connect(node));
    assertServed(connect(node));
    RawSocketClient slow = connectFromElsewhere(node);

    List<RawSocketClient> storm = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      storm.add(connect(node));
    }
    assertTrue(isClosed(storm.getFirst()));

    assertServed(slow);
  }

  @Test
  void whoAwaitsAnAnswerIsNotIdle() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS.withPlaces(1, 8));
    node.kernel.holding = true;
    RawSocketClient waiting = connect(node);
    waiting.send(RawSocketClient.ping(1));
    node.kernel.await(line -> line.startsWith("request 1 #1"));
    clock.skipSeconds(61);
    RawSocketClient next = connect(node);
    next.send(RawSocketClient.ping(1));
    assertEquals(ClientAnswer.ERROR, next.read().code());
    node.kernel.holding = false;
    assertEquals(1, waiting.read().sequence());
  }

  @Test
  void whenNoFileCanBeOpenedIdleClientsAreClosed() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS);
    RawSocketClient waiting = connect(node);
    waiting.send(RawSocketClient.ping(1));
    waiting.read();
    RawSocketClient idle = connect(node);
    assertServed(idle);
    node.kernel.holding = true;
    waiting.send(RawSocketClient.ping(2));
    node.kernel.await(line -> line.startsWith("request 1 #2"));
    node.makeRoom();
    assertTrue(isClosed(idle));
    node.kernel.holding = false;
    assertEquals(2, waiting.read().sequence());
  }

  @Test
  void hundredsWhoSpeakAnotherProtocolAreAnsweredOrClosedAndOthersServed() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS.withPlaces(100, 8));
    RawSocketClient client = connect(node);
    assertServed(client);
    byte[] http = "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    byte[] tls = {0x16, 3, 1, 2, 0, 1, 0, 1, (byte) 0xFC, 3, 3};
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 300; i++) {
      byte[] bytes = i % 3 == 0 ? http : i % 3 == 1 ? tls : new byte[500];
      if (i % 3 == 2) {
        random.nextBytes(bytes);
      }
      RawSocketClient wrong = connect(node); // and nobody closes it on this side
      wrong.send(bytes);
      if (i % 3 == 0) {
        assertEquals('H', wrong.stream().read());
      } else if (i % 3 == 1) {
        assertEquals(ClientAnswer.ERROR, wrong.read().code());
      }
      if (i % 50 == 0) {
        assertServed(client);
      }
    }
    assertServed(client);
    assertServed(connect(node));
  }

  @Test
  void aStormOfConnectionsLeavesThoseThatAreThereAlone() throws Exception {
    ToyNode node = start(ToyNode.BOUNDS.withPlaces(20, 8));
    RawSocketClient client = connect(node);
    assertServed(client);
    int served = 0;
    int refused = 0;
    int closed = 0;
    for (int round = 0; round < 3; round++) {
      List<RawSocketClient> storm = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        storm.add(connect(node));
      }
      for (RawSocketClient each : storm) {
        try {
          each.send(RawSocketClient.ping(1));
          if (each.read().code() == ClientAnswer.PONG) {
            served++;
          } else {
            refused++;
          }
        } catch (EOFException | SocketException wasInTheWay) {
          closed++;
        }
      }
      assertServed(client);
    }
    assertEquals(19, served);
    assertEquals(600, served + refused + closed);
  }
}
