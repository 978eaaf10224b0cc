package io.apexkv.server.migration;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.SuperblockFile;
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
 * Converts the data directories of a disk format 1 cluster into a backup, deterministically.
 *
 * <p>A key's version is the index of the old log entry that set it. Every new group continues after
 * the longest old log. So versions only grow, and no new session reuses an old session's id.
 */
public final class Migration {

  /** Receives progress updates. */
  public interface StepProgress {
    void at(String step, long doneBytes, long allBytes);
  }

  /**
   * The result of a migration.
   *
   * @param nodes the nodes with intact directories, ascending. They form a majority
   * @param damaged the corruption found in each other directory
   */
  public record Report(List<Long> nodes, Map<Path, String> damaged) {

    /** A warning for each corrupt directory. */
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
    return superblock.newest() == null && superblock.otherVersion() == V1Superblock.VERSION;
  }

  /** Reads every byte of an old directory, and says what is damaged; null if nothing is. */
  public static @Nullable String damage(StoppedFiles files) {
    try {
      V1Wal.read(files, V1Superblock.read(files), bytes -> {});
      return null;
    } catch (V1CorruptionException damage) {
      return damage.getMessage();
    }
  }

  /**
   * Reads the directories, and writes the backup atomically and durably.
   *
   * @param knownNodes the size of the cluster, or 0. It matters only if no node has ever run,
   *     because then no directory records it
   * @throws StartRefused if a directory is in use or not in format 1, if the directories are from
   *     different clusters, or if the intact ones are not a majority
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
      V1Quorum majority = new V1Quorum(readLogs(opened, damaged), damaged, knownNodes);
      try (BackupWriter writer = new BackupWriter(file)) {
        write(majority, writer);
        writer.commit();
      }
      return new Report(majority.logs().stream().map(V1Quorum::node).toList(), damaged);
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
  private List<V1Wal> readLogs(Map<Path, StoppedFiles> opened, Map<Path, String> damaged)
      throws StartRefused {
    Map<Path, V1Superblock> superblocks = new LinkedHashMap<>();
    for (Map.Entry<Path, StoppedFiles> one : opened.entrySet()) {
      requireNotNewer(one.getKey(), one.getValue().superblock().first());
      try {
        V1Superblock superblock = V1Superblock.read(one.getValue());
        for (Map.Entry<Path, V1Superblock> other : superblocks.entrySet()) {
          V1Quorum.requirePeers(other.getKey(), other.getValue(), one.getKey(), superblock);
        }
        superblocks.put(one.getKey(), superblock);
      } catch (V1CorruptionException damage) {
        damaged.put(one.getKey(), String.valueOf(damage.getMessage()));
      }
    }
    List<V1Wal> logs = new ArrayList<>();
    opened.forEach(
        (path, files) -> {
          V1Superblock superblock = superblocks.get(path);
          if (superblock == null) {
            return;
          }
          String step = "Checking node " + superblock.node();
          long all = files.sizes().values().stream().mapToLong(Long::longValue).sum();
          try {
            logs.add(V1Wal.read(files, superblock, done -> progress.at(step, done, all)));
          } catch (V1CorruptionException damage) {
            damaged.put(path, String.valueOf(damage.getMessage()));
          }
        });
    return logs;
  }

  private static void requireNotNewer(Path directory, SuperblockFile found) throws StartRefused {
    if (found.newest() != null || found.otherVersion() > V1Superblock.VERSION) {
      throw new StartRefused(
          "'" + directory + "' has a newer disk format than 1, so it needs no migration.",
          "Start its node as it is.");
    }
  }

  private void write(V1Quorum majority, BackupWriter writer) throws IOException, StartRefused {
    V1Superblock old = majority.logs().getFirst().superblock();
    long index = 1;
    long term = 1;
    for (int group = 1; group <= old.groups(); group++) {
      index = Math.max(index, majority.logOf(group).group(group).lastIndex());
      term = Math.max(term, majority.logOf(group).group(group).lastTerm());
    }
    GroupSnapshotWriter groups = new GroupSnapshotWriter(writer, index, term);
    KeySlice slice = new KeySlice(old.groups(), memoryBytes);
    for (int round = 1; slice != null; round++, slice = slice.next()) {
      for (V1Wal log : majority.logs()) {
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

  /** Applies the entries of the groups for which this log is authoritative. */
  private void apply(V1Wal log, V1Quorum majority, KeySlice slice, int round) throws StartRefused {
    Map<Integer, V1StateMachine> machines = new HashMap<>();
    for (int group = 1; group <= log.superblock().groups(); group++) {
      if (majority.logOf(group).equals(log)) {
        machines.put(group, new V1StateMachine(log.group(group), slice));
      }
    }
    if (machines.isEmpty()) {
      return;
    }
    String step = "Reading node " + V1Quorum.node(log) + (round == 1 ? "" : ", round " + round);
    try {
      log.replay(
          entry -> {
            V1StateMachine machine = machines.get(entry.group());
            if (machine != null) {
              machine.offer(entry);
              newestMillis = Math.max(newestMillis, entry.logTimeMillis());
            }
          },
          done -> progress.at(step, done, log.bytes()));
    } catch (V1CorruptionException damage) {
      throw new StartRefused(
          "'%s' is damaged: %s.".formatted(log.directory(), damage.getMessage()),
          "Try again without this directory, if the others are a majority.");
    }
  }
}
