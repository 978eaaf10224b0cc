package io.apexkv.server.net;

import io.apexkv.server.access.FairShareTracker;
import java.util.Comparator;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.PriorityBlockingQueue;

/**
 * Runs the CPU-heavy part of TLS handshakes, milliseconds each, off the event loop. Handshakes also
 * take heap, so at the limit the caller with the most handshakes loses its oldest.
 *
 * <p>Work runs in LIFO order: under overload, earlier clients have often timed out already, and
 * FIFO would serve only them. But a caller with many handshakes comes after all others.
 */
final class TlsHandshakeWorker {

  static final int MAX_IN_FLIGHT = 512;

  private static final int HEAVY_CALLER_HANDSHAKES = 8;

  final TlsScratch scratch = new TlsScratch();

  /** The inbound handshakes. Outbound handshakes are never evicted. */
  private final FairShareTracker<Link> inFlight = new FairShareTracker<>();

  private record Work(Link link, TlsStream stream, boolean isLowPriority, long sequence) {}

  private final BlockingQueue<Work> waiting =
      new PriorityBlockingQueue<>(
          MAX_IN_FLIGHT,
          Comparator.comparing(Work::isLowPriority).thenComparingLong(work -> -work.sequence()));
  private final Queue<Work> done = new ConcurrentLinkedQueue<>();
  private final Runnable wakeLoop;
  private final Thread thread;
  private long lastSequence;

  TlsHandshakeWorker(Runnable wakeLoop, String threadName) {
    this.wakeLoop = wakeLoop;
    thread = Thread.ofPlatform().name(threadName).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** Registers an inbound handshake, evicting another at the limit. */
  void admit(Link link) {
    if (inFlight.size() >= MAX_IN_FLIGHT) {
      Objects.requireNonNull(inFlight.oldestOfLargest()).close();
    }
    inFlight.add(link.caller(), link, 1);
  }

  /** Unregisters a link that has authenticated or closed. */
  void leave(Link link) {
    inFlight.remove(link);
  }

  /** Queues the handshake's delegated tasks. The link resumes afterwards. */
  void compute(Link link, TlsStream stream) {
    if (waiting.size() >= 2 * MAX_IN_FLIGHT) {
      waiting.removeIf(work -> !work.link().channel.isOpen());
    }
    boolean isLowPriority =
        inFlight.has(link) && inFlight.slotsOf(link.caller()) > HEAVY_CALLER_HANDSHAKES;
    waiting.add(new Work(link, stream, isLowPriority, ++lastSequence));
  }

  boolean hasResults() {
    return !done.isEmpty();
  }

  /** Resumes the links whose tasks have completed. Called on the event loop. */
  void resumeLinks() {
    for (Work work = done.poll(); work != null; work = done.poll()) {
      work.link().resumeHandshake();
    }
  }

  void stop() {
    thread.interrupt();
  }

  private void run() {
    try {
      while (true) {
        Work work = waiting.take();
        if (work.link().channel.isOpen()) {
          work.stream().compute();
          done.add(work);
          wakeLoop.run();
        }
      }
    } catch (InterruptedException stopped) {
      // The node has closed all connections.
    }
  }
}
