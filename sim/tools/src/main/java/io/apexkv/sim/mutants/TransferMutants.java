package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of snapshots that come from another server. */
final class TransferMutants {

  private static final String FETCH = "io.apexkv.kernel.transfer.SnapshotFetch";
  private static final String SOURCE = "io.apexkv.kernel.transfer.SnapshotSource";

  private static final Set<FaultFamily> WHAT_ENDS_PROCESSES =
      Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS, FaultFamily.MEMORY);

  private static final Mutant CONFLICTING_TAIL_KEPT =
      new Mutant(
              67,
              "conflicting-tail-kept",
              "A replica keeps its log behind a snapshot, though another entry is in the place of"
                  + " the snapshot's last one.",
              "Entries with the same index and another term are different entries (Raft, Log"
                  + " Matching).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.raft.LogStart",
                      "    return termThere == term ? STAYS : VOID;",
                      "    return termThere > 0 ? STAYS : VOID;")),
              WHAT_ENDS_PROCESSES,
              Checker.CANONICAL_HISTORY)
          .alsoIn("snapshot-voids-a-longer-log")
          .rareSince(
              "A deposed leader must have more entries that were never committed than its"
                  + " successor writes until it forgets a segment.");

  private static final Mutant PIECES_OF_TWO =
      new Mutant(
          68,
          "pieces-of-two-snapshots",
          "A server that has a newer snapshot by now gives pieces of that one, and nobody compares"
              + " the checksum of the whole.",
          "A fetched snapshot is one that a server has made (peer-protocol.md, Snapshots).",
          List.of(
              new Edit(
                  SOURCE, "files.newestSequence(request.group()) == request.sequence();", "true;"),
              new Edit(
                  SOURCE,
                  "              && Sectors.sequence(buffer, at) == request.sequence();",
                  "              && Sectors.sequence(buffer, at) > 0;"),
              new Edit(FETCH, "    if (download().crc() != fetched.crc()) {", "    if (false) {")),
          Set.of(),
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant FETCHED_NOT_DURABLE =
      new Mutant(
          69,
          "fetched-not-durable",
          "A replica acknowledges the entries of a snapshot from another server before the disk"
              + " has its header for good.",
          "Who acknowledges an entry has it on disk (Raft, section 5.2).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.snapshot.SnapshotWriter",
                  "      disk.write(file, 0, block, 0, Sectors.BLOCK_BYTES, true, headerWritten);",
                  "      disk.write(file, 0, block, 0, Sectors.BLOCK_BYTES, !header.isFetched(),"
                      + " headerWritten);")),
          Set.of(),
          Checker.DURABILITY);

  /**
   * Four guards go: a fetch is dropped if it is needless or the log is full, an older snapshot is
   * not loaded, and the applied index only grows.
   */
  private static final Mutant OLDER_OVER_NEWER =
      new Mutant(
              70,
              "older-over-newer",
              "A replica that caught up from a log during a fetch still loads the fetched snapshot,"
                  + " in place of its newer state.",
              "A snapshot of a prefix of the log does not replace the state (Raft, figure 13, 6).",
              List.of(
                  new Edit(FETCH, "!isEnding && !owner.lacks(", "false && !owner.lacks("),
                  new Edit(FETCH, "owner.isLogFull()", "false"),
                  new Edit(
                      "io.apexkv.kernel.raft.GroupSnapshots", "log.appliedIndex() < index", "true"),
                  new Edit("io.apexkv.kernel.raft.RaftLog", "toIndex >= appliedIndex", "true")),
              ElectionMutants.WHAT_CHANGES_LEADERS,
              Checker.NEVER_BACK)
          .alsoIn("entries-overtake-a-snapshot")
          .rareSince(
              "A leader offers a snapshot only when its log lacks the entries. They must then come"
                  + " from a new leader, or late, within the short time of the fetch.");

  static final List<Mutant> ALL =
      List.of(CONFLICTING_TAIL_KEPT, PIECES_OF_TWO, FETCHED_NOT_DURABLE, OLDER_OVER_NEWER);

  private TransferMutants() {}
}
