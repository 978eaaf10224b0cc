package io.apexkv.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.InvariantViolation;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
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
