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
 */
public record Figure(
    String name, double ours, String against, double other, String unit, boolean isLowerBetter) {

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

    public Figure higherIsBetter(String name, String against, String unit) {
      return new Figure(name, ours, against, other, unit, false);
    }

    public Figure lowerIsBetter(String name, String against, String unit) {
      return new Figure(name, ours, against, other, unit, true);
    }
  }

  /** Another result against the same baseline. */
  public Figure with(String otherName, double value) {
    return new Figure(otherName, value, against, other, unit, isLowerBetter);
  }

  /** What a server that does no work achieves, against the same baseline. */
  public Figure floor(double value) {
    return new Figure("floor: " + name, value, against, other, unit, isLowerBetter);
  }

  public double ratio() {
    return ours / other;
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
                .higherIsBetter(other.name(), result.system(), "/s"));
        latencies.add(
            new Pair(ours.p99Millis(), other.p99Millis())
                .lowerIsBetter(other.name() + ", p99", result.system(), "ms"));
        Pair busiest = new Pair(ours.busiestServerMicros(), other.busiestServerMicros());
        cpuTimes.add(busiest.lowerIsBetter(other.name() + CPU, result.system(), "us"));
      }
    }
    rates.addAll(latencies);
    if (cpuTimes.stream().allMatch(time -> time.ours > 0 && time.other > 0)) { // 0 is unknown
      rates.addAll(cpuTimes);
    }
    return rates;
  }
}
