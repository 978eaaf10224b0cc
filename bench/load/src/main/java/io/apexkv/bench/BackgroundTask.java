package io.apexkv.bench;

import io.apexkv.bench.load.Measurement;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** Repeats work on a background thread during a load, to measure its effect on p99 latency. */
public final class BackgroundTask {

  /** The work to repeat. */
  public interface Work {

    /** One word for the name of the load. */
    String name();

    /** Runs the work once, returning early if stopped. An exception ends the repetition. */
    void runOnce(BooleanSupplier isStopped) throws IOException, InterruptedException;

    /** Finishes the work, and describes what it did in {@code nanos}: "scans of 900 keys". */
    String finish(long nanos);
  }

  /**
   * The outcome of the background work.
   *
   * @param error the failure message; null on success
   */
  public record Report(String name, String done, @Nullable String error) {

    /** One sentence that compares a load's p99 with and without the background work. */
    public String describe(Measurement alone, Measurement background) {
      if (error != null) {
        return alone.name() + ": the " + name + " failed: " + error;
      }
      double ratio = background.p99Millis() / Math.max(1e-6, alone.p99Millis());
      return String.format(
          Locale.ROOT, "%s: beside %s, p99 is %.2f times that without", alone.name(), done, ratio);
    }
  }

  private final Work work;
  private final long beganNanos = System.nanoTime();
  private final Thread thread = new Thread(this::run, "beside");
  private volatile boolean isStopped;

  /** Owned by the background thread until it exits. */
  private @Nullable String error;

  private BackgroundTask(Work work) {
    this.work = work;
  }

  /** A measurement in the foreground. */
  public interface Foreground<T> {
    T run() throws IOException;
  }

  /** The results of a measurement, and of the work beside it. */
  public record Disturbed<T>(T result, Report beside) {
    public T requireClean() throws IOException {
      if (beside.error != null) {
        throw new IOException("the background " + beside.name + " failed: " + beside.error);
      }
      return result;
    }
  }

  /** Repeats the work for as long as a measurement runs. */
  public static <T> Disturbed<T> during(Work work, Foreground<T> measurement) throws IOException {
    BackgroundTask background = new BackgroundTask(work);
    background.thread.start();
    T result;
    Report report;
    try {
      result = measurement.run();
    } finally {
      report = background.stop();
    }
    return new Disturbed<>(result, report);
  }

  private void run() {
    try {
      while (!isStopped) {
        work.runOnce(() -> isStopped);
      }
    } catch (IOException | InterruptedException | RuntimeException failure) {
      error = String.valueOf(failure.getMessage());
    }
  }

  private Report stop() {
    isStopped = true;
    boolean isInterrupted = false;
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      isInterrupted = true;
    }
    String done = work.finish(System.nanoTime() - beganNanos);
    return new Report(work.name(), done, isInterrupted ? "interrupted" : error);
  }
}
