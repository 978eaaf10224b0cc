package io.apexkv.bench;

import io.apexkv.bench.load.Measurement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * One result of a {@link FigureCommand}: the medians of two measurements that took turns.
 *
 * @param against what the other one is
 * @param unit of both
 * @param aim the least ratio, or the highest one if lower is better; or {@link #NO_AIM}
 */
record Figure(
    String name,
    double ours,
    String against,
    double other,
    String unit,
    double aim,
    boolean isLowerBetter) {

  static final double NO_AIM = 0;

  /** Measures something once. */
  @FunctionalInterface
  interface Turn {
    double take() throws IOException;
  }

  /** Two medians. */
  record Pair(double ours, double other) {

    static Pair inTurns(int rounds, Turn ours, Turn other) throws IOException {
      double[] first = new double[rounds];
      double[] second = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        first[round] = ours.take();
        second[round] = other.take();
      }
      return new Pair(median(first), median(second));
    }

    static double median(double[] values) {
      Arrays.sort(values);
      return (values[(values.length - 1) / 2] + values[values.length / 2]) / 2;
    }

    Figure atLeast(double aim, String name, String against, String unit) {
      return new Figure(name, ours, against, other, unit, aim, false);
    }

    Figure atMost(double aim, String name, String against, String unit) {
      return new Figure(name, ours, against, other, unit, aim, true);
    }
  }

  double ratio() {
    return ours / other;
  }

  boolean isReached() {
    return isLowerBetter ? ratio() <= aim : ratio() >= aim;
  }

  static String amount(double value) {
    return String.format(Locale.ROOT, value < 1 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
  }

  /** The rate and the p99 of ApexKV at each load, against those of each other system. */
  static List<Figure> ofComparison(List<BenchResult> results) {
    List<Figure> rates = new ArrayList<>();
    List<Figure> latencies = new ArrayList<>();
    Measurement ours = null;
    for (BenchResult result : results) {
      Measurement other = result.measured();
      if (result.system().equals(BenchRun.NAME)) {
        ours = other;
      } else if (ours != null && ours.operations() > 0 && other.operations() > 0) {
        rates.add(
            new Pair(ours.perSecond(), other.perSecond())
                .atLeast(NO_AIM, other.name(), result.system(), "/s"));
        latencies.add(
            new Pair(ours.p99Millis(), other.p99Millis())
                .atMost(NO_AIM, other.name() + ", p99", result.system(), "ms"));
      }
    }
    rates.addAll(latencies);
    return rates;
  }
}
