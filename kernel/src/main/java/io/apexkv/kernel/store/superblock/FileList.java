package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The files of a data directory, and whether they are the ones that a superblock records. */
public final class FileList {

  private final long[] superblockBytes = {-1, -1};
  private long[] segments = new long[0];
  private long[] segmentBytes = new long[0];

  /** Reads the rows of a list, as {@link Host#diskList} describes them. */
  public static FileList read(ByteBuffer buffer, int offset, int length) {
    FileList list = new FileList();
    int rows = length / Host.LIST_ROW_BYTES;
    long[] ids = new long[rows];
    long[] sizes = new long[rows];
    int found = 0;
    for (int row = 0; row < rows; row++) {
      int at = offset + row * Host.LIST_ROW_BYTES;
      int kind = buffer.get(at);
      long id = buffer.getLong(at + 8);
      if (kind == FileId.Kind.SUPERBLOCK.code() && id < list.superblockBytes.length) {
        list.superblockBytes[(int) id] = buffer.getLong(at + 16);
      } else if (kind == FileId.Kind.WAL.code()) {
        ids[found] = id;
        sizes[found] = buffer.getLong(at + 16);
        found++;
      }
    }
    list.segments = Arrays.copyOf(ids, found);
    list.segmentBytes = Arrays.copyOf(sizes, found);
    return list;
  }

  /** Size of a file of the superblock, -1 if it does not exist. */
  public long superblockBytes(FileId file) {
    return superblockBytes[(int) file.id()];
  }

  /** How many segments there are. */
  public int segments() {
    return segments.length;
  }

  /** Size of a file of the log, -1 if it does not exist. */
  public long segmentBytes(FileId file) {
    for (int i = 0; i < segments.length; i++) {
      if (segments[i] == file.id()) {
        return segmentBytes[i];
      }
    }
    return -1;
  }

  /** The size of the largest recorded file, since damage only shortens one; -1 if none is there. */
  public long sizeOfSegments(LogFiles log) {
    long size = -1;
    for (FileId file : log.files()) {
      size = Math.max(size, segmentBytes(file));
    }
    return size;
  }

  /** The log files that exist, but that the superblock does not record. */
  public List<FileId> unrecorded(LogFiles log) {
    List<FileId> unrecorded = new ArrayList<>();
    for (long id : segments) {
      unrecorded.add(new FileId(FileId.Kind.WAL, id));
    }
    unrecorded.removeAll(log.files());
    return unrecorded;
  }

  /**
   * Looks for files of the log that prove a later superblock. One unrecorded file may exist, since
   * a crash may come between its creation or deletion and the record of it.
   *
   * @return what is wrong, or null
   */
  public @Nullable String problem(Superblock found) {
    List<FileId> unrecorded = unrecorded(found.log());
    if (found.allowsLogFileGaps() && unrecorded.size() == 1) {
      return null; // any spare file may have been released
    }
    unrecorded.remove(found.log().unrecorded());
    return unrecorded.isEmpty()
        ? null
        : "log file "
            + unrecorded.getFirst().id()
            + " exists, but the superblock does not record it";
  }
}
