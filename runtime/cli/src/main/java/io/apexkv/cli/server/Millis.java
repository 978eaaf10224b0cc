package io.apexkv.cli.server;

import io.apexkv.console.shell.Durations;
import java.util.List;
import picocli.CommandLine.ITypeConverter;

/** A time with its unit, such as {@code 30s}, as milliseconds. */
public final class Millis implements ITypeConverter<Long> {

  private record TimeWord(String name, long millis) {}

  private static final List<TimeWord> UNITS =
      List.of(
          new TimeWord("d", 86_400_000),
          new TimeWord("h", 3_600_000),
          new TimeWord("m", 60_000),
          new TimeWord("s", 1000),
          new TimeWord("ms", 1));

  @Override
  public Long convert(String text) {
    return Durations.millis(text, "");
  }

  /** In the largest unit that gives a whole number. */
  public static String text(long millis) {
    TimeWord unit =
        UNITS.stream().filter(one -> millis % one.millis == 0).findFirst().orElseThrow();
    return millis / unit.millis + unit.name;
  }
}
