package io.apexkv.console.shell;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses durations as etcd and Kubernetes write them: {@code 500ms}, {@code 1.5s}, {@code 1h30m}.
 */
public final class Durations {
  private static final String NUMBER = "\\d{1,15}(?:\\.\\d{1,9})?|\\.\\d{1,9}";
  private static final Pattern PART = Pattern.compile("\\G(" + NUMBER + ") ?(\\p{L}+) ?");

  private Durations() {}

  /**
   * Returns a duration in milliseconds.
   *
   * @param defaultUnit the unit of a bare number, such as "s"; empty if a unit is required
   * @throws TypeConversionException if the text is not a duration in whole milliseconds
   */
  public static long millis(String text, String defaultUnit) {
    String parts = text.strip().toLowerCase(Locale.ROOT);
    if (parts.matches(NUMBER)) {
      parts += parts.equals("0") ? "s" : defaultUnit;
    }
    BigDecimal sum = BigDecimal.ZERO;
    int end = -1;
    for (Matcher part = PART.matcher(parts); part.find(); end = part.end()) {
      BigDecimal unit = BigDecimal.valueOf(unitMillis(part.group(2), text));
      sum = sum.add(new BigDecimal(part.group(1)).multiply(unit));
    }
    if (end != parts.length()) {
      throw invalid(text);
    }
    if (sum.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
      throw tooLong(text);
    }
    if (sum.stripTrailingZeros().scale() > 0) {
      throw new TypeConversionException("'" + text + "' is not a whole number of milliseconds");
    }
    return sum.longValue();
  }

  private static long unitMillis(String unit, String text) {
    return switch (unit) {
      case "ms", "msec", "millisecond", "milliseconds" -> 1;
      case "s", "sec", "secs", "second", "seconds" -> 1000;
      case "m", "min", "mins", "minute", "minutes" -> 60_000;
      case "h", "hr", "hour", "hours" -> 3_600_000;
      case "d", "day", "days" -> 86_400_000;
      default -> throw invalid(text);
    };
  }

  /** A bare integer may be negative: each option checks its own range. */
  private static int count(String text, String unit) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException hasUnit) {
      long millis = millis(text, unit);
      long unitMillis = unitMillis(unit, text);
      if (millis % unitMillis != 0) {
        throw new TypeConversionException("'" + text + "' is not a whole number of " + unit);
      }
      if (millis / unitMillis > Integer.MAX_VALUE) {
        throw tooLong(text);
      }
      return (int) (millis / unitMillis);
    }
  }

  private static TypeConversionException invalid(String text) {
    return new TypeConversionException(
        "'"
            + text
            + "' is not a duration: expected a number with ms, s, m, h or d, like 30s or 1h30m");
  }

  private static TypeConversionException tooLong(String text) {
    return new TypeConversionException("the duration '" + text + "' is too long");
  }

  /** Converts an option that counts whole milliseconds. */
  public static final class InMillis implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return count(text, "milliseconds");
    }
  }

  /** Converts an option that counts whole seconds. */
  public static final class InSeconds implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return count(text, "seconds");
    }
  }

  /** Converts an option that counts seconds and their fractions. */
  public static final class InFractionalSeconds implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      try {
        return text.endsWith("d") ? millis(text, "s") / 1000.0 : Double.parseDouble(text);
      } catch (NumberFormatException hasUnit) {
        return millis(text, "s") / 1000.0;
      }
    }
  }
}
