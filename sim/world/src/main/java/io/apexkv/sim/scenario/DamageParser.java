package io.apexkv.sim.scenario;

import io.apexkv.kernel.Config;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.PlannedDamage;

/**
 * Parses a scenario's disk corruption, {@code [repairable] HARM SITE [of group N|local]}, as {@link
 * PlannedDamage#toString} writes it.
 */
final class DamageParser {

  private static final int LOCAL = (int) Config.LOCAL_GROUP;

  private static final ValueFormat<CorruptionKind> HARM =
      new ValueFormats.Names<>(CorruptionKind.values());
  private static final ValueFormat<CorruptionSite> SITE =
      new ValueFormats.Names<>(CorruptionSite.values());
  private static final ValueFormat<Integer> ENTRY = ValueFormats.number(1, PlannedDamage.MAX_ENTRY);
  private static final ValueFormat<Integer> GROUP = ValueFormats.number(0, LOCAL - 1);

  private DamageParser() {}

  static PlannedDamage read(WordReader words) {
    return words.take("repairable") ? readTarget(words).repairable() : readTarget(words);
  }

  private static PlannedDamage readTarget(WordReader words) {
    CorruptionKind corruption = HARM.read(words);
    CorruptionSite site = SITE.read(words);
    int entry = site == CorruptionSite.ENTRY ? ENTRY.read(words) : 0;
    if (!words.take("of")) {
      return new PlannedDamage(corruption, site, PlannedDamage.ANY_GROUP, entry);
    }
    if (!site.hasGroups()) {
      throw words.wrong("of", "no group: " + site.label() + " belongs to the whole node");
    }
    words.must("group");
    int group = words.take("local") ? LOCAL : GROUP.read(words);
    return new PlannedDamage(corruption, site, group, entry);
  }
}
