package io.apexkv.server.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Detects RAM-backed file systems, such as tmpfs, where fsync succeeds but persists nothing. */
public final class MemoryFileSystem {

  private static final List<String> TYPES = List.of("tmpfs", "ramfs", "devtmpfs");

  /** The warning for a data directory on a RAM-backed file system. */
  public static final String WARNING = "a reboot loses all data there; keep real data on a disk";

  private MemoryFileSystem() {}

  /**
   * The type of a RAM-backed file system, such as {@code tmpfs}; empty for other or unknown types.
   */
  public static Optional<String> of(Path directory) {
    try {
      return Optional.of(Files.getFileStore(directory).type()).filter(TYPES::contains);
    } catch (IOException unknown) {
      return Optional.empty();
    }
  }

  /** Describes a node's disk: the I/O mode, and the file system if it is RAM-backed. */
  public static String describe(DiskMode mode, Path directory) {
    return mode.words() + of(directory).map(type -> " on " + type).orElse("");
  }

  /** Whether a result of {@link #describe} names a RAM-backed file system. */
  public static boolean isIn(String described) {
    return TYPES.stream().anyMatch(type -> described.endsWith(" on " + type));
  }
}
