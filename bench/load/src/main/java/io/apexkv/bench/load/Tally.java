package io.apexkv.bench.load;

import io.apexkv.kernel.base.Nullable;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * What one thread of a load counts. Written by that thread; {@link #total} may be read by others.
 */
final class Tally {

  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final long MILLI = 1_000_000;

  final Histogram latency = new Histogram(1, LONGEST_NANOS, 3);

  /** Answers in each millisecond of the measurement. */
  final int[] perMilli;

  long operations;
  long errors;
  @Nullable String firstError;

  /** The keys whose requests were answered with an error. */
  final BitSet refusedKeys = new BitSet();

  /** Keys that lost an acknowledged write; each is an error, too. */
  long lost;

  @Nullable String firstLoss;

  private long fromNanos;
  private long untilNanos;
  private final AtomicLong total = new AtomicLong();

  /**
   * Nothing counts before {@link #begin}.
   *
   * @param nanos how long answers will count
   */
  Tally(long nanos) {
    perMilli = new int[(int) ((nanos + MILLI - 1) / MILLI)];
  }

  /** Answers count from one time of the clock on and before another; called before the thread. */
  void begin(long from, long until) {
    fromNanos = from;
    untilNanos = until;
  }

  void answered(long startedNanos, long nowNanos) {
    if (nowNanos - fromNanos >= 0 && nowNanos - untilNanos < 0) {
      operations++;
      perMilli[(int) ((nowNanos - fromNanos) / MILLI)]++;
      latency.recordValue(Math.clamp(nowNanos - startedNanos, 1, LONGEST_NANOS));
    }
  }

  void lost(String what) {
    lost++;
    firstLoss = firstLoss == null ? what : firstLoss;
    failed(what);
  }

  void failed(String why) {
    errors++;
    if (firstError == null) {
      firstError = why;
    }
  }

  /** Of threads that have ended, and had one length of measurement. */
  static Tally sum(List<Tally> tallies) {
    Tally sum = new Tally(tallies.getFirst().perMilli.length * MILLI);
    for (Tally tally : tallies) {
      sum.latency.add(tally.latency);
      sum.operations += tally.operations;
      sum.errors += tally.errors;
      sum.firstError = sum.firstError == null ? tally.firstError : sum.firstError;
      sum.total.addAndGet(tally.total());
      for (int i = 0; i < sum.perMilli.length; i++) {
        sum.perMilli[i] += tally.perMilli[i];
      }
    }
    return sum;
  }

  Measurement measurement(String name, Load load, List<CpuMeter.Used> used) {
    List<Measurement.Cpu> cpu =
        operations == 0
            ? List.of()
            : used.stream()
                .map(
                    one ->
                        new Measurement.Cpu(
                            one.process(),
                            one.nanos() / 1e3 / operations,
                            (double) one.writtenBytes() / operations))
                .toList();
    return new Measurement(
        name, load, operations, load.nanos(), total(), errors, firstError, latency, perMilli, cpu);
  }

  /** Makes a batch of answers visible to {@link #total}. */
  void publish(int answers) {
    total.lazySet(total.getPlain() + answers);
  }

  /** Answers so far, also those outside the measurement; for any thread. */
  long total() {
    return total.get();
  }
}
