package io.apexkv.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.wire.PeerFrame;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** What the loop owes the kernel whatever connections do: the clock, and how it ends. */
class EventLoopTest {

  @Test
  void theClockIsReadAfterTheLastByteOfTheBatch() throws Exception {
    SendingClock clock = new SendingClock();
    ServerSocketChannel listener = ToyNode.listen();
    try (ToyNode node =
            new ToyNode(1, List.of(ToyNode.member(1, listener)), listener, ToyNode.BOUNDS, clock);
        RawSocketClient client = new RawSocketClient(node.port)) {
      clock.client.set(client);
      for (int i = 0; i < 200; i++) {
        client.read();
      }
      clock.client.set(null);
      assertTrue(node.kernel.count(line -> line.startsWith("request")) >= 200);
      assertEquals(0, node.kernel.count(EventLoopTest::isOlderThanItsBytes));
      clock.stepNanos = 100_000_000; // a stop takes time
    }
  }

  @Test
  void whatACodecReadsAheadWaitsForTheNextReadingOfTheClock() throws Exception {
    Queue<RawSocketClient> lines = new ConcurrentLinkedQueue<>();
    AtomicLong sentNanos = new AtomicLong();
    Clock sendsAfterEachReading =
        new Clock() {
          @Override
          public long nowNanos() {
            return Clock.SYSTEM.nowNanos();
          }

          @Override
          public long wallMillis() {
            RawSocketClient sender = lines.poll();
            try {
              if (sender != null) {
                sentNanos.set(nowNanos());
                sender.send("GET k\n".getBytes(StandardCharsets.US_ASCII));
              }
            } catch (IOException broken) {
              throw new UncheckedIOException(broken);
            }
            return 0;
          }
        };
    try (ToyNode node = ToyNode.alone(ToyNode.BOUNDS, sendsAfterEachReading);
        RawSocketClient client = new RawSocketClient(node.port)) {
      long flushes = node.kernel.flushes.get();
      node.kernel.await(_ -> node.kernel.flushes.get() > flushes + 3); // it is accepted
      lines.addAll(List.of(client, client));
      node.kernel.await(_ -> node.kernel.count(line -> line.startsWith("request")) == 2);
      String second = node.kernel.all(line -> line.startsWith("request")).getLast();
      assertTrue(Long.parseLong(second.split(" ", -1)[5]) >= sentNanos.get(), second);
    }
  }

  /** "request 1 #sample length at now": the bytes were sent when the clock said sample. */
  private static boolean isOlderThanItsBytes(String line) {
    if (!line.startsWith("request")) {
      return false;
    }
    String[] words = line.split(" ", -1);
    return Long.parseLong(words[5]) <= Long.parseLong(words[2].substring(1));
  }

  /** Says a higher number each time, and before that sends it to the node as a request. */
  private static final class SendingClock implements Clock {

    final AtomicReference<RawSocketClient> client = new AtomicReference<>();
    volatile long stepNanos = 1;
    private long samples;

    @Override
    public long nowNanos() {
      samples += stepNanos;
      RawSocketClient sender = client.get();
      if (sender != null) {
        try {
          sender.send(RawSocketClient.ping((int) samples));
        } catch (IOException broken) {
          throw new IllegalStateException(broken);
        }
      }
      return samples;
    }

    @Override
    public long wallMillis() {
      return 0;
    }
  }

  @Test
  void theKernelIsToldOfTimeInWhichTheNodeDidNotRun() throws Exception {
    SkippingClock clock = new SkippingClock();
    try (ToyNode node = ToyNode.alone(ToyNode.BOUNDS, clock)) {
      node.kernel.post(host -> clock.skipSeconds(100));
      node.kernel.await(
          line -> line.startsWith("missed ") && Long.parseLong(line.substring(7)) > 99.9e9);
    }
  }

  @Test
  void aRequestThatWaitsForItsTurnIsDeliveredBeforeItsAnswerIsLate() throws Exception {
    SkippingClock clock = new SkippingClock();
    try (ToyNode node = ToyNode.alone(ToyNode.BOUNDS, clock);
        RawSocketClient client = new RawSocketClient(node.port)) {
      node.kernel.refusing = true;
      client.send(RawSocketClient.ping(1));
      node.kernel.await("refused 1");
      clock.skipSeconds(2);
      assertEquals(1, client.read().sequence());
    }
  }

  @Test
  void aBatchTakesNoMoreRequestsWhenAHeartbeatIsDue() throws Exception {
    int clients = 8;
    ByteArrayOutputStream pings = new ByteArrayOutputStream();
    for (int i = 0; i < 32; i++) {
      pings.writeBytes(RawSocketClient.ping(i));
    }
    try (ToyNode node = ToyNode.alone(ToyNode.BOUNDS)) {
      List<RawSocketClient> all = new ArrayList<>();
      for (int i = 0; i < clients; i++) {
        all.add(new RawSocketClient(node.port));
      }
      node.kernel.requestNanos = 1_000_000;
      for (RawSocketClient each : all) {
        each.send(pings.toByteArray());
      }
      for (RawSocketClient each : all) {
        try (each) {
          for (int i = 0; i < 32; i++) {
            assertEquals(i, each.read().sequence());
          }
        }
      }
      assertTrue(node.kernel.largestBatch <= 64, node.kernel.largestBatch + " in a batch");
    }
  }

  @Test
  void heartbeatsGoOnWhileABatchLasts() throws Exception {
    ServerSocketChannel listener = ToyNode.listen();
    Member self = ToyNode.member(3, listener);
    List<Member> members =
        List.of(new Member(1, "127.0.0.1:1"), new Member(2, "127.0.0.1:2"), self);
    ByteBuffer heartbeat = ByteBuffer.allocate(PeerFrame.HEADER_BYTES);
    PeerFrame.putHeader(heartbeat, 0, PeerFrame.HEARTBEAT, ToyNode.CLUSTER, 0, 3, 1, 0);
    PeerFrame.seal(heartbeat, 0, PeerFrame.HEADER_BYTES, new Crc());
    CompletableFuture<Void> batchEnds = new CompletableFuture<>();
    try (ToyNode node = new ToyNode(3, members, listener, ToyNode.BOUNDS);
        RawPeer first = RawPeer.dial(node.port)) {
      first.sayHello(ToyNode.CLUSTER, 1, 3, 11);
      first.readHello();
      node.kernel.post(
          host -> {
            host.send(1, heartbeat, 0, PeerFrame.HEADER_BYTES);
            batchEnds.join();
          });
      try {
        for (int i = 0; i < 3; i++) {
          assertEquals(heartbeat, first.read());
        }
      } finally {
        batchEnds.complete(null);
      }
    }
  }

  @Test
  void aStopAnswersWhatIsPendingAndAcceptsNobodyMore() throws Exception {
    try (ToyNode node = ToyNode.alone(ToyNode.BOUNDS);
        RawSocketClient client = new RawSocketClient(node.port)) {
      node.kernel.holding = true;
      client.send(RawSocketClient.ping(1));
      node.kernel.await(line -> line.startsWith("request 1 #1"));
      node.stop();
      node.kernel.await("admin DRAIN");
      assertThrows(ConnectException.class, () -> connectAgainAndAgain(node.port));
      node.kernel.holding = false;
      assertEquals(1, client.read().sequence());
      assertEquals(new Ending.Stopped(true), node.awaitEnding());
    }
  }

  @Test
  void aDrainedNodeAnswersForAnotherMoment() throws Exception {
    AtomicLong nowNanos = new AtomicLong(1);
    Clock standing =
        new Clock() {
          @Override
          public long nowNanos() {
            return nowNanos.get();
          }

          @Override
          public long wallMillis() {
            return 0;
          }
        };
    try (ToyNode node = ToyNode.alone(ToyNode.BOUNDS, standing);
        RawSocketClient client = new RawSocketClient(node.port)) {
      client.send(RawSocketClient.ping(1));
      assertEquals(1, client.read().sequence());
      node.stop();
      node.kernel.await("admin DRAIN");
      for (int sequence = 2; sequence <= 3; sequence++) {
        client.send(RawSocketClient.ping(sequence));
        assertEquals(sequence, client.read().sequence());
      }
      nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
      assertEquals(new Ending.Stopped(true), node.awaitEnding());
    }
  }

  /** Java closes a port at the loop's next select: until then the system still connects. */
  private static void connectAgainAndAgain(int port) throws Exception {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    while (System.nanoTime() < until) {
      new RawSocketClient(port).close();
      TimeUnit.MILLISECONDS.sleep(1);
    }
  }

  @Test
  void aStopDoesNotWaitForEver() throws Exception {
    try (ToyNode node = ToyNode.alone(ToyNode.BOUNDS);
        RawSocketClient client = new RawSocketClient(node.port)) {
      node.kernel.holding = true;
      client.send(RawSocketClient.ping(1));
      node.kernel.await(line -> line.startsWith("request 1 #1"));
      node.stop();
      assertEquals(new Ending.Stopped(false), node.awaitEnding());
    }
  }

  @Test
  void aHaltEndsTheLoopAndSaysWhy() throws Exception {
    try (ToyNode node = ToyNode.alone(ToyNode.BOUNDS)) {
      node.kernel.post(host -> host.halt(HaltReason.DAMAGE, "sector 7 is not what it was"));
      assertEquals(
          new Ending.Halted(HaltReason.DAMAGE, "sector 7 is not what it was"), node.awaitEnding());
    }
  }

  @Test
  void aBrokenInvariantEndsTheLoopWithIt() throws Exception {
    try (ToyNode node = ToyNode.alone(ToyNode.BOUNDS)) {
      node.kernel.post(
          host -> {
            throw new InvariantViolation("it was so");
          });
      Ending.Broken broken = assertInstanceOf(Ending.Broken.class, node.awaitEnding());
      assertInstanceOf(InvariantViolation.class, broken.cause());
    }
  }
}
