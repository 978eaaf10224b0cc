package io.apexkv.sim.scenario;

import io.apexkv.kernel.Config;
import io.apexkv.sim.plan.Harm;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.Site;

/** Reads {@code HARM SITE [of group N|local]}, as {@link PlannedDamage#toString} writes it. */
final class DamageWords {

  private static final int LOCAL = (int) Config.LOCAL_GROUP;

  private static final ValueFormat<Harm> HARM = new ValueFormats.Names<>(Harm.values());
  private static final ValueFormat<Site> SITE = new ValueFormats.Names<>(Site.values());
  private static final ValueFormat<Integer> ENTRY =
      ValueFormats.number(1, PlannedDamage.MOST_ENTRY);
  private static final ValueFormat<Integer> GROUP = ValueFormats.number(0, LOCAL - 1);

  private DamageWords() {}

  static PlannedDamage read(WordReader words) {
    Harm harm = HARM.read(words);
    Site site = SITE.read(words);
    int entry = site == Site.ENTRY ? ENTRY.read(words) : 0;
    if (!words.take("of")) {
      return new PlannedDamage(harm, site, PlannedDamage.ANY_GROUP, entry);
    }
    if (!site.hasGroups()) {
      throw words.wrong("of", "no group: " + site.label() + " belongs to the whole node");
    }
    words.must("group");
    int group = words.take("local") ? LOCAL : GROUP.read(words);
    return new PlannedDamage(harm, site, group, entry);
  }
}
