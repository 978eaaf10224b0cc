package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.SavedSession;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.Halt;
import io.apexkv.kernel.store.wal.Sectors;
import java.nio.ByteBuffer;

/**
 * Reads the payload of a snapshot from its beginning to its end: a window of it is in memory, whose
 * owner takes bytes from its front while more are read to its end.
 */
public final class SnapshotReader {

  private static final int MOST_READ_BYTES = 256 << 10;
  private static final int BLOCK_PAYLOAD_BYTES = Sectors.payloadCapacity(Sectors.BLOCK_BYTES);

  private final Disk disk;
  private final Sectors sectors;
  private final Halt halt;
  private final Crc crc = new Crc();
  private final Disk.Handler wasRead = this::wasRead;

  /** What the disk gave: sectors. */
  private final ByteBuffer raw;

  /** Payload, one range after the other. */
  private final ByteBuffer window;

  private int from;
  private int to;

  private FileId file = new FileId(FileId.Kind.SNAPSHOT, 0);
  private long sequence;
  private long fileOffset;

  /** Payload that was not asked for yet. */
  private long leftBytes;

  private int askedBytes;
  private boolean isReading;

  /** Where in the file the first damage is; -1 if none was found. */
  private long damagedAt = -1;

  private String damage = "";

  /**
   * A reader that is idle.
   *
   * @param chunks two chunks of memory, its alone while it reads
   */
  public SnapshotReader(Disk disk, Sectors sectors, ByteBuffer[] chunks, Halt halt) {
    this.disk = disk;
    this.sectors = sectors;
    this.halt = halt;
    raw = chunks[0];
    window = chunks[1];
  }

  /** Begins to read a snapshot that has a header. */
  public void begin(FileId newFile, long newSequence, long payloadBytes) {
    Check.that(!isReading, "one snapshot is read at a time");
    file = newFile;
    sequence = newSequence;
    fileOffset = SnapshotWriter.PAYLOAD_AT;
    leftBytes = payloadBytes;
    from = 0;
    to = 0;
    damagedAt = -1;
    crc.begin();
    readOn();
  }

  /** Where the payload lies that was read and not taken, from {@link #offset} on. */
  public ByteBuffer buffer() {
    return window;
  }

  public int offset() {
    return from;
  }

  /** Bytes that were read and not taken. */
  public int length() {
    return to - from;
  }

  /** Whether all of the session at the front was read. */
  public boolean hasSession() {
    return length() >= SavedSession.FIXED_BYTES && length() >= SavedSession.bytes(window, from);
  }

  /** Whether all of the item at the front was read. An item with unknown flags halts the node. */
  public boolean hasItem() {
    if (length() < Items.HEADER_BYTES) {
      return false;
    }
    if (Items.hasUnknownFlags(window, from)) {
      halt.halt(
          HaltReason.WRONG_IDENTITY,
          name()
              + ": a key has flags that this version does not know; use the version that wrote it");
      return false;
    }
    return length() >= Items.bytes(window, from);
  }

  /** Takes bytes from the front. */
  public void take(int bytes) {
    from += bytes;
  }

  /** Whether more will come without a call. */
  public boolean isReading() {
    return isReading;
  }

  /** Whether a part did not verify, or could not be read. Then nothing more is read. */
  public boolean isDamaged() {
    return damagedAt >= 0;
  }

  /** Where in the file that is. */
  public long damagedAt() {
    return damagedAt;
  }

  /** What was found there, for a person. */
  public String damage() {
    return damage;
  }

  /** The checksum of all payload that was read. */
  public int crc() {
    return crc.value();
  }

  /** Reads on, if nothing is under way and there is room for more. */
  public void readOn() {
    if (isReading || leftBytes == 0 || isDamaged()) {
      return;
    }
    int wantedBytes = Sectors.payloadCapacity(Math.min(raw.capacity(), MOST_READ_BYTES));
    int roomBytes = wholeBlocks(window.capacity() - to);
    if (roomBytes < wantedBytes && (from >= length() || roomBytes == 0)) {
      Bytes.copy(window, from, window, 0, length());
      to -= from;
      from = 0;
      roomBytes = wholeBlocks(window.capacity() - to);
    }
    askedBytes = (int) Math.min(leftBytes, Math.min(wantedBytes, roomBytes));
    if (askedBytes > 0) {
      isReading = true;
      disk.read(file, fileOffset, raw, 0, Sectors.sectoredBytes(askedBytes), wasRead);
    }
  }

  private static int wholeBlocks(int payloadBytes) {
    return payloadBytes / BLOCK_PAYLOAD_BYTES * BLOCK_PAYLOAD_BYTES;
  }

  private void wasRead(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status != DiskStatus.OK) {
      damaged(fileOffset, "cannot be read: " + status);
      return;
    }
    for (int done = 0, at = 0; done < askedBytes; at += Sectors.SECTOR_BYTES) {
      if (!belongs(at)) {
        damaged(fileOffset + at, "does not hold what was written");
        return;
      }
      disk.accept(file, fileOffset + at, raw, at, Sectors.SECTOR_BYTES);
      int piece = Math.min(askedBytes - done, Sectors.PAYLOAD_BYTES);
      crc.add(raw, at, piece);
      Bytes.copy(raw, at, window, to, piece);
      to += piece;
      done += piece;
    }
    fileOffset += length;
    leftBytes -= askedBytes;
    isReading = false;
  }

  private boolean belongs(int at) {
    long offset = fileOffset + at;
    return sectors.classify(file, offset, raw, at) == Sectors.Kind.VALID
        && Sectors.sequence(raw, at) == sequence
        && Sectors.number(raw, at) == (int) (offset / Sectors.SECTOR_BYTES);
  }

  private void damaged(long offset, String what) {
    isReading = false;
    damagedAt = offset;
    damage = name() + ": offset " + offset + " " + what;
  }

  private String name() {
    return "snapshot file " + Long.toHexString(file.id());
  }
}
