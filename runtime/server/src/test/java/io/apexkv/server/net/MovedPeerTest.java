package io.apexkv.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server whose name gets another address, as a container's does at each start. */
@Timeout(30)
class MovedPeerTest {

  private static final InetAddress OLD = InetAddress.ofLiteral("10.0.0.1");
  private static final InetAddress NEW = InetAddress.ofLiteral("10.0.0.2");

  @Test
  void gossipFollowsAServerThatIsNeverSilent() throws InterruptedException {
    AtomicBoolean hasMoved = new AtomicBoolean();
    PeerAddress address = new PeerAddress("node2:8001", _ -> hasMoved.get() ? NEW : OLD);
    while (address.current() == null) {
      Thread.sleep(1);
    }
    GossipPeer peer = new GossipPeer(address);
    hasMoved.set(true);
    InetSocketAddress moved = new InetSocketAddress(NEW, 8001);
    for (long second = 1; ; second++) {
      long nowNanos = TimeUnit.SECONDS.toNanos(second);
      peer.admits(nowNanos, 2, second, moved);
      if (moved.equals(peer.address(nowNanos))) {
        return;
      }
      Thread.sleep(1);
    }
  }

  @Test
  void aLookUpThatFailsKeepsTheLastAddress() throws InterruptedException {
    AtomicInteger asked = new AtomicInteger();
    PeerAddress address =
        new PeerAddress(
            "node2:7001",
            name -> {
              if (asked.incrementAndGet() > 1) {
                throw new UnknownHostException(name);
              }
              return OLD;
            });
    while (asked.get() < 3) { // the third begins when the second has ended
      address.refresh();
      Thread.sleep(1);
    }
    assertEquals(new InetSocketAddress(OLD, 7001), address.current());
  }

  @Test
  void aSilentNameServerBlocksNoCallerAndIsAskedOnce() throws InterruptedException {
    Semaphore answers = new Semaphore(0);
    AtomicInteger asked = new AtomicInteger();
    PeerAddress address =
        new PeerAddress(
            "node2:7001",
            _ -> {
              asked.incrementAndGet();
              answers.acquireUninterruptibly();
              return OLD;
            });
    for (int i = 0; i < 100; i++) {
      address.refresh();
    }
    assertNull(address.current());
    answers.release(101);
    while (address.current() == null) {
      Thread.sleep(1);
    }
    assertEquals(1, asked.get());
  }
}
