package io.apexkv.kernel.store.lsm.version;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.io.DiskSpace;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/**
 * The {@link LsmVersion}s of one group that are in use, and their files. A table is live while the
 * current version, the newest snapshot, a snapshot in progress, a read or a transfer references it.
 */
public final class VersionSet {

  private final long group;
  private final DiskSpace space;

  /** All table files of the group, including incomplete ones. */
  private final TreeSet<FileId> files = new TreeSet<>();

  /** The files found at startup. They are kept until the manifest is loaded. */
  private final TreeSet<FileId> found = new TreeSet<>();

  /** The possible tables of a corrupt snapshot. A salvage needs them if no other snapshot loads. */
  private final TreeSet<FileId> salvageable = new TreeSet<>();

  private final TreeSet<FileId> written = new TreeSet<>();
  private final TreeSet<FileId> damaged = new TreeSet<>();

  /** The files that are partly fetched. */
  private final TreeSet<FileId> partial = new TreeSet<>();

  private final List<LsmVersion> retained = new ArrayList<>();
  private final TransferRetention transfers = new TransferRetention();

  private final LsmVersion none = LsmVersion.none();
  private LsmVersion current = none;
  private LsmVersion saved = current;
  private LsmVersion saving = current;
  private boolean isSavedKnown;

  /** The version of a peer's snapshot that is being fetched. */
  private LsmVersion incoming = current;

  private long incomingUntilNanos;

  private final TreeSet<Long> arrived = new TreeSet<>();

  /** Changes when the state is discarded, which cancels its flushes and compactions. */
  private long generation;

  private long lastRun;
  private long corruptions;
  private boolean isInvalid;
  private boolean toleratesMissing;
  private boolean hasUnnamedFiles;
  private boolean mayHaveObsoleteFiles;

  private final ScanStatistics scans = new ScanStatistics();

  public VersionSet(long group, DiskSpace space) {
    this.group = group;
    this.space = space;
  }

  public long group() {
    return group;
  }

  // The current version.

  public LsmVersion current() {
    return current;
  }

  public void install(LsmVersion next) {
    if (current.isRetained()) {
      retained.add(current);
    }
    current = next;
    mayHaveObsoleteFiles = true;
  }

  /** Keeps a table that is not installed yet, until the result is released. */
  public LsmVersion retain(SsTable table) {
    LsmVersion version = new LsmVersion(List.of(SortedRun.of(0, List.of(table))));
    version.retain();
    retained.add(version);
    return version;
  }

  public ScanStatistics scans() {
    return scans;
  }

  public long newRun() {
    return ++lastRun;
  }

  public long generation() {
    return generation;
  }

  /** Whether the state waits to be replaced. It is neither flushed nor compacted. */
  public boolean isInvalid() {
    return isInvalid;
  }

  public void invalidate() {
    isInvalid = true;
    generation++;
  }

  /** The state is empty. */
  public void clear() {
    install(none);
    saving = current;
    scans.clear();
    isInvalid = false;
    generation++;
  }

  /** Installs the version of the loaded manifest. Returns an error, or the empty string. */
  public String load(LsmVersion version) {
    for (SsTable table : version.tables()) {
      if (!toleratesMissing && (isTruncated(table) || damaged.contains(table.file()))) {
        TreeSet<FileId> named = new TreeSet<>();
        addFiles(version, named);
        hasUnnamedFiles = !named.containsAll(files);
        invalidate();
        return "table file " + Long.toHexString(table.file().id()) + " is missing or damaged";
      }
    }
    addFiles(version, files);
    install(version);
    lastRun = version.runs().size();
    setSaved(version);
    return "";
  }

  /** Whether a table's file is too short, or missing. */
  public boolean isTruncated(SsTable table) {
    return space.bytes(table.file()) < table.fileBytes();
  }

  public boolean hasUnnamedFiles() {
    return hasUnnamedFiles;
  }

  /** Lets the next load accept tables that are missing, truncated or corrupt. */
  public void tolerateMissing() {
    toleratesMissing = true;
  }

  // Snapshots.

  public void beginSnapshot(boolean hasRows) {
    saving = !current.isEmpty() ? current : hasRows ? new LsmVersion(List.of()) : none;
  }

  public void snapshotSaved() {
    setSaved(saving);
  }

  /** Keeps the tables of a snapshot that has failed to load, although the older one omits them. */
  public void keepForSalvage() {
    salvageable.addAll(found);
    addFiles(saved, salvageable);
  }

  /** The replica and its snapshots are gone. */
  public void discard() {
    salvageable.clear();
    setSaved(LsmVersion.none());
  }

  /** Loading has ended. If there was no manifest, the group has no tables. */
  public void loaded() {
    toleratesMissing = false;
    mayHaveObsoleteFiles |= !salvageable.isEmpty();
    salvageable.clear();
    if (!isSavedKnown) {
      setSaved(none);
    }
  }

  public void setSaved(LsmVersion version) {
    saved = version;
    saving = none;
    isSavedKnown = true;
    found.clear();
    mayHaveObsoleteFiles = true;
  }

  /** The version of the newest snapshot; null until it is loaded. */
  public @Nullable LsmVersion saved() {
    return isSavedKnown ? saved : null;
  }

  /** Whether a snapshot keeps this run's tables alive. */
  public boolean isSaved(SortedRun run) {
    return saved.positionOf(run.number()) >= 0 || saving.positionOf(run.number()) >= 0;
  }

  /** The size of the tables that only the newest snapshot keeps alive. */
  public long obsoleteBytes() {
    TreeSet<FileId> live = new TreeSet<>();
    addFiles(current, live);
    long bytes = 0;
    for (SsTable table : saved.tables()) {
      bytes += live.contains(table.file()) ? 0 : table.fileBytes();
    }
    return bytes;
  }

  // Sending tables.

  /** Retains the tables of the newest snapshot for a transfer. */
  public void holdSaved(long untilNanos) {
    transfers.hold(saved, untilNanos);
  }

  /** Releases the tables that only transfers keep alive. Those transfers must start again. */
  public void releaseTransfers() {
    TreeSet<FileId> live = new TreeSet<>();
    addFiles(saved, live);
    mayHaveObsoleteFiles |=
        transfers.releaseIf(
            held -> {
              TreeSet<FileId> files = new TreeSet<>();
              addFiles(held, files);
              return !live.containsAll(files);
            });
  }

  public TransferRetention transfers() {
    return transfers;
  }

  /** A table that may be fetched; null if it is gone. */
  public @Nullable SsTable held(long sequence) {
    SsTable table = transfers.find(sequence);
    return table == null || damaged.contains(table.file()) ? null : table;
  }

  // Receiving tables.

  /** Expects the tables of a peer's snapshot. Tables fetched for an earlier snapshot are reused. */
  public void expect(LsmVersion version, long untilNanos) {
    if (!version.equals(incoming)) {
      TreeSet<Long> whole = new TreeSet<>(arrived);
      current.tables().forEach(table -> whole.add(table.sequence()));
      saved.tables().forEach(table -> whole.add(table.sequence()));
      arrived.clear();
      for (SsTable table : version.tables()) {
        if (whole.contains(table.sequence()) && files.contains(table.file())) {
          arrived.add(table.sequence());
        }
      }
      incoming = version;
      mayHaveObsoleteFiles = true;
    }
    incomingUntilNanos = untilNanos;
  }

  /** Whether a table that is expected is complete here. */
  public boolean has(SsTable table) {
    return arrived.contains(table.sequence())
        && !damaged.contains(table.file())
        && !partial.contains(table.file());
  }

  public void beginFetching(SsTable table) {
    partial.add(table.file());
  }

  /** Returns whether the table replaced a corrupt copy. */
  public boolean arrived(SsTable table) {
    arrived.add(table.sequence());
    partial.remove(table.file());
    return damaged.remove(table.file());
  }

  /** Whether a file that the boot has found may belong to a snapshot that is still to be loaded. */
  public boolean mayBeLoaded(FileId file) {
    return found.contains(file) && !isInvalid;
  }

  // Files.

  public void found(FileId file) {
    files.add(file);
    found.add(file);
  }

  public boolean exists(FileId file) {
    return files.contains(file);
  }

  public void beginWriting(FileId file) {
    written.add(file);
  }

  public void created(FileId file) {
    files.add(file);
  }

  public void endWriting(FileId file) {
    written.remove(file);
    mayHaveObsoleteFiles = true;
  }

  /**
   * Returns whether the deletion resolves a corruption. It does not if the file is being recreated.
   */
  public boolean deleted(FileId file) {
    files.remove(file);
    found.remove(file);
    if (written.contains(file)) {
      return false;
    }
    partial.remove(file);
    return damaged.remove(file);
  }

  /** Returns false if the corruption is already known, or the file is gone. */
  public boolean markCorrupt(FileId file) {
    boolean isNew = files.contains(file) && damaged.add(file);
    corruptions += isNew ? 1 : 0;
    return isNew;
  }

  /** The number of corrupt tables that were found so far. */
  public long corruptions() {
    return corruptions;
  }

  public boolean isDamaged(FileId file) {
    return damaged.contains(file);
  }

  public boolean isDamaged(SortedRun run) {
    for (int i = 0; !damaged.isEmpty() && i < run.tables().size(); i++) {
      if (damaged.contains(run.tables().get(i).file())) {
        return true;
      }
    }
    return false;
  }

  /** The growth in disk usage once the expected tables have arrived. */
  public long growthBytes() {
    return incoming.fileBytes() - Math.max(saved.fileBytes(), current.fileBytes());
  }

  /** The disk space that the expected tables do not have yet. */
  public long missingBytes() {
    long bytes = 0;
    for (SsTable table : incoming.tables()) {
      bytes += Math.max(0, table.fileBytes() - space.bytes(table.file()));
    }
    return bytes;
  }

  /** Whether {@link #obsoleteFiles} may have changed. */
  public boolean mayHaveObsoleteFiles(long nowNanos) {
    mayHaveObsoleteFiles |= retained.removeIf(old -> !old.isRetained());
    mayHaveObsoleteFiles |= transfers.expire(nowNanos);
    if (nowNanos >= incomingUntilNanos && !incoming.isEmpty()) {
      expect(none, 0);
    }
    return mayHaveObsoleteFiles;
  }

  /** The files that no version references. */
  public Collection<FileId> obsoleteFiles() {
    mayHaveObsoleteFiles = false;
    if (files.isEmpty()) {
      return Collections.emptyList();
    }
    TreeSet<FileId> needed = new TreeSet<>(found);
    needed.addAll(written);
    needed.addAll(salvageable);
    for (LsmVersion version : List.of(current, saved, saving, incoming)) {
      addFiles(version, needed);
    }
    retained.forEach(old -> addFiles(old, needed));
    transfers.forEach(held -> addFiles(held, needed));
    TreeSet<FileId> obsoleteFiles = new TreeSet<>(files);
    obsoleteFiles.removeAll(needed);
    return obsoleteFiles;
  }

  /** Checks the order of the current runs, and that no table in use has lost its file. */
  public void audit() {
    for (int position = 0; position < current.runs().size(); position++) {
      SortedRun run = current.runs().get(position);
      Check.that(
          run.number() <= lastRun && current.positionOf(run.number()) == position,
          "each run has its own number");
      for (int i = 1; i < run.tables().size(); i++) {
        ByteBuffer first = run.tables().get(i).firstKey();
        Check.that(KeySpan.compare(run.tables().get(i - 1).firstKey(), first) < 0, "tables ascend");
      }
    }
    TreeSet<FileId> used = new TreeSet<>();
    addFiles(current, used);
    addFiles(saved, used);
    addFiles(saving, used);
    for (FileId file : used) {
      Check.that(exists(file) || written.contains(file), "a table in use has its file", file.id());
    }
  }

  private static void addFiles(LsmVersion version, TreeSet<FileId> to) {
    version.tables().forEach(table -> to.add(table.file()));
  }
}
