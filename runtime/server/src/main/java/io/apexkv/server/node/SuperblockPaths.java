package io.apexkv.server.node;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.server.disk.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads a data directory's superblock files, to identify the node before a kernel runs. */
public final class SuperblockPaths {

  private SuperblockPaths() {}

  /** Whether the directory has one of the two files. */
  public static boolean existIn(Path directory) {
    return Superblock.FILES.stream()
        .anyMatch(file -> Files.exists(directory.resolve(FileNames.of(file))));
  }

  /**
   * Only a node writes a WAL, so a directory with a WAL but no superblock is corrupt.
   *
   * @throws StartRefused if the superblock is lost
   */
  public static void refuseIfLost(Path directory) throws StartRefused {
    if (!existIn(directory) && hasLog(directory)) {
      throw new StartRefused(
          "'" + directory + "' is damaged: it holds a log, but has lost its superblock.",
          Damage.ADVICE);
    }
  }

  private static boolean hasLog(Path directory) {
    try {
      return FileNames.sizes(directory).keySet().stream()
          .anyMatch(file -> file.kind() == FileId.Kind.WAL);
    } catch (IOException noDirectory) {
      return false;
    }
  }

  /** The newest superblock; empty if none can be read. It takes no lock, and writes nothing. */
  public static Optional<Superblock> peek(Path directory) {
    try {
      return Optional.ofNullable(read(directory).newest());
    } catch (AccessDeniedException denied) {
      return Optional.empty();
    }
  }

  /**
   * Reads both files. What the device can't read counts as damaged.
   *
   * @throws AccessDeniedException if this user may not read them
   */
  static SuperblockFiles read(Path directory) throws AccessDeniedException {
    return new SuperblockFiles(
        read(directory, Superblock.FILE), read(directory, Superblock.SECOND_FILE));
  }

  private static SuperblockFile read(Path directory, FileId file) throws AccessDeniedException {
    Path path = directory.resolve(FileNames.of(file));
    try {
      long bytes = Files.exists(path) ? Files.size(path) : -1;
      return bytes == Superblock.FILE_BYTES
          ? SuperblockFile.read(ByteBuffer.wrap(Files.readAllBytes(path)))
          : SuperblockFile.ofWrongSize(bytes);
    } catch (AccessDeniedException denied) {
      throw denied;
    } catch (IOException unreadable) {
      return SuperblockFile.UNREADABLE;
    }
  }
}
