package io.apexkv.kernel.store.table;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.wal.DiskSpace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/**
 * The tables of one group on this node, and who needs them. A table stays while the group's state,
 * its newest snapshot, a snapshot under way, a read or a transfer names it.
 */
final class GroupTables {

  private final long group;
  private final DiskSpace space;

  /** All its files, also those that are not whole. */
  private final TreeSet<FileId> files = new TreeSet<>();

  /** Those that were there at the boot, until it is known which the newest snapshot names. */
  private final TreeSet<FileId> found = new TreeSet<>();

  private final TreeSet<FileId> written = new TreeSet<>();
  private final TreeSet<FileId> damaged = new TreeSet<>();

  /** Those that a fetch has begun to write, and has not finished. */
  private final TreeSet<FileId> partial = new TreeSet<>();

  private final List<Runs> read = new ArrayList<>();
  private final TableHolds holds = new TableHolds();

  private final Runs none = Runs.none();
  private Runs runs = none;
  private Runs saved = runs;
  private Runs swept = runs;
  private boolean isSavedKnown;

  /** Those of a peer's snapshot, until when they are expected, and the ones that are whole here. */
  private Runs incoming = runs;

  private long incomingUntilNanos;

  private final TreeSet<Long> arrived = new TreeSet<>();

  /** Changes when the state is given up, so that its jobs end. */
  private long generation;

  private long lastRun;
  private boolean isVoid;
  private boolean mayHaveGarbage;

  /** See {@link #tookDetour}. */
  private long detourBytes;

  GroupTables(long group, DiskSpace space) {
    this.group = group;
    this.space = space;
  }

  long group() {
    return group;
  }

  // The state.

  Runs runs() {
    return runs;
  }

  void change(Runs next) {
    if (runs.isRead()) {
      read.add(runs);
    }
    runs = next;
    mayHaveGarbage = true;
  }

  /** A page has waited for the disk to find its place in another run than the oldest. */
  void tookDetour() {
    detourBytes += SortedTable.PAGE_BYTES;
  }

  /** Whether pages have read as much on detours as a merge of all runs would. */
  boolean hasManyDetours() {
    return detourBytes >= runs.itemBytes();
  }

  void forgetDetours() {
    detourBytes = 0;
  }

  long newRun() {
    return ++lastRun;
  }

  long generation() {
    return generation;
  }

  /** Whether the state in memory waits to be replaced. Nothing is written of it. */
  boolean isVoid() {
    return isVoid;
  }

  void lose() {
    isVoid = true;
    generation++;
  }

  /** The state is empty. */
  void clear() {
    change(none);
    swept = runs;
    forgetDetours();
    isVoid = false;
    generation++;
  }

  /** The newest snapshot is loaded, and names these. Returns what is wrong, or nothing. */
  String loads(Runs named) {
    for (SortedTable table : named.tables()) {
      if (space.bytes(table.file()) < table.fileBytes() || damaged.contains(table.file())) {
        lose();
        return "table file " + Long.toHexString(table.file().id()) + " is missing or damaged";
      }
    }
    change(named);
    lastRun = named.list().size();
    setSaved(named);
    return "";
  }

  // Snapshots.

  void sweeps(boolean hasRows) {
    swept = !runs.isEmpty() ? runs : hasRows ? new Runs(List.of()) : none;
  }

  void sweepIsSaved() {
    setSaved(swept);
  }

  /** The group has its state. If that has not told its tables, it has none. */
  void loaded() {
    if (!isSavedKnown) {
      setSaved(none);
    }
  }

  void setSaved(Runs named) {
    saved = named;
    swept = none;
    isSavedKnown = true;
    found.clear();
    mayHaveGarbage = true;
  }

  /** What the newest snapshot names; null until that is known. */
  @Nullable
  Runs saved() {
    return isSavedKnown ? saved : null;
  }

  /** Bytes of the tables that the newest snapshot names, and the state does not. */
  long outlivedBytes() {
    TreeSet<FileId> live = new TreeSet<>();
    addFiles(runs, live);
    long bytes = 0;
    for (SortedTable table : saved.tables()) {
      bytes += live.contains(table.file()) ? 0 : table.fileBytes();
    }
    return bytes;
  }

  // Giving tables.

  /** Somebody fetches the newest snapshot. */
  void holdSaved(long untilNanos) {
    holds.hold(saved, untilNanos);
  }

  TableHolds holds() {
    return holds;
  }

  /** A table that may be fetched; null if it is gone. */
  @Nullable
  SortedTable held(long sequence) {
    SortedTable table = holds.find(sequence);
    return table == null || damaged.contains(table.file()) ? null : table;
  }

  // Getting tables.

  /** A peer's snapshot names these. Those stay that have come for an earlier one. */
  void expect(Runs named, long untilNanos) {
    if (!named.equals(incoming)) {
      TreeSet<Long> whole = new TreeSet<>(arrived);
      runs.tables().forEach(table -> whole.add(table.sequence()));
      saved.tables().forEach(table -> whole.add(table.sequence()));
      arrived.clear();
      for (SortedTable table : named.tables()) {
        if (whole.contains(table.sequence()) && files.contains(table.file())) {
          arrived.add(table.sequence());
        }
      }
      incoming = named;
      mayHaveGarbage = true;
    }
    incomingUntilNanos = untilNanos;
  }

  /** Whether a table that is expected is whole here. */
  boolean has(SortedTable table) {
    return arrived.contains(table.sequence())
        && !damaged.contains(table.file())
        && !partial.contains(table.file());
  }

  void beginFetching(SortedTable table) {
    partial.add(table.file());
  }

  /** Returns whether it has taken the place of a damaged copy. */
  boolean arrived(SortedTable table) {
    arrived.add(table.sequence());
    partial.remove(table.file());
    return damaged.remove(table.file());
  }

  /** Whether a file that the boot has found may belong to a snapshot that is still to be loaded. */
  boolean mayBeLoaded(FileId file) {
    return found.contains(file) && !isVoid;
  }

  // Files.

  void found(FileId file) {
    files.add(file);
    found.add(file);
  }

  boolean exists(FileId file) {
    return files.contains(file);
  }

  void beginWriting(FileId file) {
    written.add(file);
  }

  void made(FileId file) {
    files.add(file);
  }

  void endWriting(FileId file) {
    written.remove(file);
    mayHaveGarbage = true;
  }

  /** Returns whether that ends a damage. It does not if the file is made again. */
  boolean deleted(FileId file) {
    files.remove(file);
    found.remove(file);
    if (written.contains(file)) {
      return false;
    }
    partial.remove(file);
    return damaged.remove(file);
  }

  /** False if that is known, or if the file is gone. */
  boolean spoil(FileId file) {
    return files.contains(file) && damaged.add(file);
  }

  boolean isDamaged(FileId file) {
    return damaged.contains(file);
  }

  boolean isDamaged(SortedRun run) {
    for (int i = 0; !damaged.isEmpty() && i < run.tables().size(); i++) {
      if (damaged.contains(run.tables().get(i).file())) {
        return true;
      }
    }
    return false;
  }

  /** By how much its tables will have grown when those that it expects have come. */
  long growthBytes() {
    return incoming.fileBytes() - Math.max(saved.fileBytes(), runs.fileBytes());
  }

  /** Whether {@link #garbage} may have news. */
  boolean mayHaveGarbage(long nowNanos) {
    mayHaveGarbage |= read.removeIf(old -> !old.isRead());
    mayHaveGarbage |= holds.expire(nowNanos);
    if (nowNanos >= incomingUntilNanos && !incoming.isEmpty()) {
      expect(none, 0);
    }
    return mayHaveGarbage;
  }

  /** The files that nobody needs. */
  Collection<FileId> garbage() {
    mayHaveGarbage = false;
    if (files.isEmpty()) {
      return Collections.emptyList();
    }
    TreeSet<FileId> needed = new TreeSet<>(found);
    needed.addAll(written);
    for (Runs named : List.of(runs, saved, swept, incoming)) {
      addFiles(named, needed);
    }
    read.forEach(old -> addFiles(old, needed));
    holds.forEach(held -> addFiles(held, needed));
    TreeSet<FileId> garbage = new TreeSet<>(files);
    garbage.removeAll(needed);
    return garbage;
  }

  private static void addFiles(Runs named, TreeSet<FileId> to) {
    named.tables().forEach(table -> to.add(table.file()));
  }
}
