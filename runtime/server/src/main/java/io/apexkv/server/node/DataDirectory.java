package io.apexkv.server.node;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.server.disk.DirectoryLock;
import io.apexkv.server.disk.DirectoryPermissions;
import io.apexkv.server.disk.DiskMode;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.disk.FileWrites;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A node's data directory. It is formatted once, for one node of one cluster, and never again. A
 * node must not simply make a missing directory again: if the disk was lost, it could vote a second
 * time in the same term.
 */
public final class DataDirectory implements Closeable {

  private static final String LOST =
      "If it did, find its directory: with a new one, acknowledged writes could be lost. If the"
          + " directory is lost, run 'apex server replace', and join as a new server with 'apex"
          + " format --join'.";

  /** What a new directory has besides its superblock. */
  public interface FirstFiles {
    /** Writes and syncs the files. */
    void write() throws IOException, StartRefused;
  }

  private final Path path;
  private final DirectoryLock lock;
  private final Superblock superblock;
  private final DiskMode mode;

  private DataDirectory(Path path, DirectoryLock lock, Superblock superblock, DiskMode mode) {
    this.path = path;
    this.lock = lock;
    this.superblock = superblock;
    this.mode = mode;
  }

  /** The directory. */
  public Path path() {
    return path;
  }

  /** Whose it is, as read when it was opened. */
  public Superblock superblock() {
    return superblock;
  }

  /** How its writes become durable. */
  public DiskMode mode() {
    return mode;
  }

  /**
   * Makes a data directory, with missing parents; complete and durable when this returns.
   *
   * @throws StartRefused if the path exists and is not an empty directory, or can't be written
   */
  public static void format(Path path, ClusterId cluster, int node, int groups)
      throws StartRefused {
    format(path, Superblock.ofNewCluster(cluster, node, groups), () -> {});
  }

  /**
   * The same for a node that begins with data. The superblock is written last, so no node starts in
   * a directory that lacks a part.
   */
  public static void format(Path path, Superblock first, FirstFiles files) throws StartRefused {
    makeDirectory(path);
    try {
      claimEmpty(path, Set.of());
      files.write();
      FileWrites.syncDirectory(path);
      writeSuperblock(path.resolve(FileNames.of(Superblock.FILE)), first);
      syncWithParent(path);
    } catch (IOException failed) {
      throw new StartRefused(
          "can't make the data directory '" + path + "': " + reason(failed) + ".",
          "Give an empty directory, or a path that does not exist yet, where you may write.");
    }
  }

  /** Makes the names in a directory durable, and its own name. */
  static void syncWithParent(Path path) throws IOException {
    FileWrites.syncDirectory(path);
    Path parent = path.toAbsolutePath().getParent();
    if (parent != null) {
      FileWrites.syncDirectory(parent);
    }
  }

  static void makeDirectory(Path path) throws StartRefused {
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw new StartRefused(
          "'" + path + "' is a file, not a directory.",
          "Give an empty directory, or a path that does not exist yet.");
    }
    Path parent = path.toAbsolutePath().getParent();
    if (parent != null) {
      makeDirectories(parent, "the parent directory '" + parent + "'");
    }
    makeDirectories(path, "'" + path + "'");
  }

  static DirectoryLock lockToFormat(Path path) throws StartRefused, IOException {
    try {
      return DirectoryLock.take(path);
    } catch (DirectoryLock.HeldException held) {
      throw new StartRefused(
          "'" + path + "' is in use by " + held.getMessage() + ".", "Wait until it has ended.");
    }
  }

  private static void makeDirectories(Path path, String what) throws StartRefused {
    try {
      FileWrites.createDirectories(path);
    } catch (IOException failed) {
      throw new StartRefused(
          what + " can't be made: " + reason(failed) + ".", "Give a path where you may write.");
    }
  }

  /** Requires an empty directory, and closes it to other users. */
  static void claimEmpty(Path path, Set<String> allowed) throws IOException, StartRefused {
    if (SuperblockPaths.existIn(path) && !allowed.contains(FileNames.of(Superblock.FILE))) {
      Superblock found = SuperblockPaths.read(path).newest();
      String owner = found == null ? "" : ", for " + owner(found);
      throw new StartRefused(
          "'" + path + "' is already formatted" + owner + ".",
          "To use it, start its node; to make a new one, give another path.");
    }
    Optional<String> other = otherEntry(path, allowed);
    if (other.isPresent()) {
      throw new StartRefused(
          "'" + path + "' is not empty: it holds '" + other.get() + "'.",
          "Give an empty directory, or a path that does not exist yet.");
    }
    DirectoryPermissions.denyOthers(path);
  }

  /** A name in a directory that is not allowed. A new ext4 volume has lost+found, and is empty. */
  static Optional<String> otherEntry(Path path, Set<String> allowed) throws IOException {
    try (Stream<Path> entries = Files.list(path)) {
      return entries
          .map(entry -> String.valueOf(entry.getFileName()))
          .filter(name -> !allowed.contains(name) && !name.equals("lost+found"))
          .findFirst();
    }
  }

  /** A sentence if a directory without a superblock is not empty either; else nothing. */
  private static String whyNotEmpty(Path path) {
    try {
      return otherEntry(path, Set.of(DirectoryLock.FILE_NAME))
          .map(" It holds '%s', and 'apex format' and --bootstrap need an empty one."::formatted)
          .orElse("");
    } catch (IOException unreadable) {
      return " It can't be read: " + reason(unreadable) + ".";
    }
  }

  static void writeSuperblock(Path file, Superblock first) throws IOException {
    ByteBuffer whole = ByteBuffer.allocate(Superblock.FILE_BYTES);
    for (Superblock copy : new Superblock[] {first, first.withSequence(2)}) {
      copy.encode(whole, (int) Superblock.slotOffset(copy.sequence()));
    }
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      FileWrites.write(channel, whole);
      channel.force(true);
    }
  }

  /**
   * Opens a directory for the node that it was formatted for, and keeps others out until closed.
   *
   * @param cluster the cluster that it must belong to, or null if the directory tells
   * @throws StartRefused if it is missing, not formatted, another's, in use, or can't be used
   */
  public static DataDirectory open(Path path, int node, @Nullable ClusterId cluster)
      throws StartRefused {
    Path file = path.resolve(FileNames.of(Superblock.FILE));
    String format = "./apex format --cluster ID --id " + node + " '" + path + "'";
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw new StartRefused(
          "the data directory '" + path + "' is a file, not a directory.",
          "Give the directory that 'apex format' made for this node.");
    }
    if (!Files.isDirectory(path)) {
      throw new StartRefused(
          "the data directory '" + path + "' does not exist.",
          "If this node never ran, make it with: " + format + ". " + LOST);
    }
    JoinFiles.refuseIfInterrupted(path);
    FoundingFile.refuseIfUnfinished(path);
    SuperblockPaths.refuseIfLost(path);
    boolean isFormatted = SuperblockPaths.existIn(path);
    if (!isFormatted && Files.exists(path.resolve(FileNames.of(SnapshotFiles.file(1, 0))))) {
      throw new StartRefused(
          "'" + path + "' holds snapshots, but no '" + file.getFileName() + "'.",
          "If 'apex restore' was interrupted here, restore again into a new directory."
              + " Otherwise it is damaged. "
              + Damage.ADVICE);
    }
    if (!isFormatted) {
      throw new StartRefused(
          "'"
              + path
              + "' is not a formatted data directory: it holds no '"
              + file.getFileName()
              + "'."
              + whyNotEmpty(path),
          "If this node never ran, make it with: " + format + ". " + LOST);
    }
    try {
      // Before the lock, which writes into the directory.
      SuperblockFiles found = SuperblockPaths.read(path);
      if (found.newest() == null && found.otherVersion() != 0) {
        throw UnsupportedDiskFormat.refusal(path, found.otherVersion());
      }
      DirectoryLock lock = DirectoryLock.take(path);
      try {
        return new DataDirectory(path, lock, identify(path, file, node, cluster), mode(path));
      } catch (IOException | StartRefused refused) {
        lock.close();
        throw refused;
      }
    } catch (DirectoryLock.HeldException held) {
      throw new StartRefused(
          "the data directory '" + path + "' is in use by " + held.getMessage() + ".",
          "Stop that node first, or give this one its own directory.");
    } catch (IOException failed) {
      throw new StartRefused(
          "the data directory '" + path + "' can't be used: " + reason(failed) + ".",
          "It must be readable and writable by the user who runs the node.");
    }
  }

  private static DiskMode mode(Path path) throws IOException {
    return DiskMode.of(path);
  }

  private static Superblock identify(Path path, Path file, int node, @Nullable ClusterId cluster)
      throws IOException, StartRefused {
    SuperblockFiles found = SuperblockPaths.read(path);
    Superblock superblock = found.newest();
    if (superblock == null) {
      throw new StartRefused("'" + file + "' is damaged: " + found.problem() + ".", Damage.ADVICE);
    }
    boolean otherCluster = cluster != null && !superblock.cluster().equals(cluster);
    if (otherCluster || superblock.node() != node) {
      String wanted = cluster == null ? "node " + node : "node " + node + " of cluster " + cluster;
      throw new StartRefused(
          "'" + path + "' belongs to " + owner(superblock) + ", not to " + wanted + ".",
          "Give the directory of this node, or start the node that this one belongs to.");
    }
    return superblock;
  }

  private static String owner(Superblock superblock) {
    return "node " + superblock.node() + " of cluster " + superblock.cluster();
  }

  private static String reason(IOException failed) {
    return failed.getClass().getSimpleName().replace("Exception", "") + ": " + failed.getMessage();
  }

  /** Keeps others out until this process has ended; in place of {@link #close}. */
  public void leaveToSystem() {
    lock.leaveToSystem();
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
