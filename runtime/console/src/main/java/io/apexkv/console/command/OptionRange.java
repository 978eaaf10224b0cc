package io.apexkv.console.command;

/** Refuses numbers that are too small or too large, in the same words for all commands. */
public final class OptionRange {

  /** The highest id of a node. */
  public static final int MAX_NODE = 65_535;

  private OptionRange() {}

  /**
   * Accepts a number that was given to an option.
   *
   * @throws UserMistake if it is below {@code least} or above {@code most}
   */
  public static void require(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw new UserMistake(
          option + " is " + value + ", expected " + least + " to " + most + ".",
          "Give a number in that range.");
    }
  }
}
