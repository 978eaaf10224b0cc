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
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;

/**
 * Reads the payload of a snapshot from its beginning to its end: a window of it is in memory, whose
 * owner takes bytes from its front while more are read to its end. Corrupt sectors are
 * reconstructed from the snapshot's parity, if it has any.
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
  private long totalBytes;
  private long payloadEnd;
  private long fileBytes;

  /** Reads below this file offset take one block, to isolate the cause of a failed longer read. */
  private long singleBlocksUntil;

  /** Payload that was not asked for yet. */
  private long leftBytes;

  private int askedBytes;
  private boolean isReading;
  private boolean seeksItem;

  /** Where in the file the latest damage is; -1 if none was found. */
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
  public void begin(FileId newFile, long newSequence, long payloadBytes, long newFileBytes) {
    Check.that(!isReading, "one snapshot is read at a time");
    file = newFile;
    sequence = newSequence;
    fileOffset = SnapshotWriter.PAYLOAD_AT;
    totalBytes = payloadBytes;
    leftBytes = payloadBytes;
    from = 0;
    to = 0;
    payloadEnd = SnapshotWriter.fileBytes(payloadBytes);
    fileBytes = newFileBytes;
    singleBlocksUntil = 0;
    seeksItem = false;
    damagedAt = -1;
    damage = "";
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

  /** The offset of the front in the payload. */
  long position() {
    return totalBytes - leftBytes - length();
  }

  /** Whether all payload was read or skipped. */
  boolean isAtEnd() {
    return leftBytes == 0;
  }

  /** Drops the window and the corrupt block after it, and returns their payload bytes. */
  int skipDamage() {
    int bytes = length() + nextBlockBytes();
    from = to;
    leftBytes -= nextBlockBytes();
    fileOffset += Sectors.BLOCK_BYTES;
    damage = "";
    return bytes;
  }

  /** After {@link #skipDamage}: drops all payload before the next recorded item boundary. */
  void seekItem() {
    seeksItem = true;
  }

  /** Lends the read buffer. The reader counts as reading until {@link #returnBuffer}. */
  ByteBuffer lendBuffer() {
    Check.that(!isReading, "the read buffer is idle");
    isReading = true;
    return raw;
  }

  void returnBuffer() {
    isReading = false;
  }

  /** Whether more will come without a call. */
  public boolean isReading() {
    return isReading;
  }

  /** Whether a part could be neither read nor reconstructed. Then nothing more is read. */
  public boolean isDamaged() {
    return !damage.isEmpty();
  }

  /** The file offset of a corrupt sector, even if it was reconstructed; -1 if there is none. */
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
    int maxBytes = fileOffset < singleBlocksUntil ? Sectors.BLOCK_BYTES : MOST_READ_BYTES;
    int wantedBytes = Sectors.payloadCapacity(Math.min(raw.capacity(), maxBytes));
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
    int bytes = Sectors.sectoredBytes(askedBytes);
    for (int at = 0; at < bytes; at += Sectors.BLOCK_BYTES) {
      int used = Math.ceilDiv(nextBlockBytes(), Sectors.PAYLOAD_BYTES);
      int corrupt = corruptSectors(status, fileOffset, at, (1 << used) - 1);
      if (corrupt == 0) {
        appendBlock(raw, at, ItemBoundaries.firstItem(Sectors.number(raw, at), fileOffset));
      } else if (bytes > Sectors.BLOCK_BYTES) {
        singleBlocksUntil = fileOffset + bytes - at;
        break;
      } else {
        damagedAt =
            fileOffset + (long) Integer.numberOfTrailingZeros(corrupt) * Sectors.SECTOR_BYTES;
        reconstruct(new BlockReconstruction(fileOffset, corrupt, raw, payloadEnd), status);
        return;
      }
    }
    isReading = false;
  }

  private void reconstruct(BlockReconstruction job, DiskStatus cause) {
    if (job.nextOffset() + Sectors.BLOCK_BYTES > fileBytes) {
      damaged(cause);
      return;
    }
    Disk.Handler then =
        (status, ignored, length) -> {
          if (corruptSectors(status, job.nextOffset(), 0, job.corruptSectors()) != 0) {
            damaged(cause);
          } else if (job.add(raw)) {
            appendBlock(job.block(), 0, ItemBoundaries.NONE);
            isReading = false;
          } else {
            reconstruct(job, cause);
          }
        };
    disk.read(file, job.nextOffset(), raw, 0, Sectors.BLOCK_BYTES, then);
  }

  /** Verifies the wanted sectors of a block in {@link #raw}. Both sets have one bit per sector. */
  private int corruptSectors(DiskStatus status, long blockOffset, int blockAt, int wanted) {
    int corrupt = wanted;
    for (int left = wanted; left != 0 && status == DiskStatus.OK; left &= left - 1) {
      int at = Integer.numberOfTrailingZeros(left) * Sectors.SECTOR_BYTES;
      if (belongs(blockOffset + at, blockAt + at)) {
        disk.accept(file, blockOffset + at, raw, blockAt + at, Sectors.SECTOR_BYTES);
        corrupt -= Integer.lowestOneBit(left);
      }
    }
    return corrupt;
  }

  private int nextBlockBytes() {
    return (int) Math.min(leftBytes, BLOCK_PAYLOAD_BYTES);
  }

  private void appendBlock(ByteBuffer source, int offset, int firstItem) {
    int bytes = nextBlockBytes();
    if (seeksItem) {
      seeksItem = firstItem == ItemBoundaries.NONE;
      from += seeksItem ? bytes : Math.min(bytes, firstItem);
    }
    for (int done = 0, at = offset; done < bytes; at += Sectors.SECTOR_BYTES) {
      int piece = Math.min(bytes - done, Sectors.PAYLOAD_BYTES);
      crc.add(source, at, piece);
      Bytes.copy(source, at, window, to, piece);
      to += piece;
      done += piece;
    }
    fileOffset += Sectors.BLOCK_BYTES;
    leftBytes -= bytes;
  }

  private boolean belongs(long offset, int at) {
    return sectors.classify(file, offset, raw, at) == Sectors.Kind.VALID
        && Sectors.sequence(raw, at) == sequence
        && ItemBoundaries.isNumberOf(Sectors.number(raw, at), offset);
  }

  private void damaged(DiskStatus status) {
    isReading = false;
    String what =
        status == DiskStatus.OK ? "does not hold what was written" : "cannot be read: " + status;
    damage = name() + ": offset " + damagedAt + " " + what;
  }

  private String name() {
    return "snapshot file " + Long.toHexString(file.id());
  }
}
