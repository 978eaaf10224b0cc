package io.apexkv.bench;

import io.apexkv.bench.load.Measurement;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** Repeats some work on a thread of its own while a load runs, to tell what it does to p99. */
final class Beside {

  /** What is repeated. */
  interface Work {

    /** One word for the name of the load. */
    String name();

    /** Does it once, or less if it is stopped. An exception ends the repetition. */
    void once(BooleanSupplier isStopped) throws IOException, InterruptedException;

    /** Ends it, and says what was done in this time: "scans of 900 keys". */
    String end(long nanos);
  }

  /**
   * What it did.
   *
   * @param trouble what went wrong; null if nothing did
   */
  record Report(String name, String done, @Nullable String trouble) {

    /** One sentence about a load that was measured alone, and then beside the work. */
    String words(Measurement alone, Measurement beside) {
      if (trouble != null) {
        return alone.name() + ": the " + name + " failed: " + trouble;
      }
      double ratio = beside.p99Millis() / Math.max(1e-6, alone.p99Millis());
      return String.format(
          Locale.ROOT, "%s: beside %s, p99 is %.2f times that without", alone.name(), done, ratio);
    }
  }

  private final Work work;
  private final long beganNanos = System.nanoTime();
  private final Thread thread = new Thread(this::run, "beside");
  private volatile boolean isStopped;

  /** The thread's, until it has ended. */
  private @Nullable String trouble;

  private Beside(Work work) {
    this.work = work;
  }

  /** Begins; {@link #stop} has to follow. */
  static Beside start(Work work) {
    Beside beside = new Beside(work);
    beside.thread.start();
    return beside;
  }

  private void run() {
    try {
      while (!isStopped) {
        work.once(() -> isStopped);
      }
    } catch (IOException | InterruptedException | RuntimeException failure) {
      trouble = String.valueOf(failure.getMessage());
    }
  }

  Report stop() {
    isStopped = true;
    boolean isInterrupted = false;
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      isInterrupted = true;
    }
    String done = work.end(System.nanoTime() - beganNanos);
    return new Report(work.name(), done, isInterrupted ? "interrupted" : trouble);
  }
}
