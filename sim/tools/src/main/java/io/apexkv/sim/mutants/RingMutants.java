package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of a log that forgets: too early, or too little of what a file held before. */
final class RingMutants {

  private static final String CHAIN_SCAN = "io.apexkv.kernel.store.wal.ChainScan";

  private static final String GROUP_LOG = "io.apexkv.kernel.store.wal.GroupLog";

  private static final Set<FaultFamily> WHAT_ENDS_PROCESSES =
      Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS, FaultFamily.MEMORY);

  private static final Mutant FORGETS_BEFORE_SNAPSHOT =
      new Mutant(
          64,
          "forgets-before-snapshot",
          "The log forgets what a snapshot will cover when that is begun, and not when it is on"
              + " disk.",
          "Only a durable snapshot covers entries (disk-format.md, When the log forgets).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.snapshot.Snapshots",
                  "    save = new SnapshotSave(",
                  "    wal.covered(state.group(), state.appliedIndex());\n"
                      + "    save = new SnapshotSave(")),
          WHAT_ENDS_PROCESSES,
          Checker.DURABILITY);

  private static final Mutant GROUP_FORGOTTEN =
      new Mutant(
          65,
          "group-forgotten",
          "The log keeps the last 200 entries of a group, and forgets others before a snapshot"
              + " covers them, unless they are of group 1.",
          "Snapshots of all groups cover what the log forgets (disk-format.md, When the log"
              + " forgets).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.wal.GroupLog",
                  "    long oldest = segmentBehind(coveredIndex);",
                  "    long covered = group > 1 ? Math.max(coveredIndex, index.lastIndex() - 200) :"
                      + " coveredIndex;\n"
                      + "    long oldest = segmentBehind(covered);")),
          WHAT_ENDS_PROCESSES,
          Checker.DURABILITY);

  private static final Mutant OLD_BATCH_REPLAYED =
      new Mutant(
          66,
          "old-batch-replayed",
          "After a restart, the log continues behind batches that a segment's file held before."
              + " What they cut is cut again, and no other program finds what comes behind them.",
          "A batch has a higher sequence than the one before, and names it (disk-format.md,"
              + " Recovery).",
          List.of(
              new Edit(
                  CHAIN_SCAN,
                  "    if (reader.sequence() <= replay.last().sequence) {",
                  "    if (reader.sequence() == 0) {"),
              new Edit(
                  CHAIN_SCAN,
                  "        if (!isFirst && !reader.follows(replay.last())) {",
                  """
                          if (reader.sequence() <= replay.last().sequence) {
                            yield Found.SUCCESSOR;
                          }
                          if (!isFirst && !reader.follows(replay.last())) {
                  """),
              new Edit(
                  "io.apexkv.kernel.store.wal.LogReplay",
                  "    if (last.sequence != 0 && !batch.repeats(directory)) {",
                  """
                      if (batch.sequence() <= last.sequence) {
                        batch.rewind();
                        while (batch.next()) {
                          GroupLog group = groups[(int) batch.group() - 1];
                          if (batch.type() == TRUNCATE
                              && batch.number(0) <= group.index.lastIndex()) {
                            truncate(group, batch);
                          }
                        }
                        last.set(last.sequence, segment, offset, batch.bytes());
                        return null;
                      }
                      if (last.sequence != 0 && !batch.repeats(directory)) {
                  """)),
          WHAT_ENDS_PROCESSES,
          Checker.DURABILITY);

  private static final Mutant PARKED_OUTLIVES_TRUNCATION =
      new Mutant(
              210,
              "parked-outlives-truncation",
              "Parked entries still count when the log has cut them, or their replica is dropped.",
              "A truncation, a LOG_START and a new life void parked entries (disk-format.md, Parked"
                  + " files).",
              List.of(
                  new Edit(GROUP_LOG, "    parked.truncate(fromIndex);\n", ""),
                  new Edit(GROUP_LOG, "    parked.truncate(1);\n", "")),
              Set.of(FaultFamily.PARTITION, FaultFamily.POWER_LOSS),
              Checker.DURABILITY)
          .alsoIn("parked-entries-are-cut")
          .rareSince("Entries must be parked, then replaced by a leader, and then read again.");

  private static final Mutant NOTHING_IS_PARKED =
      new Mutant(
              211,
              "nothing-is-parked",
              "Entries that no snapshot covers stay in the shared log.",
              "No group holds up the log (healing.md, Parked entries).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.node.LogParking",
                      "    if (group >= 0) {",
                      "    if (group < -1) {")),
              Set.of(FaultFamily.PARTITION, FaultFamily.CRASH),
              Checker.LOG_MOVES)
          .alsoIn("one-group-commits-nothing");

  static final List<Mutant> ALL =
      List.of(
          FORGETS_BEFORE_SNAPSHOT,
          GROUP_FORGOTTEN,
          OLD_BATCH_REPLAYED,
          PARKED_OUTLIVES_TRUNCATION,
          NOTHING_IS_PARKED);

  private RingMutants() {}
}
