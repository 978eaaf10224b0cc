package io.apexkv.sim.plan;

import io.apexkv.kernel.Config;

/**
 * The kind and location of the disk corruption that a {@link FaultKind#DAMAGE} fault injects. It is
 * encoded in the fault's magnitude.
 *
 * @param group the group whose file or log entries are targeted, or {@link #ANY_GROUP}
 * @param entry the index for {@link CorruptionSite#ENTRY}, at most {@link #MAX_ENTRY}; else 0
 * @param isRepairable whether it is withheld if the cluster might be unable to repair it
 */
@SuppressWarnings("EnumOrdinal") // ordinals are never stored: scenarios use names
public record PlannedDamage(
    CorruptionKind corruption, CorruptionSite site, int group, int entry, boolean isRepairable) {

  /** Any batch, and a file of any partition. */
  public static final int ANY_GROUP = -1;

  /** The highest index that can be named. */
  public static final int MAX_ENTRY = 4095;

  private static final int SITE_AT = 3;
  private static final int GROUP_AT = 8;
  private static final int ENTRY_AT = 19;
  private static final int REPAIRABLE_AT = 31;

  /** Corruption that is injected whatever its consequences. */
  public PlannedDamage(CorruptionKind corruption, CorruptionSite site, int group, int entry) {
    this(corruption, site, group, entry, false);
  }

  /** Targets any group. */
  public PlannedDamage(CorruptionKind corruption, CorruptionSite site) {
    this(corruption, site, ANY_GROUP, 0);
  }

  /** Decodes a fault's magnitude. */
  public static PlannedDamage of(int magnitude) {
    return new PlannedDamage(
        CorruptionKind.values()[bits(magnitude, 0, SITE_AT)],
        CorruptionSite.values()[bits(magnitude, SITE_AT, GROUP_AT)],
        bits(magnitude, GROUP_AT, ENTRY_AT) - 1,
        bits(magnitude, ENTRY_AT, REPAIRABLE_AT),
        magnitude >>> REPAIRABLE_AT != 0);
  }

  private static int bits(int number, int from, int to) {
    return (number & (1 << to) - 1) >>> from;
  }

  /** Encodes this corruption as a fault's magnitude. */
  public int magnitude() {
    return corruption.ordinal()
        | site.ordinal() << SITE_AT
        | (group + 1) << GROUP_AT
        | entry << ENTRY_AT
        | (isRepairable ? 1 : 0) << REPAIRABLE_AT;
  }

  /** A copy with another kind of corruption. */
  public PlannedDamage with(CorruptionKind other) {
    return new PlannedDamage(other, site, group, entry, isRepairable);
  }

  /** A copy that is injected only if the cluster can repair it. */
  public PlannedDamage repairable() {
    return new PlannedDamage(corruption, site, group, entry, true);
  }

  /** As scenarios write it: {@code flipped snapshot-body of group 0}. */
  @Override
  public String toString() {
    String whose = group == Config.LOCAL_GROUP ? "local" : Integer.toString(group);
    return (isRepairable ? "repairable " : "")
        + (corruption.label() + " " + site.label())
        + (site == CorruptionSite.ENTRY ? " " + entry : "")
        + (group == ANY_GROUP ? "" : " of group " + whose);
  }
}
