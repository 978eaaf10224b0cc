package io.apexkv.server.net;

import io.apexkv.server.access.CallerShares;
import java.util.Comparator;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.PriorityBlockingQueue;

/**
 * The TLS handshakes under way. Each takes milliseconds of CPU time, so a thread of its own does
 * that part. Each also takes heap, so if there are too many, the caller that has most of them loses
 * its oldest.
 *
 * <p>The thread takes the newest work first. In a crowd, those who came earlier have often given up
 * already, and a queue would serve only them. But a caller with many handshakes comes after all
 * others.
 */
final class Handshakes {

  static final int MOST_AT_ONCE = 512;

  private static final int MANY_OF_ONE_CALLER = 8;

  final TlsScratch scratch = new TlsScratch();

  /** Of callers. Those that this node has dialled never give way. */
  private final CallerShares<Link> underWay = new CallerShares<>();

  private record Work(Link link, TlsStream stream, boolean isOneOfMany, long sequence) {}

  private final BlockingQueue<Work> waiting =
      new PriorityBlockingQueue<>(
          MOST_AT_ONCE,
          Comparator.comparing(Work::isOneOfMany).thenComparingLong(work -> -work.sequence()));
  private final Queue<Work> done = new ConcurrentLinkedQueue<>();
  private final Runnable wakeLoop;
  private final Thread thread;
  private long lastSequence;

  Handshakes(Runnable wakeLoop, String threadName) {
    this.wakeLoop = wakeLoop;
    thread = Thread.ofPlatform().name(threadName).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** A caller begins. */
  void admit(Link link) {
    if (underWay.size() >= MOST_AT_ONCE) {
      Objects.requireNonNull(underWay.oldestOfLargest()).close();
    }
    underWay.add(link.caller(), link, 1);
  }

  /** It has proved enough, or is closed. */
  void leave(Link link) {
    underWay.remove(link);
  }

  /** Lets the thread compute; then the link resumes. */
  void compute(Link link, TlsStream stream) {
    if (waiting.size() >= 2 * MOST_AT_ONCE) {
      waiting.removeIf(work -> !work.link().channel.isOpen());
    }
    boolean isOneOfMany =
        underWay.has(link) && underWay.placesOf(link.caller()) > MANY_OF_ONE_CALLER;
    waiting.add(new Work(link, stream, isOneOfMany, ++lastSequence));
  }

  boolean hasResults() {
    return !done.isEmpty();
  }

  /** On the loop's thread. */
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
