package io.apexkv.cli.etcd;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.etcd.service.Retention;
import java.time.Duration;
import picocli.CommandLine.TypeConversionException;

/** The unparsed values of etcd's two flags for automatic compaction. */
public record AutoCompactionFlags(String mode, String amount) {

  public static final AutoCompactionFlags DEFAULT = new AutoCompactionFlags("periodic", "0");

  public Retention retention() {
    return switch (mode) {
      case "periodic" -> new Retention(period(), 0);
      case "revision" -> new Retention(Duration.ZERO, revisions());
      default ->
          throw new UserMistake(
              "--auto-compaction-mode is '" + mode + "'.", "Give periodic or revision.");
    };
  }

  private Duration period() {
    try {
      return Duration.ofMillis(Durations.millis(amount, "h"));
    } catch (TypeConversionException invalid) {
      throw invalidAmount("Give hours, or a duration such as 30m.");
    }
  }

  private long revisions() {
    if (!amount.matches("\\d{1,18}")) {
      throw invalidAmount("Give a number of revisions, such as 10000.");
    }
    return Long.parseLong(amount);
  }

  private UserMistake invalidAmount(String remedy) {
    return new UserMistake("--auto-compaction-retention is '" + amount + "'.", remedy);
  }
}
