package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of scrubbing and online repair. */
final class ScrubMutants {

  private static final Mutant OUTVOTED_REPLICA_STAYS =
      new Mutant(
          220,
          "outvoted-replica-stays",
          "A replica keeps its state although a majority has another digest.",
          "A replica that differs from a majority fetches a snapshot (healing.md).",
          List.of(
              new Edit("io.apexkv.kernel.repair.ConsistencyChecker", "outvoted.add(group);", "")),
          Set.of(FaultFamily.DAMAGE),
          Checker.HEALED);

  static final List<Mutant> ALL =
      List.of(
          new Mutant(
              353,
              "verify-misses-damage",
              "Offline verification reports no corrupt sector of the WAL.",
              "'apex verify' reads every byte, and reports each corruption.",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.store.wal.LogCheck",
                      "if (scan.isDamaged(superblock)) {",
                      "if (false) {")),
              Set.of(FaultFamily.DAMAGE),
              Checker.HEALED),
          OUTVOTED_REPLICA_STAYS);

  private ScrubMutants() {}
}
