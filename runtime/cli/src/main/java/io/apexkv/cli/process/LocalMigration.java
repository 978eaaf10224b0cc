package io.apexkv.cli.process;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.Restore;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.disk.FileWrites;
import io.apexkv.server.migration.Migration;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Migrates a local cluster from disk format 1, leaving the old files untouched. The new cluster is
 * built in {@link ClusterFiles#migrating}, and atomically renamed to {@link ClusterFiles#migrated}.
 * An interruption leaves only the staging directory, which the next attempt deletes.
 */
public final class LocalMigration {

  private final DirOption dir;
  private final ClusterFiles old;
  private long restoredBytes;

  public LocalMigration(DirOption dir) {
    this.dir = dir;
    old = dir.given();
  }

  /** Whether a cluster has disk format 1. */
  public static boolean isNeeded(ClusterFiles files) throws IOException {
    return files.hasCluster() && !oldSuperblocks(files).isEmpty();
  }

  /**
   * Migrates the cluster if it needs that.
   *
   * @throws UserMistake if old nodes run, if a write could be lost, or if the old cluster has run
   *     again since its migration
   */
  public void runIfNeeded(Screen screen) throws IOException {
    if (isNeeded(dir.files())) {
      try (ClusterLock lock = ClusterLock.take(old)) {
        if (isNeeded(dir.files())) { // else another command was faster
          migrate(screen);
        }
      } catch (StartRefused refused) {
        throw new UserMistake(
            "the cluster has disk format 1, and can't be migrated: " + refused.problem(),
            refused.remedy());
      }
    }
    requireOldUnchanged();
  }

  private void migrate(Screen screen) throws IOException, StartRefused {
    LocalCluster before = LocalCluster.read(old);
    requireStopped(before);
    screen.paragraph("The cluster in " + ClusterFiles.shown(old.root()) + " has disk format 1.");
    ClusterFiles staging = old.migrating();
    Wipe.delete(List.of(staging.root()));
    Files.createDirectory(staging.root());
    long keys;
    try (ProgressLine progress = new ProgressLine(screen)) {
      Files.write(staging.oldSuperblocks(), oldSuperblocks(old));
      keys = fill(staging, before, progress);
      sync(staging.oldSuperblocks());
      sync(staging.cluster());
      FileWrites.syncDirectory(staging.root());
      Files.move(staging.root(), old.migrated().root(), StandardCopyOption.ATOMIC_MOVE);
      FileWrites.syncDirectory(old.root());
    } finally {
      Wipe.delete(List.of(staging.root()));
    }
    screen.paragraph(
        "Migrated %s to %s. The old files are unchanged."
            .formatted(Amounts.count(keys, "key"), ClusterFiles.shown(old.migrated().root())));
  }

  private void requireStopped(LocalCluster before) throws IOException {
    for (int node : before.ids()) {
      if (old.pid(node).living() != null) {
        throw new UserMistake(
            "the cluster has disk format 1 and needs a migration, but node " + node + " runs.",
            "Stop the cluster, then try again: ./apex down");
      }
    }
  }

  /** Creates a cluster with the old ports and options, and returns its key count. */
  private long fill(ClusterFiles staging, LocalCluster before, ProgressLine progress)
      throws IOException, StartRefused {
    Path file = staging.root().resolve("backup");
    writeBackup(before, file, progress);
    try (BackupFile backup = BackupFile.open(file)) {
      LocalCluster cluster =
          NewCluster.plan(null, before.ports(), backup.header().groups(), backup.header().cluster())
              .withNodeOptions(before.nodeOptions());
      long allBytes = cluster.nodes() * backup.bytes();
      Restore restore =
          new Restore(
              backup,
              bytes -> {
                restoredBytes += bytes;
                progress.showBar(restoredBytes, allBytes, "Writing the new nodes");
              });
      for (int node : cluster.ids()) {
        restore.into(staging.data(node), ClusterId.parse(cluster.id()), node);
      }
      cluster.write(staging);
      return backup.snapshots().stream().mapToLong(SnapshotHeader::items).sum();
    } finally {
      Files.delete(file);
    }
  }

  private void writeBackup(LocalCluster before, Path file, ProgressLine progress)
      throws IOException, StartRefused {
    List<Path> directories = new ArrayList<>();
    for (int node : before.ids()) {
      if (Files.exists(superblock(old, node))) {
        directories.add(Path.of(ClusterFiles.shown(old.data(node))));
      } else {
        progress.say("Node " + node + " has lost its data.");
      }
    }
    Migration migration = new Migration((step, done, all) -> progress.showBar(done, all, step));
    for (String warning : migration.write(directories, before.nodes(), file).warnings()) {
      Paragraph.forErrors(warning).forEach(progress::say);
    }
  }

  /** The old release can still start the old files. Then two clusters have different writes. */
  private void requireOldUnchanged() throws IOException {
    Path source = old.migrated().oldSuperblocks();
    if (Files.exists(source) && !Files.readAllLines(source).containsAll(oldSuperblocks(old))) {
      throw new UserMistake(
          "the old release has run in "
              + ClusterFiles.shown(old.root())
              + " after the migration. The migrated cluster lacks what was written then.",
          "To continue with the migrated cluster, delete '"
              + ClusterFiles.shown(source)
              + "'. To migrate again, stop the cluster and move '"
              + ClusterFiles.shown(old.migrated().root())
              + "' away; the result lacks what was written to that cluster.");
    }
  }

  /**
   * A line with a checksum for each superblock of disk format 1. Each start of a node changes it.
   */
  private static List<String> oldSuperblocks(ClusterFiles files) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int node : files.nodeDirectories()) {
      if (Files.isRegularFile(superblock(files, node))) {
        ByteBuffer bytes = ByteBuffer.allocate(Superblock.FILE_BYTES);
        try (InputStream in = Files.newInputStream(superblock(files, node))) {
          bytes.put(0, in.readNBytes(bytes.capacity()));
        }
        int checksum = new Crc().of(bytes, 0, bytes.capacity());
        if (Migration.isOld(SuperblockFile.read(bytes))) {
          lines.add("node-%d %08x".formatted(node, checksum));
        }
      }
    }
    return lines;
  }

  private static Path superblock(ClusterFiles files, int node) {
    return files.data(node).resolve(FileNames.of(Superblock.FILE));
  }

  private static void sync(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }
}
