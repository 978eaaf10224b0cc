package io.apexkv.http;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Gives each request a virtual thread, and interrupts it if its client takes too long. That closes
 * the connection. The JDK's own limit, {@code maxRspTime}, would also end a healthy watch.
 */
final class AnswerWatchdog implements Executor {

  private static final Duration TICK = Duration.ofSeconds(1);

  private final Map<Thread, Long> deadlinesNanos = new ConcurrentHashMap<>();
  private final Duration forRequest;
  private final Duration forAnswer;
  private final Thread patrol;

  /**
   * @param forRequest how long a client may take to send a request
   * @param forAnswer how long the answer may take to be made, and again to be sent
   */
  AnswerWatchdog(Duration forRequest, Duration forAnswer) {
    this.forRequest = forRequest;
    this.forAnswer = forAnswer;
    patrol = Thread.ofVirtual().name("http-watchdog").start(this::patrol);
  }

  @Override
  public void execute(Runnable request) {
    Thread.ofVirtual().name("http").start(() -> run(request));
  }

  private void run(Runnable request) {
    allow(forRequest.plus(forAnswer));
    try {
      request.run();
    } finally {
      deadlinesNanos.remove(Thread.currentThread());
    }
  }

  /** The request of this thread begins to send its answer, or the next event of it. */
  void sending() {
    allow(forAnswer);
  }

  private void allow(Duration time) {
    deadlinesNanos.put(Thread.currentThread(), System.nanoTime() + time.toNanos());
  }

  private void patrol() {
    try {
      while (true) {
        Thread.sleep(TICK);
        deadlinesNanos.forEach(
            (thread, deadlineNanos) -> {
              if (System.nanoTime() - deadlineNanos > 0) {
                thread.interrupt();
              }
            });
      }
    } catch (InterruptedException closed) {
      // The server has stopped.
    }
  }

  void close() {
    patrol.interrupt();
  }
}
