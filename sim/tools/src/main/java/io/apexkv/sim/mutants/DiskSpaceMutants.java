package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of space budgeting on a small disk. */
final class DiskSpaceMutants {

  private static final String PLAN = "io.apexkv.kernel.node.DiskBudget";
  private static final String MANAGER = "io.apexkv.kernel.node.DiskSpaceManager";

  private static final Mutant FULL_FOR_GOOD =
      new Mutant(
          225,
          "full-for-good",
          "A disk that was full once counts as full until the next start.",
          "Deleting keys ends a full disk (healing.md, Disk space).",
          List.of(
              new Edit(
                  PLAN, "missingBytes = Math.max(0,", "missingBytes = Math.max(missingBytes,")),
          Set.of(FaultFamily.DISK),
          Checker.ROOM);

  private static final Mutant NO_ROOM_FOR_SNAPSHOTS =
      new Mutant(
              226,
              "no-room-for-snapshots",
              "The log and new values may take the space that the next snapshots need.",
              "Snapshots get their space first (healing.md, Disk space).",
              List.of(
                  new Edit(
                      PLAN,
                      "capacityBytes - snapshots.usualBytes() - dueBytes;",
                      "capacityBytes - dueBytes;"),
                  new Edit(PLAN, "logBytes - snapshots.roundBytes();", "logBytes;")),
              Set.of(FaultFamily.DISK),
              Checker.ROOM)
          .alsoIn("small-disk-keeps-room")
          .rareSince(
              "Mostly the node only refuses values too early, and deletions still find space.");

  private static final Mutant RELEASED_TABLES_IGNORED =
      new Mutant(
              324,
              "released-tables-ignored",
              "A snapshot is refused although it would release compacted tables.",
              "Deleting keys ends a full disk (tables.md, Tombstones).",
              List.of(new Edit(MANAGER, "releasedBytes > 0 ?", "false ?")),
              Set.of(FaultFamily.DISK),
              Checker.ROOM)
          .alsoIn("deletions-free-a-shrunken-disk")
          .rareSince(
              "It needs tables on a small disk, and another program that takes the free space.");

  private static final Mutant DELETIONS_UNTHROTTLED =
      new Mutant(
              325,
              "deletions-unthrottled",
              "Tombstones may outgrow the space for the next snapshot.",
              "Deleting keys ends a full disk (tables.md, Tombstones).",
              List.of(new Edit(MANAGER, "spareBytes() < workBytes", "false")),
              Set.of(FaultFamily.DISK),
              Checker.ROOM)
          .alsoIn("deletions-free-a-shrunken-disk")
          .rareSince(
              "It needs tables on a small disk, and another program that takes the free space.");

  static final List<Mutant> ALL =
      List.of(FULL_FOR_GOOD, NO_ROOM_FOR_SNAPSHOTS, RELEASED_TABLES_IGNORED, DELETIONS_UNTHROTTLED);

  private DiskSpaceMutants() {}
}
