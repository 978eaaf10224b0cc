package io.apexkv.server.net;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingDeque;

/**
 * The TLS handshakes under way. Each takes milliseconds of CPU time, so a thread of its own does
 * that part. Each also takes heap, so the oldest one ends if there are too many.
 *
 * <p>The thread takes the newest work first. In a crowd, those who came earlier have often given up
 * already, and a queue would serve only them.
 */
final class Handshakes {

  static final int MOST_AT_ONCE = 512;

  final TlsScratch scratch = new TlsScratch();

  /** Of callers, by their beginning. Those that this node has dialled never give way. */
  private final LongestFirst<Link> underWay = new LongestFirst<>();

  private record Work(Link link, TlsStream stream) {}

  private final BlockingDeque<Work> waiting = new LinkedBlockingDeque<>();
  private final Queue<Work> done = new ConcurrentLinkedQueue<>();
  private final Runnable wakeLoop;
  private final Thread thread;

  Handshakes(Runnable wakeLoop, String threadName) {
    this.wakeLoop = wakeLoop;
    thread = Thread.ofPlatform().name(threadName).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** A caller begins. The member leaves when it has proved enough, or is closed. */
  void admit(LongestFirst.Member<Link> member) {
    if (underWay.size() >= MOST_AT_ONCE) {
      Objects.requireNonNull(underWay.first()).close();
    }
    underWay.toEnd(member);
  }

  /** Lets the thread compute; then the link resumes. */
  void compute(Link link, TlsStream stream) {
    if (waiting.size() >= 2 * MOST_AT_ONCE) {
      waiting.removeIf(work -> !work.link().channel.isOpen());
    }
    waiting.addFirst(new Work(link, stream));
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
        Work work = waiting.takeFirst();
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
