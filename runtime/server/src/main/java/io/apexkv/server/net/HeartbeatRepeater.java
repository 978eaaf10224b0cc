package io.apexkv.server.net;

import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A thread that resends the kernel's last Raft heartbeats and heartbeat responses while the event
 * loop is stalled. A batch can exceed the election timeout before JIT warm-up on a busy machine. A
 * thread that mostly sleeps is scheduled much sooner.
 *
 * <p>The receiver sees a duplicate frame, which the peer protocol allows. It confirms no read and
 * no entry that the original did not. A hung event loop must lose leadership, so resending stops
 * after half of {@link Timing#patienceNanos}.
 */
final class HeartbeatRepeater {

  private static final long MIN_PAUSE_NANOS = 1_000_000;

  private final long heartbeatNanos;
  private final long maxLateNanos;
  private final LongSupplier clock;
  private final List<HeartbeatChannel> peers = new CopyOnWriteArrayList<>();
  private final Thread thread;

  /** The time of the last batch that has sent its frames. */
  private volatile long flushedNanos;

  private volatile boolean isStopped;

  private HeartbeatRepeater(Timing timing, LongSupplier clock, String threadName) {
    heartbeatNanos = timing.heartbeatNanos();
    maxLateNanos = timing.patienceNanos() / 2;
    this.clock = clock;
    thread = Thread.ofPlatform().name(threadName).daemon().unstarted(this::run);
  }

  static HeartbeatRepeater start(Timing timing, LongSupplier clock, String threadName) {
    HeartbeatRepeater repeater = new HeartbeatRepeater(timing, clock, threadName);
    repeater.thread.start();
    return repeater;
  }

  /** Serves a peer's connection until it is closed. */
  HeartbeatChannel add(SocketChannel channel, @Nullable TlsStream tls) {
    HeartbeatChannel peer = new HeartbeatChannel(channel, tls, heartbeatNanos);
    peers.add(peer);
    LockSupport.unpark(thread);
    return peer;
  }

  /** Records that the kernel has sent all frames of the batch with this timestamp. */
  void flushed(long batchNanos) {
    flushedNanos = batchNanos;
  }

  /** Whether a heartbeat interval has passed since a time. */
  boolean isDueSince(long nanos) {
    return clock.getAsLong() - nanos >= heartbeatNanos;
  }

  void stop() {
    isStopped = true;
    LockSupport.unpark(thread);
  }

  private void run() {
    while (!isStopped) {
      LockSupport.parkNanos(
          peers.isEmpty() ? Long.MAX_VALUE : Math.max(heartbeatNanos / 2, MIN_PAUSE_NANOS));
      long nowNanos = clock.getAsLong();
      long batchNanos = flushedNanos;
      // Only this thread removes peers, so an index stays valid.
      for (int i = peers.size() - 1; i >= 0; i--) {
        if (peers.get(i).isClosed()) {
          peers.remove(i);
        } else {
          peers.get(i).beat(nowNanos, batchNanos, nowNanos - batchNanos < maxLateNanos);
        }
      }
    }
  }
}
