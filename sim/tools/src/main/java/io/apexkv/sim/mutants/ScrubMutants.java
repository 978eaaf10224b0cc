package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of scrubbing and online repair. */
final class ScrubMutants {

  private static final String GAP_PATCH = "io.apexkv.kernel.store.lsm.GapPatch";
  private static final String RANGE_REPAIR = "io.apexkv.kernel.repair.RangeRepair";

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

  private static final Mutant PAGE_FROM_THE_FUTURE =
      new Mutant(
              380,
              "page-from-the-future",
              "A repair uses the page of a peer that is ahead.",
              "The peer has applied no more than this replica (healing.md, Corrupt table blocks).",
              List.of(new Edit(GAP_PATCH, "held.position().isAfter(engine.position())", "false")),
              Set.of(FaultFamily.DAMAGE),
              Checker.SNAPSHOT_IMAGE)
          .alsoIn("corrupt-block-is-patched");

  private static final Mutant PAGE_OLDER_THAN_ITS_RUN =
      new Mutant(
              381,
              "page-older-than-its-run",
              "A repair uses the page of a peer that lags behind the flush of the run.",
              "The peer has applied all changes of the run (healing.md, Corrupt table blocks).",
              List.of(
                  new Edit(
                      GAP_PATCH,
                      "engine.history().minPeerPosition(engine.versions().current(), run)",
                      "ApplyPosition.START")),
              Set.of(FaultFamily.DAMAGE),
              Checker.SNAPSHOT_IMAGE)
          .alsoIn("corrupt-block-is-patched");

  private static final Mutant PATCH_WITHOUT_TOMBSTONES =
      new Mutant(
              382,
              "patch-without-tombstones",
              "A patch lets older runs bring deleted keys back.",
              "A key that the peer lacks gets a tombstone (healing.md, Corrupt table blocks).",
              List.of(
                  new Edit(GAP_PATCH, "changes.put(key, new TombstoneEncoder().of(item))", "{}")),
              Set.of(FaultFamily.DAMAGE),
              Checker.SNAPSHOT_IMAGE)
          .alsoIn("corrupt-block-is-patched");

  private static final Mutant PARTIAL_PAGE_SUFFICES =
      new Mutant(
              440,
              "partial-page-suffices",
              "A repair trusts a peer whose own gap may hold the same writes.",
              "The peer's corrupt run ends before this run begins (healing.md, Corrupt table"
                  + " blocks).",
              List.of(new Edit(GAP_PATCH, "<= engine.history().startOf(run)", "< Long.MAX_VALUE")),
              Set.of(FaultFamily.DAMAGE),
              Checker.SNAPSHOT_IMAGE)
          .alsoIn("key-without-an-intact-copy")
          .rareSince(
              "The gaps of two replicas must hold the same write, and no intact peer may answer"
                  + " first.");

  private static final Mutant BLOCKED_REPLICA_STAYS =
      new Mutant(
          383,
          "blocked-replica-stays",
          "A blocked replica takes no snapshot.",
          "A replica fetches a snapshot if the old item is gone (healing.md, Corrupt table"
              + " blocks).",
          List.of(new Edit(RANGE_REPAIR, "stateRepair.requestSnapshotPastNextEntry(view);", "")),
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
          OUTVOTED_REPLICA_STAYS,
          PAGE_FROM_THE_FUTURE,
          PAGE_OLDER_THAN_ITS_RUN,
          PATCH_WITHOUT_TOMBSTONES,
          PARTIAL_PAGE_SUFFICES,
          BLOCKED_REPLICA_STAYS);

  private ScrubMutants() {}
}
