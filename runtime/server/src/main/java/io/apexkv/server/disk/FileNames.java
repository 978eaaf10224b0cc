package io.apexkv.server.disk;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** The names of a data directory's files: the kind's label, a hyphen, the id in 16 hex digits. */
public final class FileNames {

  private static final int ID_DIGITS = 16;
  private static final FileId.Kind[] KINDS = FileId.Kind.values();

  private FileNames() {}

  /** The name of a file, for instance {@code wal-000000000000002a}. */
  public static String of(FileId file) {
    String digits = Long.toHexString(file.id());
    return file.kind().label() + "-" + "0".repeat(ID_DIGITS - digits.length()) + digits;
  }

  /** The file of a name, or null if the name is not one that {@link #of} gives. */
  public static @Nullable FileId parse(String name) {
    for (FileId.Kind kind : KINDS) {
      String prefix = kind.label() + "-";
      if (name.startsWith(prefix) && name.length() == prefix.length() + ID_DIGITS) {
        return parse(kind, name, prefix.length());
      }
    }
    return null;
  }

  private static @Nullable FileId parse(FileId.Kind kind, String name, int idAt) {
    try {
      FileId file = new FileId(kind, Long.parseUnsignedLong(name.substring(idAt), 16));
      return of(file).equals(name) ? file : null;
    } catch (NumberFormatException notAnId) {
      return null;
    }
  }

  /** Every file of the directory that has a name of ours, ascending, with its size in bytes. */
  public static Map<FileId, Long> sizes(Path directory) throws IOException {
    Map<FileId, Long> sizes = new TreeMap<>();
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory)) {
      for (Path path : paths) {
        FileId file = parse(String.valueOf(path.getFileName()));
        if (file != null) {
          try {
            sizes.put(file, Files.size(path));
          } catch (NoSuchFileException deletedMeanwhile) {
            // Another thread deletes snapshots.
          }
        }
      }
    }
    return sizes;
  }

  /**
   * Fills in the rows of {@link Host#diskList}.
   *
   * @param sizes of {@link #sizes}
   * @return the bytes of the rows
   * @throws BufferOverflowException if they do not fit
   */
  public static int list(Map<FileId, Long> sizes, ByteBuffer buffer, int offset, int length) {
    if (sizes.size() > length / Host.LIST_ROW_BYTES) {
      throw new BufferOverflowException();
    }
    int row = offset;
    for (Map.Entry<FileId, Long> entry : sizes.entrySet()) {
      buffer.putLong(row, (long) entry.getKey().kind().code() << 56);
      buffer.putLong(row + 8, entry.getKey().id());
      buffer.putLong(row + 16, entry.getValue());
      row += Host.LIST_ROW_BYTES;
    }
    return row - offset;
  }
}
