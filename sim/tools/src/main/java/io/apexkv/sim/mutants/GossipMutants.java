package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of incarnations. */
final class GossipMutants {

  private static final String BELIEFS = "io.apexkv.kernel.swim.Beliefs";

  private static final Mutant SAME_INCARNATION =
      new Mutant(
          96,
          "same-incarnation",
          "A server that hears that it is suspect says that it is alive, but keeps its"
              + " incarnation.",
          "Only a higher incarnation overrides a suspicion (SWIM, section 4.2).",
          List.of(new Edit(BELIEFS, "Math.min(said + 1,", "Math.min(said,")),
          ElectionMutants.WHAT_CHANGES_LEADERS,
          Checker.FALSE_DEATH);

  private static final Mutant BOOTS_AT_ZERO =
      new Mutant(
          97,
          "boots-at-zero",
          "A server begins each boot with incarnation 0, and ignores what is said of higher ones.",
          "A new boot outranks all that was said of earlier ones (gossip.md).",
          List.of(
              new Edit(BELIEFS, "bootCounter << Integer.SIZE", "0"),
              new Edit(BELIEFS, "said > incarnation || ", "")),
          Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS),
          Checker.FALSE_DEATH);

  static final List<Mutant> ALL = List.of(SAME_INCARNATION, BOOTS_AT_ZERO);

  private GossipMutants() {}
}
