package io.apexkv.console.text;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Amounts as a person reads them: three digits at most, then the unit. */
public final class Amounts {

  private static final String[] BYTES = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};

  private Amounts() {}

  /** Bytes in powers of 1024: {@code 0 B}, {@code 64 MiB}, {@code 1.5 GiB}. */
  public static String bytes(long bytes) {
    int unit = 0;
    long whole = bytes;
    long rest = 0;
    while (whole >= 1024 && unit < BYTES.length - 1) {
      rest = whole % 1024;
      whole /= 1024;
      unit++;
    }
    long tenths = rest * 10 / 1024;
    String number = whole < 10 && tenths > 0 ? whole + "." + tenths : Long.toString(whole);
    return number + " " + BYTES[unit];
  }

  /** A time span by its two largest units, narrow: {@code 42s}, {@code 3m7s}, {@code 2d4h}. */
  public static String span(Duration span) {
    long seconds = span.toSeconds();
    if (seconds < 60) {
      return seconds + "s";
    }
    if (seconds < 3600) {
      return seconds / 60 + "m" + seconds % 60 + "s";
    }
    if (seconds < 86_400) {
      return seconds / 3600 + "h" + seconds % 3600 / 60 + "m";
    }
    return seconds / 86_400 + "d" + seconds % 86_400 / 3600 + "h";
  }

  /** How long something took: {@code 0.21 ms}, {@code 38 ms}, {@code 1.24 s}. */
  public static String took(long nanos) {
    double millis = nanos / 1e6;
    if (millis < 10) {
      return String.format(Locale.ROOT, "%.2f ms", millis);
    }
    return millis < 1000
        ? String.format(Locale.ROOT, "%.0f ms", millis)
        : String.format(Locale.ROOT, "%.2f s", millis / 1000);
  }

  /** A share in whole percent, rounded up, so that something is never shown as nothing. */
  public static int percent(long part, long whole) {
    return whole <= 0 ? 0 : (int) Math.ceil(100.0 * part / whole);
  }

  /** {@code node 2}, {@code nodes 1 and 3}, {@code nodes 1, 2 and 3}; at least one number. */
  public static String numbered(String noun, List<? extends Number> numbers) {
    List<String> words = numbers.stream().map(String::valueOf).toList();
    int last = words.size() - 1;
    return last == 0
        ? noun + " " + words.getFirst()
        : noun + "s " + String.join(", ", words.subList(0, last)) + " and " + words.get(last);
  }

  /** {@code 1 node}, {@code 3 nodes}. */
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** Like {@link #numbered}, but more than eight are only counted: {@code 12 groups}. */
  public static String listed(String noun, List<? extends Number> numbers) {
    return numbers.size() > 8 ? count(numbers.size(), noun) : numbered(noun, numbers);
  }
}
