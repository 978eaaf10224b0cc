package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of snapshots: what a header promises before it is true, or of another moment. */
final class SnapshotMutants {

  private static final String WRITER = "io.apexkv.kernel.store.snapshot.SnapshotWriter";
  static final String SAVE = "io.apexkv.kernel.store.snapshot.SnapshotSave";

  /** Changing the memory of a node restarts it. */
  private static final Set<FaultFamily> WHAT_ENDS_PROCESSES =
      Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS, FaultFamily.MEMORY);

  /** A replica that has fallen behind loads one too. */
  private static final Set<FaultFamily> WHAT_LOADS_SNAPSHOTS =
      Set.of(
          FaultFamily.CRASH,
          FaultFamily.POWER_LOSS,
          FaultFamily.PARTITION,
          FaultFamily.NOISE,
          FaultFamily.DISK,
          FaultFamily.PAUSE);

  /** Two assertions go too, because they would stop the node before it writes a header. */
  private static final Mutant CHANGE_BEFORE_COPY =
      new Mutant(
          60,
          "change-before-copy",
          "An entry changes a key that the sweep has not reached, and does not copy it out first.",
          "A snapshot has each key as it was after the snapshot's last entry.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.Sweep",
                  "    if (isOld(entry)) {\n      table.setAddressAt(",
                  "    if (false) {\n      table.setAddressAt("),
              new Edit(SAVE, "items == begun.items()", "true"),
              new Edit(SAVE, "itemBytes == begun.itemBytes()", "true")),
          Set.of(),
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant HEADER_FIRST =
      new Mutant(
          61,
          "header-first",
          "A snapshot gets its header before the disk has the rest.",
          "A snapshot that has a header must be whole, whatever a loss of power takes.",
          List.of(
              new Edit(
                  WRITER, "    disk.sync(file, synced);", "    synced(DiskStatus.OK, null, 0);")),
          WHAT_ENDS_PROCESSES,
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant SESSIONS_NOT_SAVED =
      new Mutant(
          62,
          "sessions-not-saved",
          "A snapshot has the keys of a group and not its sessions.",
          "A retried command must get its first answer, also from a node that was restarted.",
          List.of(
              new Edit(
                  SAVE, "      hasSessions = sessions.sweep(this);", "      hasSessions = true;")),
          Set.of(), // a follower that fetches a snapshot is enough
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant LATER_DIGEST =
      new Mutant(
          63,
          "later-digest",
          "The digest of a snapshot is that of the moment at which it ends.",
          "A snapshot is the state after one entry; nothing in it is of a later moment.",
          List.of(
              new Edit(
                  SAVE,
                  "digest(digest, begun.digest()),",
                  "digest(digest, state.sessions().digest()),")),
          WHAT_LOADS_SNAPSHOTS,
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant PARITY_SKIPS_A_BLOCK =
      new Mutant(
          420,
          "parity-skips-a-block",
          "A snapshot's parity leaves out the first block of each write.",
          "A corrupt block must be reconstructed as it was written.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.snapshot.SnapshotParity",
                  "addBlock(buffer, block);",
                  "if (block == offset) payloadBytes += Sectors.BLOCK_BYTES;"
                      + " else addBlock(buffer, block);")),
          Set.of(),
          Checker.SNAPSHOT_IMAGE);

  static final List<Mutant> ALL =
      List.of(
          CHANGE_BEFORE_COPY, HEADER_FIRST, SESSIONS_NOT_SAVED, LATER_DIGEST, PARITY_SKIPS_A_BLOCK);

  private SnapshotMutants() {}
}
