package io.apexkv.cli.config;

import io.apexkv.kernel.base.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The deprecated {@code --partitions} of {@code up} and {@code format}, for old scripts. */
public final class PartitionsOption {

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Deprecated, and has no effect: each group has one partition.")
  private @Nullable Integer partitions;

  /** Says on standard error that the option has no effect, if it was given. */
  public void warn(CommandSpec command) {
    if (partitions != null) {
      command
          .commandLine()
          .getErr()
          .println("apex: --partitions is deprecated and has no effect. Use --groups alone.");
    }
  }
}
