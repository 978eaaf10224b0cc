package io.apexkv.server.offline;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockSlot;
import io.apexkv.kernel.store.wal.LogFileScan;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The data directory of a node that has run: with several log segments and snapshots. */
public final class UsedDirectory {

  /**
   * Two blocks of a snapshot that are so far apart share a parity block, which repairs only one.
   */
  public static final int PARITY_STRIDE_BYTES = 64 * 4096;

  /** Files of a log, and what a group's two snapshots are in. */
  private static final int SEGMENTS = 3;

  private static final int VALUE_BYTES = 100_000;
  private static final int KEYS = 40;
  private static final int LEAST_BATCHES = 4;

  private static final FileId EVEN_SNAPSHOT = new FileId(FileId.Kind.SNAPSHOT, 256);
  private static final FileId ODD_SNAPSHOT = new FileId(FileId.Kind.SNAPSHOT, 257);

  private UsedDirectory() {}

  /** Runs a node until its directory has all kinds of files. */
  public static void make(Path directory) throws Exception {
    make(directory, 0);
  }

  /** Also waits until the log has lost its beginning, so that it can't replace the snapshots. */
  public static void makeWithTruncatedLog(Path directory) throws Exception {
    make(directory, 2);
  }

  private static void make(Path directory, long minFirstSegment) throws Exception {
    NodeSettings usual = RunningNode.formatted(directory, 1, RunningNode.members(1), 1);
    NodeSettings settings =
        usual.withLimits(
            RunningNode.LIMITS.but().keptLogBytes(4 << 20).build(), Timing.DEFAULT, 256L << 20);
    try (RunningNode node = RunningNode.start(settings);
        KeyValueClient client = KeyValueClient.await(usual.port())) {
      for (int i = 0; !hasAllFiles(directory) || firstSegment(directory) < minFirstSegment; i++) {
        client.put("key-" + i % KEYS, VALUE_BYTES);
      }
      // Entries that no snapshot covers. The last one may begin among them, so they change one key.
      for (int i = 0; i < KEYS; i++) {
        client.put("key-0", 1);
      }
    }
  }

  private static boolean hasAllFiles(Path directory) throws IOException {
    Set<FileId> files = FileNames.sizes(directory).keySet();
    return files.stream().filter(file -> file.kind() == FileId.Kind.WAL).count() >= SEGMENTS
        && files.containsAll(List.of(EVEN_SNAPSHOT, ODD_SNAPSHOT));
  }

  private static long firstSegment(Path directory) throws IOException {
    byte[] file = Files.readAllBytes(directory.resolve(FileNames.of(Superblock.FILE)));
    long first = 0;
    for (int slot = 0; slot < 2; slot++) {
      Superblock copy =
          SuperblockSlot.decode(ByteBuffer.wrap(file), slot * Superblock.SLOT_BYTES, slot).copy();
      first = copy == null ? first : Math.max(first, copy.log().first());
    }
    return first;
  }

  /** The file in which the log ends; it has several batches that a start needs. */
  public static FileId endOfLog(Path directory) throws Exception {
    try (StoppedFiles files = StoppedFiles.open(directory)) {
      Superblock newest = Objects.requireNonNull(files.superblock().newest(), "it is intact");
      LogFiles log = newest.log();
      int last = log.segments() - 1;
      while (batches(files, newest, last) < LEAST_BATCHES) {
        last--;
      }
      return log.files().get(last);
    }
  }

  private static int batches(StoppedFiles files, Superblock newest, int place) {
    FileId file = newest.log().files().get(place);
    LogFileScan scan = new LogFileScan(newest.cluster(), newest.node(), files, file);
    int batches = 0;
    while (scan.next()) {
      boolean isUsed = scan.kind() == LogFileScan.Kind.BATCH;
      batches += isUsed && scan.segment() == newest.log().first() + place ? 1 : 0;
    }
    return batches;
  }

  /** The file with the newest snapshot of group 1. */
  public static FileId newestSnapshot(Path directory) throws Exception {
    try (StoppedFiles files = StoppedFiles.open(directory)) {
      Superblock newest = Objects.requireNonNull(files.superblock().newest(), "it is intact");
      long evenSequence = new SnapshotScan(files, newest, EVEN_SNAPSHOT).sequence();
      long oddSequence = new SnapshotScan(files, newest, ODD_SNAPSHOT).sequence();
      return evenSequence > oddSequence ? EVEN_SNAPSHOT : ODD_SNAPSHOT;
    }
  }

  /** Copies a directory, but for the lock file of its node. */
  public static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    for (var file : FileNames.sizes(from).keySet()) {
      Files.copy(from.resolve(FileNames.of(file)), to.resolve(FileNames.of(file)));
    }
  }
}
