package io.apexkv.server.offline;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.superblock.Life;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.kernel.store.wal.LogCheck;
import io.apexkv.kernel.store.wal.LogVisitor;
import io.apexkv.kernel.store.wal.ParkedCheck;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.MetadataFiles;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.node.UnsupportedDiskFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Reads every byte of a stopped node's directory, and names each damage. Then the kernel says
 * whether it would start: some damage does not matter any more, and some losses leave no trace in
 * what is there.
 */
public final class DirectoryCheck {

  private final StoppedFiles files;
  private final List<DamagedRange> damages = new ArrayList<>();
  private final List<SnapshotHeader> snapshots = new ArrayList<>();

  /** By group: the highest {@link Life} on the disk. */
  private final Map<Long, Long> lives = new TreeMap<>();

  private final Map<Long, Long> keys = new TreeMap<>();
  private long tables;
  private final List<MetadataFiles.Damaged> smallDamages;
  private final LostGroups lostGroups = new LostGroups();

  private @Nullable Superblock superblock;
  private long batches;
  private long entries;
  private @Nullable String refusal;
  private @Nullable String loss;
  private boolean hasHoles;

  private DirectoryCheck(StoppedFiles files) {
    this.files = files;
    smallDamages = MetadataFiles.damages(files.directory());
  }

  /** Checks a directory. */
  public static DirectoryCheck of(StoppedFiles files) {
    DirectoryCheck check = new DirectoryCheck(files);
    check.run();
    return check;
  }

  /** The newest copy of the superblock, or null if none is intact. Then nothing else was read. */
  public @Nullable Superblock superblock() {
    return superblock;
  }

  /** Every range of bytes that is damaged. */
  public List<DamagedRange> damages() {
    return damages;
  }

  /** The damaged text files beside the data files. */
  public List<MetadataFiles.Damaged> smallDamages() {
    return smallDamages;
  }

  /** Whether any file is damaged. */
  public boolean hasDamage() {
    return !damages.isEmpty() || !smallDamages.isEmpty();
  }

  /** Intact batches of the log. */
  public long batches() {
    return batches;
  }

  /** Entries in them, of all groups. */
  public long entries() {
    return entries;
  }

  /** The newest snapshot of each group that has one. */
  public List<SnapshotHeader> snapshots() {
    return snapshots;
  }

  /** The keys of a group as of that snapshot, also those in tables. */
  public long keys(long group) {
    return keys.getOrDefault(group, 0L);
  }

  /** How many tables these snapshots name. */
  public long tables() {
    return tables;
  }

  /** What it would have to get from other servers, if it starts. */
  public LostGroups lostGroups() {
    return lostGroups;
  }

  /** Why the node would not start, and what to do; null if it would. */
  public @Nullable String refusal() {
    return refusal;
  }

  /** Why the node would start in doubt from damage; null if it would not. */
  public @Nullable String loss() {
    return loss;
  }

  /** Whether its log lacks entries that peers would have to send. */
  public boolean hasHoles() {
    return hasHoles;
  }

  private void run() {
    SuperblockFiles found = files.superblock();
    damages.addAll(found.damages());
    Superblock newest = found.newest();
    superblock = newest;
    if (newest == null) {
      // Without a copy, nothing says whether a missing second file is lost.
      if (found.otherVersion() == 0 && found.second().bytes() >= 0) {
        damages.addAll(found.second().damages(Superblock.SECOND_FILE));
      }
      refusal =
          found.otherVersion() == 0
              ? found.problem() + ". " + Damage.ADVICE
              : UnsupportedDiskFormat.refusal(files.directory(), found.otherVersion()).getMessage();
      return;
    }
    newest.hardStates().forEach(row -> lives.put(row.group(), row.life()));
    checkLog(newest);
    checkSnapshots(newest);
    checkParked(newest);
    DryBoot.Outcome atBoot = DryBoot.of(files, newest, lostGroups);
    refusal = atBoot.refusal() == null ? refusal : atBoot.refusal();
    loss = atBoot.loss();
    hasHoles = atBoot.hasHoles();
    try {
      JoinFiles.servers(files.directory());
    } catch (StartRefused unreadable) {
      refusal = unreadable.getMessage();
    }
  }

  private void checkLog(Superblock newest) {
    LogVisitor counter =
        new LogVisitor() {
          @Override
          public void entries(
              long group, long first, int count, ByteBuffer buffer, int offset, int length) {
            entries += count;
          }

          @Override
          public void life(long group, long life) {
            lives.merge(group, life, Math::max);
          }
        };
    LogCheck log = new LogCheck(newest, files, counter);
    log.run();
    damages.addAll(log.damages());
    batches = log.batches();
  }

  private void checkParked(Superblock newest) {
    for (FileId file : files.sizes().keySet()) {
      if (file.kind() == FileId.Kind.PARKED) {
        damages.addAll(ParkedCheck.of(newest, files, file).damages());
      }
    }
  }

  private void checkSnapshots(Superblock newest) {
    Map<Long, SnapshotScan> newestOfGroups = new TreeMap<>();
    for (FileId file : files.sizes().keySet()) {
      if (file.kind() == FileId.Kind.SNAPSHOT) {
        SnapshotScan scan = new SnapshotScan(files, newest, file);
        damages.addAll(scan.damagedSectors());
        SnapshotHeader header = scan.header();
        if (header != null && !isDropped(header.group())) {
          newestOfGroups.merge(
              header.group(),
              scan,
              (one, other) -> one.sequence() > other.sequence() ? one : other);
        }
      }
    }
    newestOfGroups.values().forEach(scan -> checkContent(newest, scan));
  }

  /** The node deletes what a dropped replica has left, and never reads it. */
  private boolean isDropped(long group) {
    return Life.isDropped(lives.getOrDefault(group, Life.FIRST));
  }

  /** Only the newest snapshot must be whole: a crash may leave the other one half written over. */
  private void checkContent(Superblock newest, SnapshotScan scan) {
    String problem = scan.read((buffer, offset, length) -> {});
    FileId file = scan.file();
    if (problem != null) {
      if (scan.isOfLaterProgram()) {
        refusal = problem;
      } else {
        FileId older = new FileId(FileId.Kind.SNAPSHOT, file.id() ^ 1);
        lostGroups.damaged(file.id() >>> 8, new SnapshotScan(files, newest, older));
      }
      if (damages.stream().noneMatch(range -> range.file().equals(file))) {
        damages.add(scan.asDamagedWhole());
      }
    }
    snapshots.add(Objects.requireNonNull(scan.header(), "only files with a header are read"));
    keys.put(snapshots.getLast().group(), scan.keys());
    scan.runs().tables().forEach(table -> checkTable(newest, table));
  }

  /** The node finds such damage only when it reads there, unless the file is missing or short. */
  private void checkTable(Superblock newest, SsTable table) {
    List<DamagedRange> found = new SsTableScan(files, newest, table).read((_, _, _) -> {});
    tables++;
    damages.addAll(found);
    if (!found.isEmpty()) {
      lostGroups.lacksTable(SsTable.group(table.file()));
    }
  }
}
