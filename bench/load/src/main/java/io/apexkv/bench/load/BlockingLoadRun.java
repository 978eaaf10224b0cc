package io.apexkv.bench.load;

import io.apexkv.kernel.base.Nullable;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A closed-loop load generator for blocking calls, such as a client library's. Each call is
 * repeated by its own thread. An exception counts as an error, and stops the load.
 */
public final class BlockingLoadRun {

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final List<Tally> tallies = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Consumer<String> progress;
  private volatile boolean isStopped;

  private BlockingLoadRun(Consumer<String> progress) {
    this.progress = progress;
  }

  /**
   * Runs {@code count} calls in total.
   *
   * @return the first error, or null
   */
  public static @Nullable String repeat(
      List<Runnable> calls, long count, String what, Consumer<String> progress)
      throws InterruptedIOException {
    BlockingLoadRun run = new BlockingLoadRun(progress);
    AtomicLong left = new AtomicLong(count);
    for (Runnable call : calls) {
      run.start(call, new Tally(0), () -> left.getAndDecrement() > 0);
    }
    run.await(what, Long.MAX_VALUE);
    return Tally.sum(run.tallies).firstError;
  }

  /** Warms up and measures, for the durations that {@code load} specifies. */
  public static Measurement measure(
      List<Runnable> calls,
      List<Target.Server> servers,
      String name,
      Load load,
      Consumer<String> progress)
      throws InterruptedIOException {
    BlockingLoadRun run = new BlockingLoadRun(progress);
    long from = System.nanoTime() + load.warmUpNanos();
    long until = from + load.nanos();
    for (Runnable call : calls) {
      Tally tally = new Tally(load.nanos());
      tally.begin(from, until);
      run.start(call, tally, () -> System.nanoTime() - until < 0);
    }
    run.await(name + ": warming up", from - System.nanoTime());
    CpuMeter meter = CpuMeter.start(servers);
    run.await(name + ": measuring", until - System.nanoTime());
    List<CpuMeter.Used> used = meter.used();
    run.await(name + ": measuring", Long.MAX_VALUE);
    return Tally.sum(run.tallies).measurement(name, load, used);
  }

  private void start(Runnable call, Tally tally, BooleanSupplier isWanted) {
    tallies.add(tally);
    threads.add(
        Thread.ofPlatform()
            .name("calls-" + threads.size())
            .daemon()
            .start(() -> callWhile(call, tally, isWanted)));
  }

  private void callWhile(Runnable call, Tally tally, BooleanSupplier isWanted) {
    try {
      while (!isStopped && isWanted.getAsBoolean()) {
        long startedNanos = System.nanoTime();
        call.run();
        tally.answered(startedNanos, System.nanoTime());
        tally.publish(1);
      }
    } catch (RuntimeException | Error failed) {
      tally.failed(failed.getMessage() != null ? failed.getMessage() : failed.toString());
      isStopped = true;
    }
  }

  /** Waits for all threads to exit, for at most {@code nanos}. */
  private void await(String what, long nanos) throws InterruptedIOException {
    long began = System.nanoTime();
    try {
      for (Thread thread : threads) {
        long left = nanos - (System.nanoTime() - began);
        for (; left > 0 && thread.isAlive(); left = nanos - (System.nanoTime() - began)) {
          long done = tallies.stream().mapToLong(Tally::total).sum();
          progress.accept(String.format(Locale.ROOT, "%s, %,d done", what, done));
          TimeUnit.NANOSECONDS.timedJoin(thread, Math.min(left, TICK_NANOS));
        }
      }
    } catch (InterruptedException interrupted) {
      isStopped = true;
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(what + " was interrupted");
    }
  }
}
