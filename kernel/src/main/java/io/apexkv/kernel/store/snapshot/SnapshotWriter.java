package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;

/**
 * Writes the payload of a snapshot into a file, and at the end the header that makes it count.
 *
 * <p>The payload waits in memory, in <em>slices</em> that go to the disk one after the other. Plain
 * writes do, since nobody relies on them before the one sync at the end. Only then is the header
 * written, durably: so a crash leaves a file that has no header of its own, or a whole snapshot.
 */
public final class SnapshotWriter {

  /** The payload begins behind block 0, which has the header. */
  static final int PAYLOAD_AT = Sectors.BLOCK_BYTES;

  /** Large enough for the disk's full rate, and so small that a write of the log hardly waits. */
  private static final int MOST_SLICE_BYTES = 256 << 10;

  /** A chunk has so many slices at least, so that small chunks serve as well. */
  private static final int LEAST_SLICES = 4;

  /** Hears that a snapshot counts. */
  public interface Ended {
    /** The header, with the checksum of the payload, is durable. */
    void ended(SnapshotHeader header);
  }

  private final Disk disk;
  private final Sectors sectors;
  private final Halt halt;
  private final ByteBuffer[] chunks;
  private final int slicesPerChunk;
  private final int sliceBytes;
  private final int slicePayloadBytes;
  private final Crc crc = new Crc();
  private final Disk.Handler sliceWritten = this::sliceWritten;
  private final Disk.Handler synced = this::synced;
  private final Disk.Handler headerWritten = this::headerWritten;

  private FileId file = new FileId(FileId.Kind.SNAPSHOT, 0);
  private long sequence;

  /** The slice that the next bytes go into, counted from 0, and how much of it is filled. */
  private long slice;

  private int filledBytes;

  /** Slices that the disk has. */
  private long writtenSlices;

  /** Payload of the last slice if that is not full, else 0. */
  private int restBytes;

  private boolean isWriting;

  /** Set when all payload was added. */
  private @Nullable SnapshotHeader header;

  private @Nullable Ended whenDurable;

  /** Takes the place of both for a table. */
  private @Nullable IntConsumer whenSynced;

  private boolean lacksRoom;

  /** Whether the file gets parity and a key filter: only a snapshot does. */
  private boolean hasParity;

  private final SnapshotParity parity = new SnapshotParity();
  private final KeyFilterBuilder keys = new KeyFilterBuilder();
  private ItemBoundaries boundaries = new ItemBoundaries();

  /**
   * A writer that is idle.
   *
   * @param chunks the memory that it writes from, its alone while it writes
   */
  public SnapshotWriter(Disk disk, Sectors sectors, ByteBuffer[] chunks, Halt halt) {
    this.disk = disk;
    this.sectors = sectors;
    this.halt = halt;
    this.chunks = chunks;
    sliceBytes = Math.min(MOST_SLICE_BYTES, chunks[0].capacity() / LEAST_SLICES);
    slicePayloadBytes = Sectors.payloadCapacity(sliceBytes);
    slicesPerChunk = chunks[0].capacity() / sliceBytes;
  }

  /** Whether a block of the file begins with the payload at this offset. */
  public static boolean beginsBlock(long payloadOffset) {
    return payloadOffset % Sectors.payloadCapacity(Sectors.BLOCK_BYTES) == 0;
  }

  /** Where in the file a block lies that begins with the payload at this offset. */
  public static long fileOffset(long payloadOffset) {
    long blocks = payloadOffset / Sectors.payloadCapacity(Sectors.BLOCK_BYTES);
    return PAYLOAD_AT + blocks * Sectors.BLOCK_BYTES;
  }

  /** Bytes of a file that holds so much payload. */
  public static long fileBytes(long payloadBytes) {
    long sectorCount = Math.ceilDiv(payloadBytes, Sectors.PAYLOAD_BYTES);
    long blocks = Math.ceilDiv(sectorCount * Sectors.SECTOR_BYTES, (long) Sectors.BLOCK_BYTES);
    return PAYLOAD_AT + blocks * Sectors.BLOCK_BYTES;
  }

  /** Begins a snapshot, which has parity. */
  public void beginSnapshot(FileId newFile, long newSequence) {
    begin(newFile, newSequence);
    boundaries = new ItemBoundaries();
    hasParity = true;
    parity.reset(disk.space().bytes(newFile));
    keys.reset();
  }

  /**
   * Begins a file without parity.
   *
   * @param newFile large enough, and not the one whose snapshot counts
   * @param newSequence above that of every earlier snapshot of this node
   */
  public void begin(FileId newFile, long newSequence) {
    Check.that(!isWriting, "one snapshot is written at a time");
    file = newFile;
    sequence = newSequence;
    slice = 0;
    filledBytes = 0;
    writtenSlices = 0;
    restBytes = 0;
    crc.begin();
    lacksRoom = false;
    hasParity = false;
  }

  /** Says where a snapshot's items start, before any item is added. */
  public void setSessionBytes(long bytes) {
    boundaries.setFirstItem(bytes);
    keys.setFirstItem(bytes);
  }

  /** Bytes that wait for the disk. */
  public int waitingBytes() {
    return (int) (slice - writtenSlices) * slicePayloadBytes + filledBytes;
  }

  /** Bytes that can wait for the disk. */
  public int capacityBytes() {
    return chunks.length * slicesPerChunk * slicePayloadBytes;
  }

  /** Bytes that {@link #add} takes now. */
  public int roomBytes() {
    return capacityBytes() - waitingBytes();
  }

  /** Adds payload, for which there is room. */
  public void add(ByteBuffer buffer, int offset, int length) {
    Check.that(length <= roomBytes(), "payload has room", length);
    if (hasParity) {
      keys.scan(buffer, offset, length);
    }
    int done = 0;
    while (done < length) {
      int piece = Math.min(length - done, slicePayloadBytes - filledBytes);
      Sectors.spread(buffer, offset + done, piece, chunk(slice), offset(slice), filledBytes);
      filledBytes += piece;
      done += piece;
      if (filledBytes == slicePayloadBytes) {
        slice++;
        filledBytes = 0;
      }
    }
  }

  /**
   * Ends the payload. The snapshot counts when {@link #write} has done the rest.
   *
   * @param newHeader all but the checksum, which the writer knows
   * @param then called when the header is durable
   */
  public void end(SnapshotHeader newHeader, Ended then) {
    header = newHeader;
    whenDurable = then;
    endPayload();
  }

  /**
   * Ends the payload of a table, whose first block stays unused.
   *
   * @param then gets the checksum when all is durable
   */
  public void endWithoutHeader(IntConsumer then) {
    whenSynced = then;
    endPayload();
  }

  /** Whether the disk was full for a table, so that it was given up. */
  public boolean lacksRoom() {
    return lacksRoom;
  }

  private void endPayload() {
    restBytes = filledBytes;
    if (restBytes > 0) {
      Sectors.pad(chunk(slice), offset(slice), Sectors.sectoredBytes(restBytes), restBytes);
      slice++;
      filledBytes = 0;
    }
  }

  /** Writes nothing more: nobody needs the snapshot. */
  public void giveUp() {
    header = null;
    whenSynced = null;
    slice = writtenSlices;
  }

  /** Whether the disk has a part of the snapshot, or a sync, under way. */
  public boolean isWriting() {
    return isWriting;
  }

  /** Whether {@link #write} has something to do: it does one thing at a time. */
  public boolean canWrite() {
    return !isWriting && (writtenSlices < slice || header != null || whenSynced != null);
  }

  /** Does the next thing on the disk; returns the bytes that it writes. */
  public int write() {
    Check.that(canWrite(), "one thing is under way");
    isWriting = true;
    if (writtenSlices < slice) {
      boolean isRest = restBytes > 0 && writtenSlices == slice - 1;
      return writeSlice(isRest ? restBytes : slicePayloadBytes);
    }
    if (hasParity && parity.hasNext()) {
      long fileOffset = parity.nextOffset();
      return writeBlocks(fileOffset, chunks[0], 0, parity.emit(chunks[0], sliceBytes));
    }
    disk.sync(file, synced);
    return 0;
  }

  private int writeSlice(int payloadBytes) {
    int bytes = Sectors.sectoredBytes(payloadBytes);
    long fileOffset = PAYLOAD_AT + writtenSlices * sliceBytes;
    ByteBuffer buffer = chunk(writtenSlices);
    int offset = offset(writtenSlices);
    if (hasParity) {
      parity.add(buffer, offset, bytes);
    }
    int sector = offset;
    for (int left = payloadBytes; left > 0; left -= Sectors.PAYLOAD_BYTES) {
      crc.add(buffer, sector, Math.min(left, Sectors.PAYLOAD_BYTES));
      sector += Sectors.SECTOR_BYTES;
    }
    return writeBlocks(fileOffset, buffer, offset, bytes);
  }

  private int writeBlocks(long fileOffset, ByteBuffer buffer, int offset, int bytes) {
    boolean hasBoundaries = hasParity && writtenSlices < slice;
    for (int at = 0; at < bytes; at += Sectors.BLOCK_BYTES) {
      int number = (int) ((fileOffset + at) / Sectors.SECTOR_BYTES);
      number += hasBoundaries ? boundaries.scan(buffer, offset + at) : 0;
      sectors.stamp(
          file, fileOffset + at, buffer, offset + at, Sectors.BLOCK_BYTES, sequence, number);
    }
    disk.write(file, fileOffset, buffer, offset, bytes, false, sliceWritten);
    return bytes;
  }

  private void sliceWritten(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (!endsForRoom(status) && succeeded(status, "writing")) {
      isWriting = false;
      writtenSlices = Math.min(slice, writtenSlices + 1); // parity is no slice
    }
  }

  /** The creation of a table has not taken its room. */
  private boolean endsForRoom(DiskStatus status) {
    boolean ends = status == DiskStatus.NO_SPACE && file.kind() == FileId.Kind.TABLE;
    if (ends) {
      isWriting = false;
      lacksRoom = true;
      giveUp();
    }
    return ends;
  }

  private void synced(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (endsForRoom(status) || !succeeded(status, "syncing")) {
      return;
    }
    if (header == null) {
      isWriting = false;
      IntConsumer then = whenSynced; // null if it was given up
      whenSynced = null;
      if (then != null) {
        then.accept(crc.value());
      }
    } else {
      ByteBuffer block = chunks[0];
      Sectors.pad(block, 0, Sectors.BLOCK_BYTES, 0);
      header = header.withCrc(crc.value());
      header.encodeSector(block, 0);
      block.put(ItemBoundaries.FLAG_AT, (byte) (hasParity ? 1 : 0));
      if (hasParity) {
        keys.filter.encode(block);
      }
      sectors.stamp(file, 0, block, 0, Sectors.BLOCK_BYTES, sequence, 0);
      disk.write(file, 0, block, 0, Sectors.BLOCK_BYTES, true, headerWritten);
    }
  }

  private void headerWritten(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (!succeeded(status, "writing the header of")) {
      return;
    }
    isWriting = false;
    SnapshotHeader written = header;
    if (written != null && whenDurable != null) {
      header = null;
      whenDurable.ended(written);
    }
  }

  /** After a failure nobody knows what the device has, so the node stops, as for its log. */
  private boolean succeeded(DiskStatus status, String what) {
    if (status != DiskStatus.OK) {
      halt.halt(
          HaltReason.DISK_FAILURE,
          what
              + " "
              + file.kind().label()
              + " file "
              + Long.toHexString(file.id())
              + " failed with "
              + status
              + "; see the device and its free space");
    }
    return status == DiskStatus.OK;
  }

  private ByteBuffer chunk(long ofSlice) {
    return chunks[(int) (ofSlice / slicesPerChunk % chunks.length)];
  }

  private int offset(long ofSlice) {
    return (int) (ofSlice % slicesPerChunk) * sliceBytes;
  }
}
