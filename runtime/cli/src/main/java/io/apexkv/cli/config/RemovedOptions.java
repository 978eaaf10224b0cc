package io.apexkv.cli.config;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The upgrade steps for options that version 0.3.0 had. */
public final class RemovedOptions {

  private static final Map<String, String> STEPS =
      Map.of(
          "old-clients",
          "Upgrade the programs that use the first release's Java client, then delete the option.",
          "partitions",
          "Use --groups alone.",
          "sin",
          "Use --client-bug.");

  private RemovedOptions() {}

  /**
   * What to do about a removed option; empty for any other name.
   *
   * @param name as in a file, a variable without its prefix, or an argument
   */
  public static Optional<String> advice(String name) {
    String plain = name.toLowerCase(Locale.ROOT).replace('_', '-').replaceAll("^--|=.*", "");
    return Optional.ofNullable(STEPS.get(plain))
        .map(step -> "Version 0.4.0 has removed it. " + step);
  }
}
