package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of scans: a page is no state of its group, or not the one that it names. */
final class ScanMutants {

  private static final Mutant PAGE_NAMES_LAST_ENTRY =
      new Mutant(
          120,
          "page-names-last-entry",
          "A page names the last entry of the leader's log, not the last one that is applied.",
          "A page shows the state after the entry that it names (scan.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.replica.ReadExecutor",
                  "state, applier.version()",
                  "state, applier.raft().view().lastIndex()")),
          Set.of(),
          Checker.SCAN_PAGES);

  private static final Mutant BACKWARDS_SKIPS_A_KEY =
      new Mutant(
          121,
          "backwards-skips-a-key",
          "A backward scan goes on below the next key, so it loses one key between two pages.",
          "The pages of a scan leave no gap (scan.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.replica.Scans", "range.isBackwards() ? last : item", "item")),
          Set.of(),
          Checker.SCAN_PAGES);

  private static final Mutant SCAN_WAITS_FOR_NO_TICK =
      new Mutant(
          122,
          "scan-waits-for-no-tick",
          "A leader makes a page without waiting for an entry that lets due keys expire.",
          "No linearizable read finds a key after its time (expiry.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.replica.ExpiryTicks",
                  "return nowMillis; // it may see any key",
                  "return 0;")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant WALK_ENDS_WITH_ITS_LEAF =
      new Mutant(
          123,
          "walk-ends-with-its-leaf",
          "A scan takes the end of a leaf of the tree for the end of all keys.",
          "A page has all keys of its range, in order (scan.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.OrderedKeys",
                  "if (path[level] == root)",
                  "if (level == 0)")),
          Set.of(),
          Checker.SCAN_PAGES);

  private static final Mutant SCAN_ASKS_NO_MAJORITY =
      new Mutant(
          124,
          "scan-asks-no-majority",
          "A leader makes a page from its own state at once, without a read index.",
          "Raft, section 8; thesis, 6.4.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.replica.GroupReads",
                  "    raft.registerRead(",
                  "if (request.command == io.apexkv.kernel.wire.ClientCommand.SCAN && tick == 0)"
                      + " serveNext(slot);"
                      + " else raft.registerRead(")),
          ElectionMutants.WHAT_CHANGES_LEADERS,
          Checker.SCAN_PAGES);

  static final List<Mutant> ALL =
      List.of(
          PAGE_NAMES_LAST_ENTRY,
          BACKWARDS_SKIPS_A_KEY,
          SCAN_WAITS_FOR_NO_TICK,
          WALK_ENDS_WITH_ITS_LEAF,
          SCAN_ASKS_NO_MAJORITY);

  private ScanMutants() {}
}
