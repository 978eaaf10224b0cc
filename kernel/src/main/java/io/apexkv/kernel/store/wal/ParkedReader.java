package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Known;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * Reads entries of a {@linkplain ParkedFiles parked log file} into the {@link LogReader}'s buffer.
 */
final class ParkedReader {

  /** Is told how a read ends. */
  interface Owner {
    /** None if they were cut meanwhile. */
    void gathered(int count, int bytes);

    void damaged(ParkedFileIndex run, long fileOffset);
  }

  private static final int BLOCK_PAYLOAD_BYTES = Sectors.payloadCapacity(Sectors.BLOCK_BYTES);

  private final Disk disk;
  private final Sectors sectors;
  private final ByteBuffer window;
  private final Owner owner;
  private final Disk.Handler done = this::done;

  private @Nullable ParkedFileIndex run;
  private long index;
  private int maxBytes;

  /** The marks between which the window has all entries. */
  private int firstMark;

  private int endMark;
  private long fileOffset;
  private int bytes;

  ParkedReader(Disk disk, Sectors sectors, ByteBuffer window, Owner owner) {
    this.disk = disk;
    this.sectors = sectors;
    this.window = window;
    this.owner = owner;
  }

  /** Like {@link Wal#read}; one read at a time. */
  void read(ParkedFileIndex source, long firstIndex, int wantedBytes) {
    run = source;
    index = firstIndex;
    maxBytes = wantedBytes;
    firstMark = source.markOf(index);
    endMark = firstMark + 1;
    while (source.offsetOf(endMark) < source.header().bytes()
        && source.offsetOf(endMark) - source.offsetOf(firstMark + 1) < maxBytes) {
      endMark++;
    }
    int blocksBefore = source.offsetOf(firstMark) / BLOCK_PAYLOAD_BYTES;
    fileOffset = ParkedHeader.ENTRIES_AT + (long) blocksBefore * Sectors.BLOCK_BYTES;
    bytes = Sectors.sectoredBytes(source.offsetOf(endMark)) - blocksBefore * Sectors.BLOCK_BYTES;
    disk.read(source.header().file(), fileOffset, window, 0, bytes, done);
  }

  private void done(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    ParkedFileIndex source = Known.value(run, "a read names its file");
    boolean isRead = status == DiskStatus.OK && length == bytes;
    long damagedAt = isRead ? source.header().open(sectors, fileOffset, window, bytes) : fileOffset;
    if (damagedAt >= 0) {
      owner.damaged(source, damagedAt);
      return;
    }
    int from = source.offsetOf(firstMark) % BLOCK_PAYLOAD_BYTES;
    int end = from + source.offsetOf(endMark) - source.offsetOf(firstMark);
    for (long skipped = source.indexOf(firstMark); skipped < index; skipped++) {
      from += EntryCodec.bytes(window, from);
    }
    if (isLost(source, from)) {
      owner.damaged(source, source.damagedAt);
      return;
    }
    int to = from;
    int count = 0;
    while (to < end
        && index + count <= source.lastIndex()
        && !isLost(source, to)
        && (count == 0 || to + EntryCodec.bytes(window, to) - from <= maxBytes)) {
      to += EntryCodec.bytes(window, to);
      count++;
    }
    Bytes.copy(window, from, window, 0, to - from);
    owner.gathered(count, to - from);
  }

  /** The log does not keep the fill of a hole in a damaged file. */
  private boolean isLost(ParkedFileIndex source, int entry) {
    return source.isDamaged() && EntryCodec.kind(window, entry) == EntryCodec.PLACEHOLDER;
  }
}
