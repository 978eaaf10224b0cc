package io.apexkv.sim.plan;

import io.apexkv.kernel.Config;

/**
 * What a fault of the kind {@link FaultKind#DAMAGE} does, and where. The fault holds it as its
 * magnitude.
 *
 * @param group whose file is meant, or whose entries the batch must have; or {@link #ANY_GROUP}
 * @param entry the index for {@link Site#ENTRY}, at most {@link #MOST_ENTRY}; else 0
 */
@SuppressWarnings("EnumOrdinal") // a magnitude is never stored: lines have the names
public record PlannedDamage(Harm harm, Site site, int group, int entry) {

  /** Any batch, and a file of any partition. */
  public static final int ANY_GROUP = -1;

  /** The highest index that can be named. */
  public static final int MOST_ENTRY = 4095;

  private static final int SITE_AT = 3;
  private static final int GROUP_AT = 8;
  private static final int ENTRY_AT = 19;

  /** Of any group. */
  public PlannedDamage(Harm harm, Site site) {
    this(harm, site, ANY_GROUP, 0);
  }

  /** The damage that a magnitude stands for. */
  public static PlannedDamage of(int magnitude) {
    return new PlannedDamage(
        Harm.values()[bits(magnitude, 0, SITE_AT)],
        Site.values()[bits(magnitude, SITE_AT, GROUP_AT)],
        bits(magnitude, GROUP_AT, ENTRY_AT) - 1,
        magnitude >>> ENTRY_AT);
  }

  private static int bits(int number, int from, int to) {
    return (number & (1 << to) - 1) >>> from;
  }

  /** The magnitude of a fault that does this. */
  public int magnitude() {
    return harm.ordinal() | site.ordinal() << SITE_AT | (group + 1) << GROUP_AT | entry << ENTRY_AT;
  }

  /** The same with another harm. */
  public PlannedDamage with(Harm other) {
    return new PlannedDamage(other, site, group, entry);
  }

  /** As scenarios write it: {@code flipped snapshot-body of group 0}. */
  @Override
  public String toString() {
    String whose = group == Config.LOCAL_GROUP ? "local" : Integer.toString(group);
    return (harm.label() + " " + site.label())
        + (site == Site.ENTRY ? " " + entry : "")
        + (group == ANY_GROUP ? "" : " of group " + whose);
  }
}
