package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Known;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.FileList;
import java.nio.ByteBuffer;

/**
 * The part of the log that recovery looks at: at most a chunk at a time, of one segment. One read
 * is under way at a time, so the work between two flushes is bounded by a chunk.
 *
 * <p>If a read fails, it reads block by block. A block that fails again shows invalid sectors. So
 * does one behind the end of a file that was cut short.
 */
final class LogWindow {

  /** What stands for bytes that can't be read: no zeros, and no stamp. */
  private static final long UNREADABLE = -1;

  private final Disk disk;
  private final ByteBuffer buffer;
  private final int segmentBytes;
  private final Halt halt;
  private final Disk.Handler done = this::done;

  private FileList files = FileList.read(ByteBuffer.allocate(0), 0, 0);
  private FileId file = new FileId(FileId.Kind.WAL, 1);
  private int offset;
  private int bytes;

  /** So many of them are in the file. */
  private int presentBytes;

  private @Nullable Runnable next;

  LogWindow(Disk disk, ByteBuffer buffer, int segmentBytes, Halt halt) {
    this.disk = disk;
    this.buffer = buffer;
    this.segmentBytes = segmentBytes;
    this.halt = halt;
  }

  /** The data directory has these files. */
  void listed(FileList list) {
    files = list;
  }

  /** The bytes in the whole blocks of a file; 0 if it is missing or too long. */
  int usableBytes(FileId logFile) {
    long size = files.segmentBytes(logFile);
    return size < 0 || size > segmentBytes ? 0 : (int) size & -Sectors.BLOCK_BYTES;
  }

  /** Whether a file has no such bytes. Nothing of it is read then. */
  boolean isLost(FileId logFile) {
    return usableBytes(logFile) == 0;
  }

  /** Whether a file has the size of a segment. */
  boolean isWhole(FileId logFile) {
    return usableBytes(logFile) == segmentBytes;
  }

  /** What is wrong with a file that is not whole or has an invalid sector, in words. */
  String describeDamage(FileId logFile) {
    long size = files.segmentBytes(logFile);
    if (size == segmentBytes) {
      return "a sector that can't be read, or whose checksum does not match";
    }
    String state = size < 0 ? " is missing" : " has " + size + " bytes, not " + segmentBytes;
    return "that log file " + logFile.id() + state;
  }

  /** Reads as much of a log file from the offset on as a chunk holds, then goes on. */
  void read(FileId logFile, int fileOffset, Runnable then) {
    file = logFile;
    offset = fileOffset;
    bytes = Math.min(buffer.capacity(), segmentBytes - fileOffset);
    next = then;
    presentBytes = Math.clamp(usableBytes(file) - fileOffset, 0, bytes);
    markUnreadable(presentBytes, bytes);
    if (presentBytes == 0) {
      goOn();
    } else {
      disk.read(file, fileOffset, buffer, 0, presentBytes, done);
    }
  }

  ByteBuffer buffer() {
    return buffer;
  }

  FileId file() {
    return file;
  }

  /** Where in the file the window begins. */
  int offset() {
    return offset;
  }

  int bytes() {
    return bytes;
  }

  int segmentBytes() {
    return segmentBytes;
  }

  /** Bytes of the longest batch that can be read. */
  int capacity() {
    return buffer.capacity();
  }

  /** Halts the node for what stands at an offset of the file. */
  void refuse(HaltReason reason, int fileOffset, String message) {
    halt.halt(reason, "log file " + file.id() + ", offset " + fileOffset + ": " + message);
  }

  private void done(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status == DiskStatus.OK && length == presentBytes) {
      goOn();
    } else {
      readBlock(0);
    }
  }

  private void readBlock(int at) {
    if (at == presentBytes) {
      goOn();
      return;
    }
    disk.read(
        file,
        offset + at,
        buffer,
        at,
        Sectors.BLOCK_BYTES,
        (status, ignored, length) -> {
          if (status != DiskStatus.OK || length != Sectors.BLOCK_BYTES) {
            markUnreadable(at, at + Sectors.BLOCK_BYTES);
          }
          readBlock(at + Sectors.BLOCK_BYTES);
        });
  }

  private void markUnreadable(int from, int to) {
    for (int at = from; at < to; at += Long.BYTES) {
      buffer.putLong(at, UNREADABLE);
    }
  }

  private void goOn() {
    Known.value(next, "somebody waits for the window").run();
  }
}
