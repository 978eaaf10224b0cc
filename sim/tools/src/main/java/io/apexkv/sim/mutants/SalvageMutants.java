package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of the salvage of keys without an intact copy. */
final class SalvageMutants {

  static final List<Mutant> ALL =
      List.of(
          mutant(
              480,
              "salvage-keeps-older-run",
              "A key that is given up gets its value from an older run.",
              new Edit(
                  "io.apexkv.kernel.store.lsm.GapPatch",
                  "held = overlay(oldest, span, sources);",
                  "sources.addFirst(local); held = overlay(oldest, span, sources);")),
          mutant(
              481,
              "salvage-keeps-stale-copy",
              "A quorum key that is given up gets its value from a stale copy.",
              new Edit(
                  "io.apexkv.kernel.quorum.LeafRepair", "hideOlderValues(keyspace, leaf)", "true")),
          mutant(
              482,
              "salvage-ends-at-corrupt-block",
              "The salvage of a snapshot drops the readable keys after a corrupt block.",
              new Edit(
                  "io.apexkv.kernel.store.snapshot.SnapshotReader",
                  "seeksItem = firstItem == ItemBoundaries.NONE;",
                  "seeksItem = true;")),
          mutant(
              483,
              "salvage-unshadows-tables",
              "A key that is lost with a snapshot's block gets its older value from a table.",
              new Edit(
                  "io.apexkv.kernel.store.snapshot.SnapshotSalvage",
                  "state.purgeStaleValues(unread.matcher());",
                  "unread.matcher();")));

  private SalvageMutants() {}

  private static Mutant mutant(int number, String name, String bug, Edit edit) {
    String rule = "A salvage keeps readable keys, and hides older values (healing.md).";
    return new Mutant(number, name, bug, rule, List.of(edit), Set.of(), Checker.SALVAGED);
  }
}
