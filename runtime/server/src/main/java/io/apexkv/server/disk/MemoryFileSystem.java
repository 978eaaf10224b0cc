package io.apexkv.server.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds file systems that keep their files in memory. Each sync succeeds there, and saves nothing.
 */
public final class MemoryFileSystem {

  private static final List<String> TYPES = List.of("tmpfs", "ramfs", "devtmpfs");

  /** Why that is bad, and what to do. */
  public static final String WARNING = "a reboot loses all data there; keep real data on a disk";

  private MemoryFileSystem() {}

  /**
   * Such as {@code tmpfs}; empty if the directory is on another kind, or the system doesn't tell.
   */
  public static Optional<String> of(Path directory) {
    try {
      return Optional.of(Files.getFileStore(directory).type()).filter(TYPES::contains);
    } catch (IOException unknown) {
      return Optional.empty();
    }
  }

  /** What a node tells of its disk: the mode, and then such a file system. */
  public static String describe(DiskMode mode, Path directory) {
    return mode.words() + of(directory).map(type -> " on " + type).orElse("");
  }

  /** Whether {@link #describe} has named one. */
  public static boolean isIn(String described) {
    return TYPES.stream().anyMatch(type -> described.endsWith(" on " + type));
  }
}
