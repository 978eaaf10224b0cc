package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The files of a data directory, and whether they are the ones that a superblock records. */
final class FileList {

  private final long[] superblockBytes = {-1, -1};
  private long[] segments = new long[0];
  private long[] segmentBytes = new long[0];

  /** Reads the rows of a list, as {@link Host#diskList} describes them. */
  static FileList read(ByteBuffer buffer, int offset, int length) {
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
  long superblockBytes(FileId file) {
    return superblockBytes[(int) file.id()];
  }

  /** How many segments there are. */
  int segments() {
    return segments.length;
  }

  /** Size of a file of the log, -1 if it does not exist. */
  long segmentBytes(FileId file) {
    for (int i = 0; i < segments.length; i++) {
      if (segments[i] == file.id()) {
        return segmentBytes[i];
      }
    }
    return -1;
  }

  /** The size of the largest recorded file, since damage only shortens one; -1 if none is there. */
  long sizeOfSegments(LogFiles log) {
    long size = -1;
    for (FileId file : log.files()) {
      size = Math.max(size, segmentBytes(file));
    }
    return size;
  }

  /**
   * Looks for files of the log that prove a later superblock. One more than recorded may exist,
   * since a crash may come between its creation and the record of it.
   *
   * @return what is wrong, or null
   */
  @Nullable
  String problem(LogFiles log) {
    int recorded = log.files().size();
    for (long id : segments) {
      if (id > recorded + 1) {
        return "log file " + id + " exists, but the superblock records 1 to " + recorded;
      }
    }
    return null;
  }
}
