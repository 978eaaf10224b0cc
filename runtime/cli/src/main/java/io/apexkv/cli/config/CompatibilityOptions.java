package io.apexkv.cli.config;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClusterLevel;
import picocli.CommandLine.Option;

/** A node's option for rolling upgrades. */
final class CompatibilityOptions {

  @Option(
      names = "--hold-level",
      paramLabel = "LEVEL",
      description =
          "Caps the cluster's compatibility level at LEVEL, so that you can roll back an"
              + " upgrade. 'none' removes the cap. The lowest LEVEL is "
              + ClusterLevel.OLDEST
              + ", and this binary has level "
              + Compatibility.PROGRAM_LEVEL
              + ". Default: none.")
  private @Nullable String heldLevel;

  /**
   * Parses the options.
   *
   * @throws UserMistake if an option is invalid
   */
  Compatibility chosen() {
    if (heldLevel == null || heldLevel.equalsIgnoreCase("none")) {
      return Compatibility.DEFAULT;
    }
    if (!heldLevel.matches("[0-9]{1,9}")) {
      throw new UserMistake(
          "--hold-level is '"
              + heldLevel
              + "', expected a number from "
              + ClusterLevel.OLDEST
              + ", or none.",
          "To see the cluster's level: ./apex server list");
    }
    int level = Integer.parseInt(heldLevel);
    if (level < ClusterLevel.OLDEST) {
      throw new UserMistake(
          "--hold-level is %d, expected at least %d: this version can't be rolled back to one before 0.3.0."
              .formatted(level, ClusterLevel.OLDEST),
          "To keep a way back, stop all nodes and copy their data directories. Then start them all"
              + " without the option; for a local cluster: ./apex down && ./apex up");
    }
    return new Compatibility(level);
  }
}
