package io.apexkv.cli.etcd;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.etcd.service.Retention;
import java.time.Duration;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** etcd's options for automatic compaction. */
public final class AutoCompactionOptions {

  @Option(
      names = "--auto-compaction-mode",
      paramLabel = "MODE",
      description = "What the retention counts: periodic (time) or revision. Default: periodic.")
  private String mode = "periodic";

  @Option(
      names = "--auto-compaction-retention",
      paramLabel = "AMOUNT",
      description =
          "The history to keep: hours, a duration such as 30m, or a number of revisions."
              + " Default: 0, which never compacts.")
  private String amount = "0";

  /** Parses the values of the two options. */
  public static Retention parse(String mode, String amount) {
    AutoCompactionOptions options = new AutoCompactionOptions();
    options.mode = mode;
    options.amount = amount;
    return options.retention();
  }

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
