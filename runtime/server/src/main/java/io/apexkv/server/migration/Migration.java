package io.apexkv.server.migration;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.wal.SuperblockFile;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.BackupHeader;
import io.apexkv.server.backup.BackupWriter;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.offline.StoppedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes a backup with the keys of an old cluster. The same directories always give the same file.
 *
 * <p>A key's version is the index of the old entry that set it. Every new group goes on behind the
 * longest old log. So versions only grow, and no new session gets the id of an old one.
 */
public final class Migration {

  /** Hears how far a step is. */
  public interface StepProgress {
    void at(String step, long doneBytes, long allBytes);
  }

  /**
   * What was read.
   *
   * @param nodes whose directories were intact, ascending
   * @param damaged what is wrong with each of the others. The intact ones were a majority
   */
  public record Report(List<Long> nodes, Map<Path, String> damaged) {

    /** What a person must hear of the damage. */
    public List<String> warnings() {
      return damaged.entrySet().stream()
          .map(
              one ->
                  "'"
                      + one.getKey()
                      + "' is damaged and was left out: "
                      + one.getValue()
                      + ". The other directories are a majority, so they have every acknowledged"
                      + " write.")
          .toList();
    }
  }

  private final long memoryBytes;
  private final StepProgress progress;

  /** The log time of the newest entry that was read. */
  private long newestMillis;

  /** A migration that keeps at most a third of the heap in keys and values. */
  public Migration(StepProgress progress) {
    this(Runtime.getRuntime().maxMemory() / 3, progress);
  }

  Migration(long memoryBytes, StepProgress progress) {
    this.memoryBytes = memoryBytes;
    this.progress = progress;
  }

  /** Whether a superblock is one of disk format 1. */
  public static boolean isOld(SuperblockFile superblock) {
    return superblock.newest() == null && superblock.otherVersion() == OldSuperblock.VERSION;
  }

  /** Whether a backup is the result of a migration. No running cluster is without log time. */
  public static boolean wrote(BackupFile backup) {
    return backup.snapshots().stream()
        .allMatch(snapshot -> snapshot.logTimeMillis() == MigratedGroups.NO_LOG_TIME);
  }

  /** Reads every byte of an old directory, and says what is damaged; null if nothing is. */
  public static @Nullable String damage(StoppedFiles files) {
    try {
      OldLog.read(files, OldSuperblock.read(files), bytes -> {});
      return null;
    } catch (OldDamage damage) {
      return damage.getMessage();
    }
  }

  /**
   * Reads the directories, and makes the file. It gets its name when it is whole and durable.
   *
   * @param knownNodes the size of the cluster, or 0. It matters only if no node has ever run,
   *     because then no directory tells it
   * @throws StartRefused if a directory is in use or not an old one, if they are not of one
   *     cluster, or if the intact ones are no majority
   */
  public Report write(List<Path> directories, int knownNodes, Path file)
      throws IOException, StartRefused {
    Map<Path, StoppedFiles> opened = new LinkedHashMap<>();
    try {
      for (Path directory : directories) {
        requireNew(directory, List.copyOf(opened.keySet()));
        opened.put(directory, StoppedFiles.open(directory));
      }
      Map<Path, String> damaged = new LinkedHashMap<>();
      OldMajority majority = new OldMajority(readLogs(opened, damaged), damaged, knownNodes);
      try (BackupWriter writer = new BackupWriter(file)) {
        write(majority, writer);
        writer.commit();
      }
      return new Report(majority.logs().stream().map(OldMajority::node).toList(), damaged);
    } finally {
      for (StoppedFiles files : opened.values()) {
        files.close();
      }
    }
  }

  private static void requireNew(Path directory, List<Path> others)
      throws IOException, StartRefused {
    for (Path other : others) {
      if (Files.exists(directory) && Files.isSameFile(directory, other)) {
        throw new StartRefused(
            "'%s' and '%s' are the same directory.".formatted(other, directory),
            "Give each node once.");
      }
    }
  }

  /** All superblocks come first, so that a wrong directory is refused before the long part. */
  private List<OldLog> readLogs(Map<Path, StoppedFiles> opened, Map<Path, String> damaged)
      throws StartRefused {
    Map<Path, OldSuperblock> superblocks = new LinkedHashMap<>();
    for (Map.Entry<Path, StoppedFiles> one : opened.entrySet()) {
      requireNotNewer(one.getKey(), one.getValue().superblock().first());
      try {
        OldSuperblock superblock = OldSuperblock.read(one.getValue());
        for (Map.Entry<Path, OldSuperblock> other : superblocks.entrySet()) {
          OldMajority.requirePeers(other.getKey(), other.getValue(), one.getKey(), superblock);
        }
        superblocks.put(one.getKey(), superblock);
      } catch (OldDamage damage) {
        damaged.put(one.getKey(), String.valueOf(damage.getMessage()));
      }
    }
    List<OldLog> logs = new ArrayList<>();
    opened.forEach(
        (path, files) -> {
          OldSuperblock superblock = superblocks.get(path);
          if (superblock == null) {
            return;
          }
          String step = "Checking node " + superblock.node();
          long all = files.sizes().values().stream().mapToLong(Long::longValue).sum();
          try {
            logs.add(OldLog.read(files, superblock, done -> progress.at(step, done, all)));
          } catch (OldDamage damage) {
            damaged.put(path, String.valueOf(damage.getMessage()));
          }
        });
    return logs;
  }

  private static void requireNotNewer(Path directory, SuperblockFile found) throws StartRefused {
    if (found.newest() != null || found.otherVersion() > OldSuperblock.VERSION) {
      throw new StartRefused(
          "'" + directory + "' has a newer disk format than 1, so it needs no migration.",
          "Start its node as it is.");
    }
  }

  private void write(OldMajority majority, BackupWriter writer) throws IOException, StartRefused {
    OldSuperblock old = majority.logs().getFirst().superblock();
    long index = 1;
    long term = 1;
    for (int group = 1; group <= old.groups(); group++) {
      index = Math.max(index, majority.logOf(group).group(group).lastIndex());
      term = Math.max(term, majority.logOf(group).group(group).lastTerm());
    }
    MigratedGroups groups = new MigratedGroups(writer, index, term);
    KeySlice slice = new KeySlice(old.groups(), memoryBytes);
    for (int round = 1; slice != null; round++, slice = slice.next()) {
      for (OldLog log : majority.logs()) {
        apply(log, majority, slice, round);
      }
      if (round == 1) {
        writer.begin(
            new BackupHeader(old.cluster(), Instant.ofEpochMilli(newestMillis), old.groups()));
      }
      for (var item = slice.poll(); item != null; item = slice.poll()) {
        groups.add(item.getKey().group(), item.getValue());
      }
    }
    groups.finish(old.groups());
  }

  /** Applies the entries of those groups for which this log counts. */
  private void apply(OldLog log, OldMajority majority, KeySlice slice, int round)
      throws StartRefused {
    Map<Integer, OldStateMachine> machines = new HashMap<>();
    for (int group = 1; group <= log.superblock().groups(); group++) {
      if (majority.logOf(group).equals(log)) {
        machines.put(group, new OldStateMachine(log.group(group), slice));
      }
    }
    if (machines.isEmpty()) {
      return;
    }
    String step = "Reading node " + OldMajority.node(log) + (round == 1 ? "" : ", round " + round);
    try {
      log.replay(
          entry -> {
            OldStateMachine machine = machines.get(entry.group());
            if (machine != null) {
              machine.offer(entry);
              newestMillis = Math.max(newestMillis, entry.logTimeMillis());
            }
          },
          done -> progress.at(step, done, log.bytes()));
    } catch (OldDamage damage) {
      throw new StartRefused(
          "'%s' is damaged: %s.".formatted(log.directory(), damage.getMessage()),
          "Try again without this directory, if the others are a majority.");
    }
  }
}
