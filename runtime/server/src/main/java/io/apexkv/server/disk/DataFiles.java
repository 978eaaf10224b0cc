package io.apexkv.server.disk;

import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.ByteViews;
import io.apexkv.kernel.base.Nullable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The files of one data directory, with blocking operations. One thread at a time uses it. Files
 * are opened at their first use, and the most recently used ones stay open.
 *
 * <p>Somebody else may cut a file short or delete it. That is damage, which the kernel must find
 * and repair, while a failed write would halt it. So a read of what is gone fails, and a write
 * within the former size succeeds. The file is not filled up: its size tells the next process of
 * the loss. That process may fill up a file of the log, because it knows the size of a segment.
 */
final class DataFiles implements Closeable {

  /**
   * Files that stay open: the log's end, its next segment, the superblock, and segments that are
   * read back. A log has hundreds of segments, and a process may open a thousand files.
   */
  private static final int MOST_OPEN = 8;

  /** What is open at most: two channels a file, three files in slices, a directory, a probe. */
  static final int DESCRIPTORS = 2 * MOST_OPEN + 5;

  /** The same if only one file is ever used: its two channels, and a directory. */
  static final int DESCRIPTORS_FOR_ONE = 3;

  /** The same for tables, whose writes need one channel a file. */
  static final int DESCRIPTORS_FOR_TABLES = MOST_OPEN + 2;

  private final Path directory;
  private final DiskMode mode;
  private final DiskMode.Opener opener;
  private final DiskCounters counters;
  private final long segmentBytes;

  /** The sizes that the files were made or first listed with. All threads of a disk share it. */
  private final ConcurrentMap<FileId, Long> formerSizes;

  /** The one that was not used for longest comes first. */
  private final Map<FileId, OpenFile> open = new LinkedHashMap<>(2 * MOST_OPEN, 0.75f, true);

  private final ByteViews views = new ByteViews();

  DataFiles(Path directory, DiskMode mode, DiskCounters counters) {
    this(directory, mode, DiskMode.Opener.SYSTEM, counters, 0, new ConcurrentHashMap<>());
  }

  DataFiles(
      Path directory,
      DiskMode mode,
      DiskMode.Opener opener,
      DiskCounters counters,
      long segmentBytes,
      ConcurrentMap<FileId, Long> formerSizes) {
    this.segmentBytes = segmentBytes;
    this.formerSizes = formerSizes;
    this.directory = directory;
    this.mode = mode;
    this.opener = opener;
    this.counters = counters;
  }

  /** Begins to make a file; the caller steps it to its end. */
  SlicedWork create(FileId file, long sizeBytes, FileContent content) throws IOException {
    Creation creation =
        new Creation(directory, FileNames.of(file), sizeBytes, content, mode, opener, counters);
    close(file); // one that somebody else has deleted
    return () -> {
      boolean isMade = creation.step();
      if (isMade) {
        formerSizes.put(file, sizeBytes);
      }
      return isMade;
    };
  }

  void write(
      FileId file, long fileOffset, ByteBuffer buffer, int offset, int length, boolean durable)
      throws IOException {
    try {
      open(file).write(views.of(buffer, offset, length), fileOffset, durable);
    } catch (NoSuchFileException deleted) {
      openEmpty(file, deleted).write(views.of(buffer, offset, length), fileOffset, durable);
    }
  }

  void read(FileId file, long fileOffset, ByteBuffer buffer, int offset, int length)
      throws IOException {
    OpenFile opened = open.get(file);
    if (opened != null && !opened.hasItsName()) {
      close(file);
    }
    open(file).read(views.of(buffer, offset, length), fileOffset);
  }

  void sync(FileId file) throws IOException {
    try {
      open(file).sync();
    } catch (NoSuchFileException deleted) {
      openEmpty(file, deleted).sync();
    }
  }

  /** Gives a file that somebody else has deleted its name again. Any other stays missing. */
  private OpenFile openEmpty(FileId file, NoSuchFileException deleted) throws IOException {
    if (!formerSizes.containsKey(file)) {
      throw deleted;
    }
    close(file);
    Path path = directory.resolve(FileNames.of(file));
    opener.open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)).close();
    syncDirectory(directory, opener, counters);
    return open(file);
  }

  private void close(FileId file) throws IOException {
    OpenFile opened = open.remove(file);
    if (opened != null) {
      opened.close();
    }
  }

  /** Deletes a file durably; returns what is left to do, or null. */
  @Nullable
  Deletion delete(FileId file) throws IOException {
    formerSizes.remove(file);
    close(file);
    Path path = directory.resolve(FileNames.of(file));
    boolean isSliced = Files.size(path) > Deletion.SLICE_BYTES && hasOneName(path);
    FileChannel last = isSliced ? opener.open(path, Set.of(StandardOpenOption.WRITE)) : null;
    try {
      Files.delete(path);
      syncDirectory(directory, opener, counters);
    } catch (IOException failed) {
      if (last != null) {
        last.close();
      }
      throw failed;
    }
    return last == null ? null : new Deletion(last);
  }

  /** A file to which somebody made a link must keep its bytes. */
  private static boolean hasOneName(Path path) throws IOException {
    return !Files.isSymbolicLink(path) && Files.getAttribute(path, "unix:nlink").equals(1);
  }

  /** Lists all files of the directory; see {@link FileNames#list}. */
  int list(ByteBuffer buffer, int offset, int length) throws IOException {
    if (formerSizes.isEmpty()) {
      syncDirectory(directory, opener, counters); // the last process may have died in a creation
    }
    Map<FileId, Long> sizes = FileNames.sizes(directory);
    sizes.forEach(
        (file, bytes) ->
            formerSizes.putIfAbsent(
                file, file.kind() == FileId.Kind.WAL ? Math.max(bytes, segmentBytes) : bytes));
    return FileNames.list(sizes, buffer, offset, length);
  }

  /** Makes creations and deletions of entries of a directory durable. */
  static void syncDirectory(Path directory, DiskMode.Opener opener, DiskCounters counters)
      throws IOException {
    try (FileChannel entries = opener.open(directory, Set.of(StandardOpenOption.READ))) {
      entries.force(true);
      counters.synced();
    }
  }

  private OpenFile open(FileId file) throws IOException {
    @Nullable OpenFile opened = open.get(file);
    if (opened == null) {
      if (open.size() == MOST_OPEN) {
        Iterator<OpenFile> unused = open.values().iterator();
        unused.next().close();
        unused.remove();
      }
      opened =
          new OpenFile(
              directory.resolve(FileNames.of(file)),
              formerSizes.getOrDefault(file, 0L),
              mode,
              opener,
              counters);
      open.put(file, opened);
    }
    return opened;
  }

  @Override
  public void close() throws IOException {
    for (OpenFile file : open.values()) {
      file.close();
    }
    open.clear();
  }
}
