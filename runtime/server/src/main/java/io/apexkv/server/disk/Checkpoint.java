package io.apexkv.server.disk;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.log.NodeLogger;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * A point-in-time copy of a data directory, in its subdirectory {@code set-aside}. Like a RocksDB
 * checkpoint, it hard-links the immutable tables, and copies the files that are overwritten in
 * place. The result is a complete data directory, as a crash would have left it.
 */
public final class Checkpoint {

  private static final Logger LOG = NodeLogger.of(Checkpoint.class);
  private static final int BLOCK_BYTES = 4096;
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private Checkpoint() {}

  /**
   * Creates a durable checkpoint, unless one with this time exists, and returns its absolute path.
   * Nothing may write to the data directory meanwhile.
   */
  public static Path create(Path data, Instant time) throws IOException {
    Path parent = data.toAbsolutePath().resolve("set-aside");
    Path target = parent.resolve(NAME.format(time));
    if (!Files.exists(target)) {
      Path partial = parent.resolve("incomplete");
      deletePartial(partial);
      requireSpace(data);
      try {
        Files.createDirectories(partial);
        for (Path file : filesIn(data)) {
          preserve(file, partial);
        }
        FileWrites.syncDirectory(partial);
        Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        deletePartial(partial);
      }
    }
    FileWrites.syncDirectory(parent);
    FileWrites.syncDirectory(data);
    LOG.atWarn()
        .addKeyValue("directory", target.toString())
        .log("a copy of the data files was set aside; the node never deletes it");
    return target;
  }

  /** Fails early, so that a futile attempt neither pauses the node nor fills its disk. */
  private static void requireSpace(Path data) throws IOException {
    long bytes = 0;
    for (Path file : filesIn(data)) {
      FileId.Kind kind = kindOf(file);
      bytes += kind == FileId.Kind.TABLE || kind == FileId.Kind.BALLAST ? 0 : Files.size(file);
    }
    if (bytes > Files.getFileStore(data).getUsableSpace()) {
      throw new IOException("No space left on device: a checkpoint needs " + bytes + " free bytes");
    }
  }

  private static FileId.@Nullable Kind kindOf(Path file) {
    FileId id = FileNames.parse(String.valueOf(file.getFileName()));
    return id == null ? null : id.kind();
  }

  private static void preserve(Path source, Path directory) throws IOException {
    String name = String.valueOf(source.getFileName());
    FileId.Kind kind = kindOf(source);
    // Closing any descriptor of the lock file would release this process's POSIX lock.
    if (kind == FileId.Kind.BALLAST || name.equals(DirectoryLock.FILE_NAME)) {
      return;
    }
    Path target = directory.resolve(name);
    if (kind != FileId.Kind.TABLE || !tryLink(source, target)) {
      copy(source, target);
    }
    try (FileChannel channel = FileChannel.open(target, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /**
   * Copies through the heap. On XFS, {@link Files#copy} shares the blocks (reflink), and then the
   * node needs free space to overwrite its own files.
   */
  private static void copy(Path source, Path target) throws IOException {
    try (RandomAccessFile in = new RandomAccessFile(source.toFile(), "r");
        OutputStream out = Files.newOutputStream(target)) {
      byte[] slice = new byte[Creation.SLICE_BYTES];
      for (long at = 0, size = in.length(); at < size; at += slice.length) {
        int length = (int) Math.min(slice.length, size - at);
        read(in, at, slice, 0, length);
        out.write(slice, 0, length);
      }
    }
  }

  /** Fills unreadable blocks with bytes that fail their checksums. Zeros would look unwritten. */
  private static void read(RandomAccessFile in, long at, byte[] slice, int offset, int length) {
    try {
      in.seek(at + offset);
      in.readFully(slice, offset, length);
    } catch (IOException unreadable) {
      Arrays.fill(slice, offset, offset + length, (byte) -1);
      for (int block = 0; length > BLOCK_BYTES && block < length; block += BLOCK_BYTES) {
        read(in, at, slice, block, Math.min(BLOCK_BYTES, length - block));
      }
    }
  }

  private static boolean tryLink(Path source, Path target) {
    try {
      Files.createLink(target, source.toRealPath());
      return true;
    } catch (IOException | UnsupportedOperationException noHardLinks) {
      return false;
    }
  }

  private static void deletePartial(Path partial) throws IOException {
    if (Files.exists(partial)) {
      for (Path file : filesIn(partial)) {
        Files.delete(file);
      }
      Files.delete(partial);
    }
  }

  private static List<Path> filesIn(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(Files::isRegularFile).toList();
    }
  }
}
