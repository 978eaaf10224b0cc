package io.apexkv.server.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Blocking writes, for tools that make files while no node uses them. */
public final class FileWrites {

  private FileWrites() {}

  /** Writes all remaining bytes at the channel's position. */
  public static void write(FileChannel channel, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  /** Makes the names in a directory durable. */
  public static void syncDirectory(Path directory) throws IOException {
    try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
      entries.force(true);
    }
  }

  /** Creates a directory and its missing parents, and makes their names durable. */
  public static void createDirectories(Path directory, FileAttribute<?>... attributes)
      throws IOException {
    List<Path> changed = new ArrayList<>();
    Path at = directory.toAbsolutePath();
    while (Files.notExists(at)) {
      at = Objects.requireNonNull(at.getParent());
      changed.add(at);
    }
    Files.createDirectories(directory, attributes);
    for (Path parent : changed) {
      syncDirectory(parent);
    }
  }

  /** Maps a zeroed temporary file, which is unlinked at once and freed with the arena. */
  public static MemorySegment mapTemporary(Path directory, long bytes, Arena arena)
      throws IOException {
    Path path = Files.createTempFile(directory, "apex-", ".tmp");
    try (FileChannel file =
        FileChannel.open(
            path,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      // A full disk must fail here, and not in the middle of an access to the mapping.
      while (file.position() < bytes) {
        write(file, ByteBuffer.allocate(1 << 16));
      }
      return file.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
    }
  }
}
