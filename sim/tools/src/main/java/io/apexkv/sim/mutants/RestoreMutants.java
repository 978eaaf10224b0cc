package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of backups, and of the clusters that are restored from them. */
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

  private static final Mutant CUT_TRUSTS_THE_PAUSE =
      new Mutant(
          510,
          "cut-trusts-the-pause",
          "A backup takes the leaders' first positions, though their pauses may have expired.",
          "A backup shows one moment, whatever the clocks do (backup.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.backup.CutSearch", "if (stable == groups) {", "if (true) {")),
          Set.of(FaultFamily.BACKUP),
          Checker.ONE_MOMENT);

  private static final Mutant DELETIONS_NOT_CAPTURED =
      new Mutant(
          511,
          "deletions-not-captured",
          "A backup keeps the keys that were deleted between their snapshot and the cut.",
          "A backup shows one moment (backup.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.lsm.LsmEngine",
                  "if (!changeSinks.isEmpty()) {",
                  "if (false) {")),
          Set.of(FaultFamily.BACKUP),
          Checker.ONE_MOMENT);

  static final List<Mutant> ALL =
      List.of(NUMBERS_REPEAT, JUMP_IGNORES_THE_CLOCK, CUT_TRUSTS_THE_PAUSE, DELETIONS_NOT_CAPTURED);

  private RestoreMutants() {}
}
