package io.apexkv.cli.server;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A time with its unit, such as {@code 30s}, as milliseconds. */
final class Millis implements ITypeConverter<Long> {

  private record TimeWord(String name, long millis) {}

  private static final List<TimeWord> UNITS =
      List.of(
          new TimeWord("d", 86_400_000),
          new TimeWord("h", 3_600_000),
          new TimeWord("m", 60_000),
          new TimeWord("s", 1000),
          new TimeWord("ms", 1));

  private static final Pattern TIME = Pattern.compile("(\\d{1,9})([a-z]+)");

  @Override
  public Long convert(String text) {
    Matcher time = TIME.matcher(text);
    for (TimeWord unit : UNITS) {
      if (time.matches() && unit.name.equals(time.group(2))) {
        return Long.parseLong(time.group(1)) * unit.millis;
      }
    }
    throw new TypeConversionException(
        "'" + text + "' is not a time; expected a number with ms, s, m, h or d, such as 30s");
  }

  /** In the largest unit that gives a whole number. */
  static String text(long millis) {
    TimeWord unit =
        UNITS.stream().filter(one -> millis % one.millis == 0).findFirst().orElseThrow();
    return millis / unit.millis + unit.name;
  }
}
