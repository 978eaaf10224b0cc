package io.apexkv.server.net;

import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A thread that repeats the kernel's last heartbeats, and its last answers to heartbeats, while the
 * event loop is late with the next ones. A batch can take longer than an election timeout if its
 * code is not compiled yet and the machine is busy. A thread that mostly sleeps gets the processor
 * much sooner.
 *
 * <p>To the receiver this is a frame that came twice, which the peer protocol allows. It confirms
 * no read and no entry that the first copy did not. A loop that hangs must lose its groups, so the
 * repetitions end after half of {@link Timing#patienceNanos}.
 */
final class Pulse {

  private static final long LEAST_PAUSE_NANOS = 1_000_000;

  private final long heartbeatNanos;
  private final long mostLateNanos;
  private final LongSupplier clock;
  private final List<PulseLine> lines = new CopyOnWriteArrayList<>();
  private final Thread thread;

  /** The time of the last batch that has sent its frames. */
  private volatile long flushedNanos;

  private volatile boolean isStopped;

  private Pulse(Timing timing, LongSupplier clock, String threadName) {
    heartbeatNanos = timing.heartbeatNanos();
    mostLateNanos = timing.patienceNanos() / 2;
    this.clock = clock;
    thread = Thread.ofPlatform().name(threadName).daemon().unstarted(this::run);
  }

  static Pulse start(Timing timing, LongSupplier clock, String threadName) {
    Pulse pulse = new Pulse(timing, clock, threadName);
    pulse.thread.start();
    return pulse;
  }

  /** Serves a peer's connection until it is closed. */
  PulseLine add(SocketChannel channel, @Nullable TlsStream tls) {
    PulseLine line = new PulseLine(channel, tls, heartbeatNanos);
    lines.add(line);
    return line;
  }

  /** The kernel has sent all that it wanted to in the batch of this time. */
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
      LockSupport.parkNanos(Math.max(heartbeatNanos / 2, LEAST_PAUSE_NANOS));
      long nowNanos = clock.getAsLong();
      long batchNanos = flushedNanos;
      // Only this thread removes lines, so an index stays valid.
      for (int i = lines.size() - 1; i >= 0; i--) {
        if (lines.get(i).isClosed()) {
          lines.remove(i);
        } else {
          lines.get(i).beat(nowNanos, batchNanos, nowNanos - batchNanos < mostLateNanos);
        }
      }
    }
  }
}
