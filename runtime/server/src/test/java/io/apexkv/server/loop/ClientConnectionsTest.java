package io.apexkv.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.server.loop.RawSocketClient.Answer;
import io.apexkv.server.net.NetBounds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What clients send, whole and broken, over real sockets. */
class ClientConnectionsTest {

  private ToyNode node;
  private RawSocketClient client;

  @BeforeEach
  void start() throws IOException {
    start(ToyNode.BOUNDS);
  }

  private void start(NetBounds bounds) throws IOException {
    node = ToyNode.alone(bounds);
    client = new RawSocketClient(node.port);
  }

  private void restart(NetBounds bounds) throws Exception {
    stop();
    start(bounds);
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    node.close();
  }

  @Test
  void pipelinedRequestsAreDeliveredInOrderAndAnswered() throws Exception {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (int i = 0; i < 10_000; i++) {
      all.writeBytes(RawSocketClient.ping(i));
    }
    client.send(all.toByteArray());
    for (int i = 0; i < 10_000; i++) {
      Answer answer = client.read();
      assertEquals(ClientAnswer.PONG, answer.code());
      assertEquals(i, answer.sequence());
    }
    assertEquals(1, node.kernel.count(line -> line.startsWith("opened")));
  }

  @Test
  void aFrameThatComesByteByByteIsDeliveredWhole() throws Exception {
    byte[] frame = RawSocketClient.frame(ClientCommand.GET, 5, new byte[] {0, 0, 0, 1, 'k'});
    for (byte b : frame) {
      client.send(new byte[] {b});
    }
    assertEquals(5, client.read().sequence());
    node.kernel.await(line -> line.startsWith("request 1 #5 21 "));
  }

  @Test
  void theLargestFrameIsDeliveredWholeBetweenSmallOnes() throws Exception {
    client.send(RawSocketClient.ping(1));
    client.send(
        RawSocketClient.frame(ClientCommand.PUT, 2, new byte[ClientFrame.MAX_PAYLOAD_BYTES]));
    client.send(RawSocketClient.ping(3));
    for (int i = 1; i <= 3; i++) {
      assertEquals(i, client.read().sequence());
    }
    int bytes = ClientFrame.HEADER_BYTES + ClientFrame.MAX_PAYLOAD_BYTES;
    node.kernel.await(line -> line.startsWith("request 1 #2 " + bytes + " "));
  }

  @Test
  void lostFramingIsAnsweredAfterTheAnswersOwedAndCloses() throws Exception {
    client.send(RawSocketClient.ping(1));
    byte[] broken = RawSocketClient.ping(2);
    broken[1] = 'X';
    client.send(broken);
    assertEquals(ClientAnswer.PONG, client.read().code());
    Answer error = client.read();
    assertEquals(ClientAnswer.ERROR, error.code());
    assertEquals(
        "MALFORMED: a frame begins with the magic number a9ecbd10, but got a958bd10", error.text());
    assertTrue(client.ends());
    node.kernel.await("closed 1");
    assertEquals(1, node.kernel.count(line -> line.startsWith("request")));
  }

  @Test
  void anOversizedPayloadIsRefusedByItsHeader() throws Exception {
    byte[] header = RawSocketClient.ping(77);
    ByteBuffer.wrap(header).putInt(8, ClientFrame.MAX_PAYLOAD_BYTES + 1);
    client.send(header);
    Answer error = client.read();
    assertEquals(77, error.sequence());
    assertEquals(
        "TOO_LARGE: a payload is at most 2097152 bytes, but the header says 2097153", error.text());
    assertTrue(client.ends());
  }

  @Test
  void anotherProtocolIsToldWhatIsSpokenHere() throws Exception {
    client.send(new byte[] {0x16, 3, 1}); // TLS
    Answer error = client.read();
    assertEquals(ClientAnswer.ERROR, error.code());
    assertEquals(
        "MALFORMED: the first byte of a connection is 0xA9 (client protocol), 0x00 (another"
            + " server) or text (Redis), but got 0x16, which begins TLS; this node has none",
        error.text());
    assertTrue(client.ends());
    assertEquals(0, node.kernel.count(line -> line.startsWith("opened")));
    String http = answerTo("GET / HTTP/1.1\r\n\r\n");
    assertTrue(http.startsWith("HTTP/1.1 400 Bad Request\r\n"), http);
    assertEquals(0, node.kernel.count(line -> line.startsWith("request")));
  }

  @Test
  void commandsThatNeedNoKernelLeaveRoomForOthers() throws Exception {
    try (RawSocketClient redis = new RawSocketClient(node.port)) {
      long before = node.kernel.flushes.get();
      redis.send(("\n".repeat(20_000) + "QUIT\r\n").getBytes(StandardCharsets.US_ASCII));
      assertEquals(5, redis.stream().readAllBytes().length);
      assertTrue(node.kernel.flushes.get() - before >= 20_000 / 128, "the loop went on in between");
    }
  }

  private String answerTo(String text) throws IOException {
    try (RawSocketClient stranger = new RawSocketClient(node.port)) {
      stranger.send(text.getBytes(StandardCharsets.US_ASCII));
      return new String(stranger.stream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void aPausedConnectionDeliversNothingUntilItIsResumed() throws Exception {
    client.send(RawSocketClient.ping(1));
    client.read();
    node.kernel.post(host -> host.pauseReading(1));
    try (RawSocketClient other = new RawSocketClient(node.port)) {
      other.send(RawSocketClient.ping(1));
      other.read(); // a batch later: the pause has been seen
      client.send(RawSocketClient.ping(2));
      other.send(RawSocketClient.ping(3));
      other.read();
      assertEquals(0, node.kernel.count(line -> line.startsWith("request 1 #2")));
    }
    node.kernel.post(host -> host.resumeReading(1));
    assertEquals(2, client.read().sequence());
  }

  @Test
  void aClientThatEndsItsSideStillGetsItsAnswers() throws Exception {
    node.kernel.holding = true;
    client.send(RawSocketClient.ping(1));
    client.send(RawSocketClient.ping(2));
    client.endOutput();
    node.kernel.await(line -> line.startsWith("request 1 #2"));
    assertEquals(0, node.kernel.count("closed 1"::equals));
    node.kernel.holding = false;
    assertEquals(1, client.read().sequence());
    assertEquals(2, client.read().sequence());
    assertTrue(client.ends());
    node.kernel.await("closed 1");
  }

  @Test
  void furtherAnswersToOneRequestDoNotCountAsTheAnswerToAnother() throws Exception {
    client.send(RawSocketClient.ping(1));
    client.read();
    node.kernel.holding = true;
    client.send(RawSocketClient.ping(2));
    client.endOutput();
    node.kernel.await(line -> line.startsWith("request 1 #2"));
    ByteBuffer further = ByteBuffer.allocate(ClientFrame.HEADER_BYTES);
    ClientFrame.header(further, 0, ClientAnswer.VALUE, ClientFrame.FLAG_FURTHER, 1, 0, 1);
    for (int i = 0; i < 3; i++) {
      node.kernel.post(host -> host.reply(1, further, 0, ClientFrame.HEADER_BYTES));
      assertEquals(1, client.read().sequence());
    }
    node.kernel.holding = false;
    assertEquals(2, client.read().sequence());
    assertTrue(client.ends());
  }

  @Test
  void theKernelMayCloseAConnectionOnceItsAnswersAreWritten() throws Exception {
    client.send(RawSocketClient.ping(1));
    node.kernel.await(line -> line.startsWith("request 1 #1"));
    Logger logger = (Logger) LoggerFactory.getLogger("io.apexkv.server.net.Clients");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(lines);
    node.kernel.post(host -> host.closeConnection(1));
    assertEquals(1, client.read().sequence());
    assertTrue(client.ends());
    logger.detachAppender(lines);
    logger.setLevel(null);
    assertTrue(lines.list.getFirst().getFormattedMessage().contains("an answer came too late"));
    node.kernel.await("closed 1");
    assertEquals(1, node.kernel.count("closed 1"::equals));
  }

  @Test
  void noReplyFollowsTheOrderToClose() throws Exception {
    node.kernel.holding = true;
    client.send(RawSocketClient.ping(1));
    node.kernel.await(line -> line.startsWith("request 1 #1"));
    ByteBuffer answer = ByteBuffer.allocate(ClientFrame.HEADER_BYTES);
    ClientFrame.header(answer, 0, ClientAnswer.OK, 0, 1, 0, 1);
    node.kernel.post(
        host -> {
          host.closeConnection(1);
          host.reply(1, answer, 0, ClientFrame.HEADER_BYTES);
        });
    assertTrue(client.ends());
  }

  @Test
  void aResetConnectionIsClosedForTheKernelOnce() throws Exception {
    client.send(RawSocketClient.ping(1));
    client.read();
    client.reset();
    node.kernel.await("closed 1");
    try (RawSocketClient next = new RawSocketClient(node.port)) {
      next.send(RawSocketClient.ping(1));
      next.read();
      node.kernel.await("opened 2");
    }
    node.kernel.await("closed 2");
    assertEquals(1, node.kernel.count("closed 1"::equals));
  }

  @Test
  void aFrameThatNeverEndsIsGivenUpWithAWord() throws Exception {
    restart(ToyNode.PATIENT_UNTIL_GREETED);
    byte[] half = Arrays.copyOf(RawSocketClient.ping(1), 9);
    client.send(half);
    Answer error = client.read();
    assertEquals("MALFORMED: only the first 9 bytes of a frame came in time", error.text());
    assertTrue(client.ends());
    node.kernel.await("closed 1");
  }

  @Test
  void onlyARequestThatAsksForItIsToldThatItsBytesArrive() throws Exception {
    byte[] plain = RawSocketClient.frame(ClientCommand.PUT, 1, new byte[3]);
    sendSlowly(plain, ClientFrame.HEADER_BYTES);
    assertNotEquals(ClientAnswer.PROGRESS, client.read().code());

    byte[] asking =
        RawSocketClient.frame(ClientCommand.PUT, ClientFrame.FLAG_PROGRESS, 2, new byte[200]);
    client.send(Arrays.copyOf(asking, ClientFrame.HEADER_BYTES));
    for (int at = ClientFrame.HEADER_BYTES; !client.hasBytes(); at++) {
      client.send(new byte[] {asking[at]});
      Thread.sleep(20);
    }
    Answer progress = client.read();
    assertEquals(ClientAnswer.PROGRESS, progress.code());
    assertEquals(2, progress.sequence());
  }

  private void sendSlowly(byte[] frame, int firstBytes) throws Exception {
    client.send(Arrays.copyOf(frame, firstBytes));
    for (int at = firstBytes; at < frame.length; at++) {
      Thread.sleep(110);
      client.send(new byte[] {frame[at]});
    }
  }

  @Test
  void anIdleClientIsKept() throws Exception {
    restart(ToyNode.PATIENT_UNTIL_GREETED);
    client.send(RawSocketClient.ping(1));
    client.read();
    try (RawSocketClient witness = new RawSocketClient(node.port)) {
      witness.send(Arrays.copyOf(RawSocketClient.ping(1), 9));
      witness.read();
      assertTrue(witness.ends()); // it was given up: so the patience has passed
    }
    client.send(RawSocketClient.ping(2));
    assertEquals(2, client.read().sequence());
  }

  @Test
  void oneConnectionTooManyIsToldSoAndOthersStay() throws Exception {
    try (ToyNode small =
            ToyNode.alone(new TestBounds(ToyNode.BOUNDS).withClients(1, 1 << 20, 64 << 20));
        RawSocketClient first = new RawSocketClient(small.port);
        RawSocketClient second = new RawSocketClient(small.port)) {
      first.send(RawSocketClient.ping(1));
      first.read();
      second.send(RawSocketClient.ping(1));
      assertEquals(
          "BUSY: this node is at its limit of 1 client connections; try another node",
          second.read().text());
      assertTrue(second.ends());
      first.send(RawSocketClient.ping(2));
      assertEquals(2, first.read().sequence());
    }
  }

  @Test
  void fromAClientThatDoesNotReadNothingMoreIsTakenAndInTheEndItIsClosed() throws Exception {
    restart(ToyNode.PATIENT_UNTIL_GREETED);
    ByteBuffer mebibyte = ByteBuffer.allocate(1 << 20);
    ClientFrame.header(mebibyte, 0, ClientAnswer.VALUE, 0, 1, (1 << 20) - 16, 9);
    client.send(RawSocketClient.ping(1));
    client.read();
    for (int i = 0; i < 20; i++) { // more than any socket buffers
      node.kernel.post(host -> host.reply(1, mebibyte, 0, 1 << 20));
    }
    client.send(RawSocketClient.ping(2));
    node.kernel.await("closed 1"); // not read for the whole patience
    assertTrue(node.kernel.count(line -> line.startsWith("request 1 #2")) <= 1);
    try (RawSocketClient other = new RawSocketClient(node.port)) {
      other.send(RawSocketClient.ping(3));
      assertEquals(3, other.read().sequence());
    }
  }

  @Test
  void aClientThatReadsLateGetsEverything() throws Exception {
    ByteBuffer mebibyte = ByteBuffer.allocate(1 << 20);
    ClientFrame.header(mebibyte, 0, ClientAnswer.VALUE, 0, 1, (1 << 20) - 16, 9);
    client.send(RawSocketClient.ping(1));
    client.read();
    for (int i = 0; i < 20; i++) {
      node.kernel.post(host -> host.reply(1, mebibyte, 0, 1 << 20));
    }
    try (RawSocketClient other = new RawSocketClient(node.port)) {
      other.send(RawSocketClient.ping(1));
      other.read(); // the answers are queued
    }
    client.send(RawSocketClient.ping(2));
    for (int i = 0; i < 20; i++) {
      assertEquals((1 << 20) - 16, client.read().payload().length);
    }
    assertEquals(2, client.read().sequence());
  }

  @Test
  void aClientThatReadsNothingMaySendUpToHalfOfTheBuffers() throws Exception {
    restart(new TestBounds(ToyNode.BOUNDS).withClientBuffers(96 << 20));
    ByteBuffer mebibyte = ByteBuffer.allocate(1 << 20);
    client.send(RawSocketClient.ping(1));
    client.read();
    CompletableFuture<Void> queued = new CompletableFuture<>();
    node.kernel.post(
        host -> {
          for (int i = 0; i < 16; i++) {
            host.reply(1, mebibyte, 0, 1 << 20);
          }
          queued.complete(null);
        });
    queued.get(20, TimeUnit.SECONDS);
    byte[] put = RawSocketClient.frame(ClientCommand.PUT, 2, new byte[1 << 20]);
    Semaphore sent = new Semaphore(0);
    Thread.ofPlatform().daemon().start(() -> sendForEver(client, put, sent));
    assertTrue(sent.tryAcquire(48, 20, TimeUnit.SECONDS));
    assertFalse(sent.tryAcquire(48, 200, TimeUnit.MILLISECONDS));
    assertEquals(1, node.kernel.count(line -> line.startsWith("request")));
    assertEquals(0, node.kernel.count("closed 1"::equals));
  }

  private static void sendForEver(RawSocketClient sender, byte[] frame, Semaphore sent) {
    try {
      while (true) {
        sender.send(frame);
        sent.release();
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  @Test
  void answersBeyondTheBoundCloseTheConnectionAtOnce() throws Exception {
    try (ToyNode small =
            ToyNode.alone(new TestBounds(ToyNode.BOUNDS).withClients(10, 1 << 20, 12 << 20));
        RawSocketClient slow = new RawSocketClient(small.port)) {
      ByteBuffer mebibyte = ByteBuffer.allocate(1 << 20);
      slow.send(RawSocketClient.ping(1));
      slow.read();
      small.kernel.post(
          host -> {
            for (int i = 0; i < 13; i++) {
              host.reply(1, mebibyte, 0, 1 << 20);
            }
          });
      small.kernel.await("closed 1");
    }
  }
}
