package io.apexkv.cli.config;

import java.util.Map;
import picocli.CommandLine.Option;

/** The way to start nodes whose clocks may be wrong. */
public final class DowntimeOption {

  @Option(
      names = "--skip-downtime",
      arity = "0..1",
      defaultValue = "false",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "The time since the cluster stopped, or since its backup, does not count for keys with a"
              + " time to live. Give it to all nodes if their clocks may be wrong. It holds for"
              + " this start only. Default: false.")
  private boolean isOn;

  public boolean isOn() {
    return isOn;
  }

  /** The same among the options of a node: names without dashes, and values. */
  public Map<String, String> asNodeOptions() {
    return isOn ? Map.of("skip-downtime", "true") : Map.of();
  }
}
