package io.apexkv.sim.plan;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;

/** Formats percentages and durations for people, rounded to three significant digits. */
public final class Quantities {

  private static final MathContext THREE_DIGITS = new MathContext(3, RoundingMode.HALF_UP);
  private static final long SECOND = 1_000_000_000L;

  /** A time unit, used for durations of at least {@code threshold} units. */
  private record Unit(String name, long nanos, long threshold) {}

  private static final List<Unit> UNITS =
      List.of(
          new Unit("days", 86_400 * SECOND, 2),
          new Unit("h", 3_600 * SECOND, 2),
          new Unit("min", 60 * SECOND, 2),
          new Unit("s", SECOND, 1),
          new Unit("ms", 1_000_000, 1),
          new Unit("us", 1_000, 1));

  private Quantities() {}

  /** 283,908 of a million are {@code 28.4 %}. */
  public static String percent(long perMillion) {
    return plain(rounded(perMillion, 10_000)) + " %";
  }

  /** {@code 320 ms}, {@code 1.5 s}, {@code 10 days}. */
  public static String duration(long nanos) {
    for (Unit unit : UNITS) {
      BigDecimal count = rounded(nanos, unit.nanos());
      if (count.longValue() >= unit.threshold()) {
        return plain(count) + " " + unit.name();
      }
    }
    return nanos + " ns";
  }

  private static BigDecimal rounded(long dividend, long divisor) {
    return BigDecimal.valueOf(dividend).divide(BigDecimal.valueOf(divisor), THREE_DIGITS);
  }

  private static String plain(BigDecimal number) {
    return number.stripTrailingZeros().toPlainString();
  }
}
