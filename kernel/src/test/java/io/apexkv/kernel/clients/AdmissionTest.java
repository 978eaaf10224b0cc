package io.apexkv.kernel.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.peer.Outbox;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The arithmetic of what is pending, at its very bounds. */
final class AdmissionTest {

  private static final long PEER = -3;

  private final TestHost host = new TestHost();
  private final ReplyQueue replies = new ReplyQueue(TestHost.CONFIG.memory(), 8);

  /** 1,000 bytes for the node, 100 for a connection. */
  private final KernelClock.Setter time = new KernelClock.Setter();

  private final Admission admission =
      new Admission(
          TestHost.CONFIG,
          time.clock(),
          MemoryPools.of(TestHost.CONFIG),
          replies,
          new ForwardLink(TestHost.CONFIG, new Outbox(TestHost.CONFIG)));

  private static Request request(long origin, int bytes) {
    Request request = new Request();
    request.origin = origin;
    request.bytes = bytes;
    return request;
  }

  private List<String> orders() {
    replies.endFlush(host);
    return List.copyOf(host.effects);
  }

  /** Returns the window after so many requests, of which each takes the same time. */
  private int windowAfter(int rounds, int atOnce, long millis) {
    Request request = request(1, 0);
    time.set(millis * 1_000_000, 0);
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < atOnce; i++) {
        admission.admit(request);
      }
      for (int i = 0; i < atOnce; i++) {
        admission.finish(request);
      }
    }
    return Objects.requireNonNull(admission.connection(1)).window;
  }

  @Test
  void oneSlowRequestIsNoQueue() {
    admission.opened(1);
    assertEquals(Connection.MAX_WINDOW, windowAfter(1, 1, 400));
    assertEquals(Connection.MAX_WINDOW, windowAfter(1, 1, 2_000));
  }

  @Test
  void aQueueClosesTheWindowButADistantServerDoesNot() {
    admission.opened(1);
    assertEquals(2, windowAfter(1, 100, 400), "it falls to 1, and the last request is alone");
    assertEquals(102, windowAfter(50, 2, 400));
    assertEquals(2, windowAfter(1, 100, 900));
  }

  @Test
  void aConnectionIsPausedBeyondItsBoundAndResumedAtHalf() {
    admission.opened(1);
    admission.admit(request(1, 50));
    admission.admit(request(1, 50));
    assertEquals(List.of(), orders());
    admission.admit(request(1, 1));
    admission.admit(request(1, 60));
    assertEquals(List.of("pauseReading 1"), orders(), "told once");
    admission.finish(request(1, 60));
    admission.finish(request(1, 50));
    assertEquals(List.of("pauseReading 1"), orders(), "51 of 100 are left");
    admission.finish(request(1, 1));
    assertEquals(List.of("pauseReading 1", "resumeReading 1"), orders());
    admission.finish(request(1, 50));
    assertEquals(List.of("pauseReading 1", "resumeReading 1"), orders(), "told once");
    assertTrue(admission.isIdle());
  }

  /** Each takes some heap, so bytes alone are no bound. */
  @Test
  void soManyRequestsWaitAndNoMoreHoweverSmallTheyAre() {
    for (int i = 0; i < 1 << 17; i++) {
      assertTrue(admission.hasRoom(0));
      admission.admit(request(1, 0));
    }
    assertFalse(admission.hasRoom(0));
    admission.finish(request(1, 0));
    assertTrue(admission.hasRoom(0));
  }

  @Test
  void aPausedConnectionCanBePausedAgain() {
    admission.opened(1);
    for (int i = 0; i < 2; i++) {
      admission.admit(request(1, 101));
      admission.finish(request(1, 101));
    }
    assertEquals(
        List.of("pauseReading 1", "resumeReading 1", "pauseReading 1", "resumeReading 1"),
        orders());
  }

  @Test
  void whatIsKeptForAConnectionHasABoundOfItsOwn() {
    int bound = HeapMemory.CHUNK_BYTES / 2;
    admission.opened(1);
    admission.keep(1, bound);
    assertEquals(List.of(), orders());
    admission.keep(1, 1);
    assertEquals(List.of("pauseReading 1"), orders());
    admission.admit(request(1, 51));
    admission.keep(1, -bound);
    assertEquals(List.of("pauseReading 1"), orders(), "both have to be at half");
    admission.finish(request(1, 51));
    assertEquals(List.of("pauseReading 1", "resumeReading 1"), orders());
    admission.keep(2, 1); // a connection that is closed
  }

  @Test
  void connectionsDoNotCountForEachOther() {
    admission.opened(1);
    admission.opened(2);
    admission.admit(request(1, 100));
    admission.admit(request(2, 100));
    assertEquals(List.of(), orders());
    assertEquals(200, admission.pendingBytes());
    admission.admit(request(2, 1));
    assertEquals(List.of("pauseReading 2"), orders());
  }

  @Test
  void theNodeHasRoomUpToItsBound() {
    assertTrue(admission.hasRoom(1000));
    assertFalse(admission.hasRoom(1001));
    admission.admit(request(1, 400));
    assertTrue(admission.hasRoom(600));
    assertFalse(admission.hasRoom(601));
    admission.finish(request(1, 400));
    assertTrue(admission.hasRoom(1000));
  }

  @Test
  void aPeerHasAConnectionOfItsOwnThatIsNeverPaused() {
    assertNull(admission.connection(1), "a client's must have been opened");
    Connection peer = Objects.requireNonNull(admission.connection(PEER));
    assertSame(peer, admission.connection(PEER));
    admission.admit(request(PEER, 500));
    assertEquals(List.of(), orders());
    assertEquals(500, peer.pendingBytes);
    admission.finish(request(PEER, 500));
    assertEquals(0, peer.pendingBytes);
    assertTrue(admission.isIdle());
  }

  @Test
  void aClosedConnectionIsForgottenAndItsRequestsStillCountForTheNode() {
    admission.opened(1);
    admission.admit(request(1, 200));
    admission.closed(1);
    assertNull(admission.connection(1));
    assertFalse(admission.isIdle());
    admission.finish(request(1, 200));
    assertTrue(admission.isIdle());
    assertEquals(0, admission.pendingBytes());
    assertEquals(List.of("pauseReading 1"), orders());
  }
}
