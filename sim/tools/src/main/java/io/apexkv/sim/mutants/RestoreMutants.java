package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants in which a cluster restored from a backup reuses version numbers. */
final class RestoreMutants {

  private static final String SCENARIO = "restored-cluster-gives-new-numbers";

  private static final Mutant NUMBERS_REPEAT =
      new Mutant(
              190,
              "numbers-repeat-after-restore",
              "A restored cluster counts on from its backup.",
              "It gives no number that the old cluster gave (backup.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.raft.RaftLog",
                      "return lastIndex == restoredIndex;",
                      "return false;")),
              Set.of(FaultFamily.BACKUP),
              Checker.NEW_NUMBERS)
          .alsoIn(SCENARIO);

  private static final Mutant JUMP_IGNORES_THE_CLOCK =
      new Mutant(
              191,
              "jump-ignores-the-clock",
              "After a restore, versions jump by a fixed amount.",
              "Two restores of one backup give different numbers (backup.md).",
              List.of(new Edit("io.apexkv.kernel.state.Versions", "millis * PER_MILLI;", "0;")),
              Set.of(FaultFamily.BACKUP),
              Checker.NEW_NUMBERS)
          .alsoIn(SCENARIO);

  static final List<Mutant> ALL = List.of(NUMBERS_REPEAT, JUMP_IGNORES_THE_CLOCK);

  private RestoreMutants() {}
}
