package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of the LSM tree: memtable flushes, compactions, manifests and SSTable reads. */
final class LsmMutants {

  private static final String STORE = "io.apexkv.kernel.store.";
  private static final String QUORUM = "io.apexkv.kernel.quorum.";
  private static final String TABLE = STORE + "lsm.";

  private static final Mutant CHANGE_KEEPS_MARK =
      new Mutant(
          240,
          "change-keeps-its-mark",
          "A key that changes after a memtable flush has copied it leaves memory all the same.",
          "A change clears the mark of a memtable flush (tables.md, Memtable flushes).",
          List.of(
              new Edit(STORE + "Sweep", "(entry ^ EPOCH) & ~MARK", "entry ^ EPOCH"),
              new Edit(STORE + "Sweep", "(location, entry & ~MARK)", "(location, entry)")),
          Set.of(),
          Checker.LINEARIZABLE);

  private static final Mutant DELETED_EARLY =
      new Mutant(
          241,
          "table-deleted-early",
          "A merge deletes tables that the newest snapshot still names.",
          "A table stays while anything names it (tables.md, The manifest).",
          List.of(
              new Edit(
                  TABLE + "VersionSet",
                  "List.of(current, saved, saving,",
                  "List.of(current, saving,")),
          Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS),
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant TOMBSTONE_DROPPED_EARLY =
      new Mutant(
          242,
          "tombstone-dropped-early",
          "Every merge drops tombstones, so older runs bring deleted keys back.",
          "Only a merge with the oldest run drops tombstones (tables.md, Compaction).",
          List.of(
              new Edit(TABLE + "Compaction", "to == versions.current().runs().size();", "true;")),
          Set.of(),
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant LOWEST_KEY_IGNORED =
      new Mutant(
          243,
          "lowest-key-ignored",
          "A snapshot forgets how far a merge has come in a table.",
          "Items below the first key of a row do not count (disk-format.md, Tables).",
          List.of(
              new Edit(TABLE + "Manifest", "rows.putInt(table.fromOffset())", "rows.putInt(0)")),
          Set.of(),
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant HEADER_BEFORE_TABLES =
      new Mutant(
          244,
          "header-before-tables",
          "A fetched snapshot counts before its tables have come.",
          "The header of a snapshot is written last (tables.md, Catching up).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.transfer.SnapshotFetch",
                  "tables == null ? SsTableFetch.Progress.WHOLE : tables.flush(nowNanos)",
                  "SsTableFetch.Progress.WHOLE")),
          Set.of(FaultFamily.values()),
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant TABLE_NOT_SYNCED =
      new Mutant(
          245,
          "table-not-synced",
          "A partition's table is used, and named by a snapshot, without a sync.",
          "A table is durable before it counts (tables.md, Memtable flushes).",
          List.of(
              new Edit(
                  STORE + "snapshot.SnapshotWriter",
                  "disk.sync(file, synced);",
                  "if (file.kind() == FileId.Kind.TABLE &&"
                      + " io.apexkv.kernel.store.lsm.sstable.SsTable.group(file) !="
                      + " io.apexkv.kernel.Config.LOCAL_GROUP) { disk.write(file, 0, chunk(0), 0,"
                      + " Sectors.BLOCK_BYTES, false, synced); } else { disk.sync(file, synced);"
                      + " }")),
          Set.of(FaultFamily.values()),
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant ITEM_NOT_PINNED =
      new Mutant(
          246,
          "item-not-pinned",
          "An entry does not wait for its cold key, and takes it for absent.",
          "An entry is applied only when its keys are pinned (tables.md, Reads and writes).",
          List.of(
              new Edit(
                  TABLE + "PinnedItems",
                  "isLookupInFlight ? ticket.take() : Engine.READY",
                  "Engine.READY"),
              new Edit(
                  TABLE + "PinnedItems",
                  "Check.that(position >= 0, \"a cold key is pinned before it is used\");",
                  "if (position < 0) { return false; }")),
          Set.of(),
          Checker.STATE_DIGEST);

  private static final Mutant NO_TOMBSTONE =
      new Mutant(
          247,
          "deletion-leaves-no-tombstone",
          "Deleting a key that is in memory uncovers its older value in a table.",
          "A deletion leaves a tombstone (tables.md, Reads and writes).",
          List.of(new Edit(TABLE + "LsmEngine", "memtable.bury(hash,", "memtable.delete(hash,")),
          Set.of(),
          Checker.LINEARIZABLE);

  private static final Mutant TABLES_LEAK =
      new Mutant(
          248,
          "tables-leak",
          "Tables that a boot has found are never deleted.",
          "A boot deletes the tables that no snapshot names (tables.md, The manifest).",
          List.of(new Edit(TABLE + "VersionSet", "    found.clear();", "")),
          Set.of(FaultFamily.values()),
          Checker.TABLES);

  private static final Mutant OUTDATED_HEAD_COUNTS =
      new Mutant(
          249,
          "outdated-head-counts",
          "A tick ends at a head whose key has got another time to live since.",
          "A head counts only if its key still has that time (tables.md, Expiry, leases and"
              + " locks).",
          List.of(
              new Edit(
                  TABLE + "ExpiryIndexIterator", "present.expiresAtMillis() == millis", "true"),
              new Edit(
                  TABLE + "ExpiryIndexIterator", "present.changed() == entry.changed()", "true")),
          Set.of(),
          Checker.STATE_DIGEST);

  private static final Mutant LEASE_MISSES_COLD_KEYS =
      new Mutant(
              250,
              "lease-misses-cold-keys",
              "Only the keys in memory are renewed or revoked with their lease.",
              "A lease finds its keys in the lists (tables.md, Expiry, leases and locks).",
              List.of(
                  new Edit(
                      STORE + "ExpiryCursor",
                      "merged == null && tables != null",
                      "merged == null && tables != null && lease == Items.NO_LEASE")),
              Set.of(),
              Checker.STATE_DIGEST)
          .alsoIn("leased-keys-are-flushed");

  private static final Mutant COPIES_NOT_LISTED =
      new Mutant(
          251,
          "copies-not-listed",
          "A scan of a quorum keyspace misses the copies that are in tables.",
          "Each table lists its copies (tables.md, Quorum keyspaces).",
          List.of(
              new Edit(
                  QUORUM + "KeyspaceSummaries", "return !item.isTombstone();", "return false;")),
          Set.of(),
          Checker.SCANNED_KEYS);

  private static final Mutant COLD_COPY_ABSENT =
      new Mutant(
          252,
          "cold-copy-absent",
          "A server says that it lacks a key whose block is not in its cache.",
          "A read of a cold copy is answered later (tables.md, Quorum keyspaces).",
          List.of(
              new Edit(
                  QUORUM + "Copies",
                  "case UNKNOWN -> readCold(",
                  "case UNKNOWN -> op >= 0 ? tell(read, buffer, op, null) : readCold(")),
          Set.of(),
          Checker.NEWEST);

  private static final Mutant COUNTS_NOT_LOADED =
      new Mutant(
          253,
          "counts-not-loaded",
          "A restart forgets the counts and digests of the copies in tables.",
          "A snapshot keeps them (tables.md, Quorum keyspaces).",
          List.of(new Edit(QUORUM + "KeyspaceSummaries", ".loadRow(buffer, row);", ";")),
          Set.of(FaultFamily.values()),
          Checker.FORGOTTEN);

  private static final Mutant OVERFLOW_FOR_SPILLS =
      new Mutant(
          254,
          "overflow-for-spills",
          "A node takes overflow for all that does not fit, though it could flush.",
          "Overflow is only for what no memtable flush can free (memory-and-log.md, Overflow).",
          List.of(
              new Edit(
                  TABLE + "FlushScheduler", "isAllowed = isAtLevel2 &&", "isAllowed = false &&"),
              new Edit(
                  "io.apexkv.kernel.replica.ProposalGate",
                  "? memoryRejection(growth) :",
                  "? null :")),
          Set.of(),
          Checker.TABLES);

  private static final Mutant FLUSH_IN_FLIGHT_IGNORED =
      new Mutant(
              320,
              "flush-in-flight-ignored",
              "A tombstone is evicted although a flush in flight has copied its key.",
              "A tombstone stays if a run or a flush may hold its key (tables.md, Tombstones).",
              List.of(new Edit(STORE + "MemoryEngine", " & ~Sweep.UNFLUSHED) |", ") |")),
              Set.of(),
              Checker.SNAPSHOT_IMAGE)
          .alsoIn("deleted-ranges-are-compacted");

  private static final Mutant RECREATED_KEY_IS_NEW =
      new Mutant(
              321,
              "recreated-key-is-new",
              "A key that replaces its own tombstone counts as never flushed.",
              "A tombstone stays if a run or a flush may hold its key (tables.md, Tombstones).",
              List.of(new Edit(TABLE + "LsmEngine", " && memtable.size() > oldMemtableKeys", "")),
              Set.of(),
              Checker.SNAPSHOT_IMAGE)
          .alsoIn("deleted-ranges-are-compacted");

  private static final Mutant SPLIT_DROPS_TOMBSTONES =
      new Mutant(
              322,
              "split-drops-tombstones",
              "Splitting a table drops the tombstones below the compacted range.",
              "A tombstone stays if a run or a flush may hold its key (tables.md, Tombstones).",
              List.of(
                  new Edit(TABLE + "RangeCompactionPlan", "lowerBytes, false", "lowerBytes, true")),
              Set.of(),
              Checker.SNAPSHOT_IMAGE)
          .alsoIn("deleted-ranges-are-compacted")
          .rareSince("A range compaction must split a table whose tombstones hide an older run.");

  private static final Mutant TABLE_NOT_SPLIT =
      new Mutant(
              323,
              "table-not-split",
              "A range compaction leaves out the tables that start below its range.",
              "It merges all items of its range (tables.md, Tombstones).",
              List.of(new Edit(TABLE + "RangeCompactionPlan", "lowerBytes > 0", "lowerBytes < 0")),
              Set.of(),
              Checker.SNAPSHOT_IMAGE)
          .alsoIn("deleted-ranges-are-compacted");

  static final List<Mutant> ALL =
      List.of(
          CHANGE_KEEPS_MARK,
          DELETED_EARLY,
          TOMBSTONE_DROPPED_EARLY,
          LOWEST_KEY_IGNORED,
          HEADER_BEFORE_TABLES,
          TABLE_NOT_SYNCED,
          ITEM_NOT_PINNED,
          NO_TOMBSTONE,
          TABLES_LEAK,
          OUTDATED_HEAD_COUNTS,
          LEASE_MISSES_COLD_KEYS,
          COPIES_NOT_LISTED,
          COLD_COPY_ABSENT,
          COUNTS_NOT_LOADED,
          OVERFLOW_FOR_SPILLS,
          FLUSH_IN_FLIGHT_IGNORED,
          RECREATED_KEY_IS_NEW,
          SPLIT_DROPS_TOMBSTONES,
          TABLE_NOT_SPLIT);

  private LsmMutants() {}
}
