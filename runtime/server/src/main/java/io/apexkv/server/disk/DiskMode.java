package io.apexkv.server.disk;

import io.apexkv.kernel.Memory;
import io.apexkv.kernel.store.superblock.Superblock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;

/** How a data directory's writes become durable. This is decided when the directory is opened. */
public enum DiskMode {
  /** Every durable write goes around the page cache and is on the device when it returns. */
  DIRECT("O_DIRECT and O_DSYNC"),
  /**
   * Every durable write is followed by {@link FileChannel#force}. On Linux this is for a file
   * system that refuses O_DIRECT. Elsewhere it is the only mode: on macOS, O_DSYNC leaves the bytes
   * in the drive's cache, but {@code force} flushes that too.
   */
  BUFFERED("buffered writes and fdatasync (the file system refuses O_DIRECT)");

  private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

  private final String words;

  DiskMode(String words) {
    this.words = words;
  }

  /** The mode in words for a person. */
  public String words() {
    return this == DIRECT || IS_LINUX ? words : "buffered writes and a flush of the drive";
  }

  /** Whether the file system has refused the better mode that this system has. */
  public boolean isFallback() {
    return this == BUFFERED && IS_LINUX;
  }

  /** Opens channels. */
  interface Opener {
    /** The system's own. */
    Opener SYSTEM = (path, options) -> FileChannel.open(path, options);

    /** As {@link FileChannel#open(Path, Set, java.nio.file.attribute.FileAttribute...)}. */
    FileChannel open(Path path, Set<OpenOption> options) throws IOException;
  }

  /**
   * Finds the mode of a directory by writing one block to a file that is deleted again. On a full
   * disk, or without free inodes, it reads one instead: Java refuses direct transfers that are
   * smaller than the file system's blocks.
   *
   * @throws IOException if nothing can be written there, with or without O_DIRECT
   */
  public static DiskMode of(Path directory) throws IOException {
    return of(directory, Opener.SYSTEM);
  }

  /** The same with an opener: a test plays a file system without O_DIRECT. */
  static DiskMode of(Path directory, Opener opener) throws IOException {
    return of(directory, opener, IS_LINUX);
  }

  static DiskMode of(Path directory, Opener opener, boolean isLinux) throws IOException {
    Path probe = directory.resolve("probe");
    DiskMode best = isLinux ? DIRECT : BUFFERED;
    try {
      writeBlock(probe, opener, best);
      return best;
    } catch (IOException | UnsupportedOperationException refused) {
      writeBlock(probe, opener, BUFFERED);
      return BUFFERED;
    } finally {
      Files.deleteIfExists(probe);
    }
  }

  private static void writeBlock(Path probe, Opener opener, DiskMode mode) throws IOException {
    Set<OpenOption> options = mode.options(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    ByteBuffer block =
        ByteBuffer.allocateDirect(2 * Memory.ALIGNMENT_BYTES)
            .alignedSlice(Memory.ALIGNMENT_BYTES)
            .limit(Memory.ALIGNMENT_BYTES);
    try (FileChannel channel = opener.open(probe, options)) {
      channel.write(block, 0);
    } catch (IOException failed) {
      boolean isCreated = Files.exists(probe);
      Path file = isCreated ? probe : probe.resolveSibling(FileNames.of(Superblock.FILE));
      boolean isFull =
          isCreated
              ? FreeSpace.explains(failed, Memory.ALIGNMENT_BYTES, probe)
              : Files.isWritable(probe.resolveSibling(".")) && Files.exists(file);
      if (!isFull) {
        throw failed;
      }
      try (FileChannel channel =
          opener.open(file, mode.options(StandardOpenOption.READ, StandardOpenOption.WRITE))) {
        // Beyond the file's end, so that a bad sector is left to the recovery.
        channel.read(block.clear().limit(Memory.ALIGNMENT_BYTES), Superblock.FILE_BYTES);
      }
    }
  }

  /** The given options, and O_DIRECT in the direct mode. */
  Set<OpenOption> options(OpenOption... others) {
    Set<OpenOption> options = new HashSet<>(Set.of(others));
    if (this == DIRECT) {
      options.add(direct());
    }
    return options;
  }

  /**
   * {@code ExtendedOpenOption.DIRECT}, looked up by name: the class belongs to a module without
   * support, and to name it in source is a warning.
   */
  private static OpenOption direct() {
    try {
      Class<?> type = Class.forName("com.sun.nio.file.ExtendedOpenOption");
      for (Object constant : type.getEnumConstants()) {
        if (constant instanceof OpenOption option && constant.toString().equals("DIRECT")) {
          return option;
        }
      }
    } catch (ClassNotFoundException absent) {
      throw new UnsupportedOperationException("this JDK knows no O_DIRECT", absent);
    }
    throw new UnsupportedOperationException("this JDK knows no O_DIRECT");
  }
}
