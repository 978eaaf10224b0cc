package io.apexkv.bench.load;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * The result of a load.
 *
 * @param name of the load, for a person
 * @param operations answered well during the measurement
 * @param nanos length of the measurement
 * @param answers all requests that were answered, also before and after the measurement
 * @param errors requests that were not, or could not be, answered well, at any time of the run
 * @param firstError what the first of them was; null if there is none
 * @param latency nanoseconds from when a request was (open loop: should have been) sent to when its
 *     answer was read, as measured
 * @param perMilli answers in each millisecond of the measurement
 * @param cpu CPU time of each process, the client's last; empty without an operation
 */
public record Measurement(
    String name,
    Load load,
    long operations,
    long nanos,
    long answers,
    long errors,
    @Nullable String firstError,
    Histogram latency,
    int[] perMilli,
    List<Cpu> cpu) {

  private static final double SECOND = 1e9;

  /** With less than this of its rate an open loop has not been one. */
  private static final double DUE_SHARE = 0.95;

  /**
   * CPU time and disk writes of one process.
   *
   * @param process its name for a person
   * @param microsPerOperation microseconds, divided by all operations of the measurement
   */
  public record Cpu(String process, double microsPerOperation, double writtenBytesPerOperation) {}

  public Measurement {
    cpu = List.copyOf(cpu);
  }

  /** The CPU time per operation of the busiest server, usually the leader; 0 if it is unknown. */
  public double busiestServerMicros() {
    var servers = cpu.stream().limit(Math.max(0, cpu.size() - 1));
    return servers.mapToDouble(Cpu::microsPerOperation).max().orElse(0);
  }

  /** What a person has to know before the figures count for anything; null if nothing. */
  public @Nullable String trouble() {
    if (errors > 0) {
      return errors + " errors: " + firstError;
    }
    if (operations == 0) {
      return "no answer came during the measurement; use more --seconds";
    }
    return perSecond() >= DUE_SHARE * load.rate()
        ? null
        : String.format(
            Locale.ROOT,
            "only %,.0f of the %,d requests a second that were due were answered; the percentiles"
                + " do not include those that were never sent",
            perSecond(),
            load.rate());
  }

  /**
   * Returns this.
   *
   * @throws IOException if a request has failed, or none was answered
   */
  public Measurement requireClean() throws IOException {
    if (errors > 0 || operations == 0) {
      throw new IOException(name + ": " + trouble());
    }
    return this;
  }

  /** What the busiest process has written to the disk for an operation; 0 if that is not known. */
  public double writtenBytesPerOperation() {
    return cpu.stream().mapToDouble(Cpu::writtenBytesPerOperation).max().orElse(0);
  }

  /** Operations a second. */
  public double perSecond() {
    return operations * SECOND / nanos;
  }

  /**
   * The latencies corrected for coordinated omission. An open loop's are right as they are. In a
   * closed loop a request that waits long keeps back those that would have followed it at the usual
   * interval: the mean time from one request of a slot to its next. They are added, each with what
   * would have been left of the wait.
   */
  public Histogram corrected() {
    if (load.rate() > 0 || operations == 0) {
      return latency;
    }
    long usualInterval = Math.max(1, (long) ((double) nanos * load.inFlight() / operations));
    return latency.copyCorrectedForCoordinatedOmission(usualInterval);
  }

  /** The 99th percentile of the {@link #corrected} latencies. */
  public double p99Millis() {
    return corrected().getValueAtPercentile(99) / 1e6;
  }

  /** The longest time without any answer, in milliseconds; exact to 1 ms. */
  public int longestPauseMillis() {
    int longest = 0;
    int pause = 0;
    for (int answers : perMilli) {
      pause = answers == 0 ? pause + 1 : 0;
      longest = Math.max(longest, pause);
    }
    return longest;
  }

  /** Operations a second in each of so many equal parts of the measurement. */
  public double[] overTime(int parts) {
    double[] perSecond = new double[parts];
    for (int part = 0; part < parts; part++) {
      int from = (int) ((long) perMilli.length * part / parts);
      int until = (int) ((long) perMilli.length * (part + 1) / parts);
      long answers = 0;
      for (int milli = from; milli < until; milli++) {
        answers += perMilli[milli];
      }
      perSecond[part] = until > from ? answers * 1000.0 / (until - from) : 0;
    }
    return perSecond;
  }
}
