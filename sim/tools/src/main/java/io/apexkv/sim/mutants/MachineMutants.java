package io.apexkv.sim.mutants;

import static io.apexkv.sim.mutants.ElectionMutants.WHAT_CHANGES_LEADERS;

import java.util.List;
import java.util.Set;

/**
 * Bugs that trust the machine: the clock never jumps, and the disk is fast, has room and never
 * fails.
 */
final class MachineMutants {

  private static final String PROGRESS = "io.apexkv.kernel.raft.Progress";

  private static final Mutant LOG_TIME_IS_WALL_TIME =
      new Mutant(
              46,
              "log-time-is-wall-time",
              "Log time is the leader's wall clock, unless that goes back. If the clock jumps"
                  + " ahead, every session expires, even those in use.",
              "Log time runs at most a tenth faster than real time (LogClock).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.raft.LogClock",
                      "    if (millis == 0) {\n",
                      "    if (wall > millis) {\n")),
              WHAT_CHANGES_LEADERS,
              Checker.SESSIONS_IN_USE)
          .alsoIn("clock-jump-ends-no-session");

  private static final Mutant FULL_DISK_FORGOTTEN =
      new Mutant(
          47,
          "full-disk-forgotten",
          "If the disk has no room for a log segment, the node never tries again. It refuses writes"
              + " until it is restarted.",
          "A node on a full disk goes on by itself when there is room (disk-format.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.wal.Segments",
                  "      full = true;\n      refused = true;\n",
                  "      full = true;\n")),
          Set.of(FaultFamily.DISK),
          Checker.CONVERGENCE);

  private static final Mutant LITTLE_FOR_ALL =
      new Mutant(
              48,
              "little-for-all",
              "A follower that lags gets no more data at once than others: its leader reads one"
                  + " message at a time from the log and sends within the usual window. On slow"
                  + " disks the follower stays behind.",
              "A follower that lags gets more data at once, so that it gains on its leader"
                  + " (Progress).",
              List.of(
                  new Edit(
                      PROGRESS,
                      "    return Math.clamp(waitingBytes, usualWindowBytes, largestWindowBytes);",
                      "    return usualWindowBytes;"),
                  new Edit(PROGRESS, "Math.max(messageBytes, windowBytes / 2)", "messageBytes"),
                  new Edit(
                      PROGRESS,
                      "    return probing ? messageBytes :",
                      "    return true ? messageBytes :")),
              WHAT_CHANGES_LEADERS,
              Checker.CONVERGENCE)
          .alsoIn("follower-gains-on-its-leader")
          .rareSince("Clients must keep writing faster than a follower can read from slow disks.");

  private static final Mutant HANGING_DISK_LEADS =
      new Mutant(
          49,
          "hanging-disk-leads",
          "A leader whose disk hangs goes on leading. Its log takes nothing more, so it refuses all"
              + " writes as soon as its memory is full.",
          "A leader hands over if a write of its log takes a second (internals/membership.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.raft.Reluctance",
                  "if (stopping || blocked || disk.hangs()) {",
                  "if (stopping || blocked) {")),
          Set.of(FaultFamily.DISK),
          Checker.CONVERGENCE);

  private static final Mutant FAILED_SYNC_IGNORED =
      new Mutant(
          50,
          "failed-sync-ignored",
          "A node takes a batch of its log for durable although the synced write failed.",
          "A node halts if a write or a sync fails (disk-format.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.wal.Wal",
                  "    if (status != DiskStatus.OK) {",
                  "    if (false) {")),
          Set.of(FaultFamily.DISK),
          Checker.DURABILITY);

  static final List<Mutant> ALL =
      List.of(
          LOG_TIME_IS_WALL_TIME,
          FULL_DISK_FORGOTTEN,
          LITTLE_FOR_ALL,
          HANGING_DISK_LEADS,
          FAILED_SYNC_IGNORED);

  private MachineMutants() {}
}
