package io.apexkv.cli.config;

import java.util.Map;
import picocli.CommandLine.Option;

/** The option {@code --skip-downtime}, for starting nodes whose clocks may be wrong. */
public final class DowntimeOption {

  @Option(
      names = "--skip-downtime",
      arity = "0..1",
      defaultValue = "false",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Does not count downtime, or the age of a restored backup, against TTLs. Set it"
              + " on all nodes if their clocks may be wrong. Applies to this start only. Default:"
              + " false.")
  private boolean isOn;

  public boolean isOn() {
    return isOn;
  }

  /** This option as a map of node options, keyed by name without leading dashes. */
  public Map<String, String> asNodeOptions() {
    return isOn ? Map.of("skip-downtime", "true") : Map.of();
  }
}
