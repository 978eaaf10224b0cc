package io.apexkv.kernel;

/**
 * What a node does for the programs of earlier releases.
 *
 * @param heldLevel the cluster's {@linkplain Levels level} does not rise above this one, so that
 *     servers can go back to an older program
 * @param oldClients whether the node serves clients that read only version 1 of DESCRIPTION
 */
public record Compatibility(int heldLevel, boolean oldClients) {

  /** The level of this program. */
  public static final int PROGRAM_LEVEL = Levels.PROGRAM;

  /** The level rises as far as the programs allow, and clients are not old. */
  public static final Compatibility DEFAULT = new Compatibility(Integer.MAX_VALUE, false);

  public Compatibility {
    if (heldLevel < 0) {
      throw new IllegalArgumentException("a level is 0 or more, but got " + heldLevel);
    }
  }
}
