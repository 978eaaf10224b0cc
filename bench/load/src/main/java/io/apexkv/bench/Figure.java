package io.apexkv.bench;

import io.apexkv.bench.load.Measurement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A benchmark result: ApexKV's median and a baseline's median, measured in alternating rounds.
 *
 * @param against the name of the baseline
 * @param unit the unit of both medians
 * @param target the minimum ratio, or the maximum if lower is better; or {@link #NO_TARGET}
 */
public record Figure(
    String name,
    double ours,
    String against,
    double other,
    String unit,
    double target,
    boolean isLowerBetter) {

  public static final double NO_TARGET = 0;

  private static final String CPU = ", server's CPU";

  /** Measures something once. */
  @FunctionalInterface
  public interface Sampler {
    double take() throws IOException;
  }

  /** Two medians. */
  public record Pair(double ours, double other) {

    public static Pair alternate(int rounds, Sampler ours, Sampler other) throws IOException {
      double[] first = new double[rounds];
      double[] second = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        first[round] = ours.take();
        second[round] = other.take();
      }
      return new Pair(median(first), median(second));
    }

    public static double median(double[] values) {
      Arrays.sort(values);
      return (values[(values.length - 1) / 2] + values[values.length / 2]) / 2;
    }

    public Figure atLeast(double target, String name, String against, String unit) {
      return new Figure(name, ours, against, other, unit, target, false);
    }

    public Figure atMost(double target, String name, String against, String unit) {
      return new Figure(name, ours, against, other, unit, target, true);
    }
  }

  /** Another result against the same baseline. */
  public Figure with(String otherName, double value) {
    return new Figure(otherName, value, against, other, unit, target, isLowerBetter);
  }

  /** What a server that does no work achieves, against the same baseline. */
  public Figure floor(double value) {
    return new Figure("floor: " + name, value, against, other, unit, NO_TARGET, isLowerBetter);
  }

  public double ratio() {
    return ours / other;
  }

  public boolean meetsTarget() {
    return isLowerBetter ? ratio() <= target : ratio() >= target;
  }

  public static String amount(double value) {
    return String.format(Locale.ROOT, value < 1 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
  }

  /** ApexKV's throughput, p99 and CPU time for each load, compared with each other system. */
  public static List<Figure> ofComparison(List<BenchResult> results) {
    List<Figure> rates = new ArrayList<>();
    List<Figure> latencies = new ArrayList<>();
    List<Figure> cpuTimes = new ArrayList<>();
    Measurement ours = null;
    for (BenchResult result : results) {
      Measurement other = result.measured();
      if (result.system().equals(BenchRun.NAME)) {
        ours = other;
      } else if (ours != null && ours.operations() > 0 && other.operations() > 0) {
        rates.add(
            new Pair(ours.perSecond(), other.perSecond())
                .atLeast(NO_TARGET, other.name(), result.system(), "/s"));
        latencies.add(
            new Pair(ours.p99Millis(), other.p99Millis())
                .atMost(NO_TARGET, other.name() + ", p99", result.system(), "ms"));
        Pair busiest = new Pair(ours.busiestServerMicros(), other.busiestServerMicros());
        cpuTimes.add(busiest.atMost(NO_TARGET, other.name() + CPU, result.system(), "us"));
      }
    }
    rates.addAll(latencies);
    if (cpuTimes.stream().allMatch(time -> time.ours > 0 && time.other > 0)) { // 0 is unknown
      rates.addAll(cpuTimes);
    }
    return rates;
  }
}
