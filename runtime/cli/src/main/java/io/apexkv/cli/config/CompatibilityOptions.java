package io.apexkv.cli.config;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.base.Nullable;
import picocli.CommandLine.Option;

/** A node's options for compatibility with servers and clients of earlier releases. */
final class CompatibilityOptions {

  @Option(
      names = "--hold-level",
      paramLabel = "LEVEL",
      description =
          "Caps the cluster's compatibility level at LEVEL, so that you can roll back an"
              + " upgrade. 'none' removes the cap. This binary has level "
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
      return new Compatibility(Compatibility.DEFAULT.heldLevel());
    }
    if (!heldLevel.matches("[0-9]{1,9}")) {
      throw new UserMistake(
          "--hold-level is '" + heldLevel + "', expected a number from 0, or none.",
          "To see the cluster's level: ./apex server list");
    }
    return new Compatibility(Integer.parseInt(heldLevel));
  }
}
