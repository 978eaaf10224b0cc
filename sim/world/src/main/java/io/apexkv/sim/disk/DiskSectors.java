package io.apexkv.sim.disk;

import static io.apexkv.sim.disk.DurableImage.PAGE_BYTES;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reads the sectors of a log batch, superblock or snapshot from a simulated disk, verifies their
 * checksummed trailers, and joins their payloads.
 *
 * <p>A log is often reread from its start. A batch is verified only once, as long as the image has
 * the identical pages at its offset.
 */
public final class DiskSectors {

  private static final int SECTOR_BYTES = 512;
  private static final int PAYLOAD_BYTES = 496;
  private static final int CONTEXT_BYTES = 40;
  private static final int CONTENT_BYTES_AT = 8;
  private static final int MAX_BYTES = 1 << 26;

  /** An intact batch. */
  public static final class Batch {
    private final byte[][] pages;
    private final ByteBuffer payload;

    private Batch(byte[][] pages, ByteBuffer payload) {
      this.pages = pages;
      this.payload = payload;
    }

    /** Its bytes on disk. */
    public int bytes() {
      return pages.length * PAGE_BYTES;
    }

    /** The joined payloads of the sectors that have content; not to be changed. */
    public ByteBuffer payload() {
      return payload;
    }

    @SuppressWarnings("ReferenceEquality") // a page that was written again is verified again
    private boolean isAt(DurableImage image, FileId file, long offset) {
      for (int i = 0; i < pages.length; i++) {
        if (pages[i] != image.page(file, offset + (long) i * PAGE_BYTES)) {
          return false;
        }
      }
      return true;
    }
  }

  private final CRC32C crc = new CRC32C();
  private final ByteBuffer context = ByteBuffer.allocate(CONTEXT_BYTES);

  /** A cache of verified batches, by file and offset. All are in files of one kind. */
  private final LongMap<Batch> verified = new LongMap<>();

  private ByteBuffer payload = ByteBuffer.allocate(0);
  private long snapshotSequence;

  public DiskSectors(ClusterId cluster, int node) {
    context.putLong(0, cluster.high()).putLong(8, cluster.low()).putLong(16, node);
  }

  private DiskSectors() {}

  /** A reader for superblock sectors, whose checksums include no cluster id or node id. */
  public static DiskSectors ofSuperblock() {
    return new DiskSectors();
  }

  /** The batch at an offset, or null if no intact batch starts there. */
  public @Nullable Batch readBatch(DurableImage image, FileId file, long offset) {
    long bytesLeft = image.sizeBytes(file) - offset;
    long place = file.id() << 32 | offset;
    Batch known = verified.get(place);
    if (known != null && known.bytes() <= bytesLeft && known.isAt(image, file, offset)) {
      return known;
    }
    Batch batch = bytesLeft < PAGE_BYTES ? null : verifyBatch(image, file, offset, bytesLeft);
    if (batch != null) {
      verified.put(place, batch);
    }
    return batch;
  }

  private @Nullable Batch verifyBatch(
      DurableImage image, FileId file, long offset, long bytesLeft) {
    ByteBuffer first = ByteBuffer.wrap(image.page(file, offset));
    long sectors = sectorsOf(first.getInt(CONTENT_BYTES_AT) & 0xFFFF_FFFFL);
    long bytes = Math.ceilDiv(sectors * SECTOR_BYTES, PAGE_BYTES) * PAGE_BYTES;
    if (bytes == 0 || bytes > Math.min(bytesLeft, MAX_BYTES)) {
      return null;
    }
    byte[][] pages = pages(image, file, offset, bytes);
    return verifies(file, offset, pages, bytes / SECTOR_BYTES, first.getLong(PAYLOAD_BYTES), 0)
        ? new Batch(pages, join(pages, (int) sectors))
        : null;
  }

  /** Reads the first sector of a snapshot; false if it fails verification. */
  public boolean readSnapshotHeader(DurableImage image, FileId file) {
    byte[][] pages = pages(image, file, 0, SECTOR_BYTES);
    snapshotSequence = ByteBuffer.wrap(pages[0]).getLong(PAYLOAD_BYTES);
    payload = join(pages, 1);
    return verifies(file, 0, pages, 1, snapshotSequence, 0);
  }

  /** The sequence of the snapshot whose header was read last. */
  public long snapshotSequence() {
    return snapshotSequence;
  }

  /** Reads a snapshot's payload; false if a sector does not belong to this snapshot. */
  public boolean readSnapshot(DurableImage image, FileId file, long sequence, long payloadBytes) {
    long sectors = sectorsOf(payloadBytes);
    if (PAGE_BYTES + sectors * SECTOR_BYTES > image.sizeBytes(file)) {
      return false;
    }
    byte[][] pages = pages(image, file, PAGE_BYTES, sectors * SECTOR_BYTES);
    payload = join(pages, (int) sectors);
    return verifies(file, PAGE_BYTES, pages, sectors, sequence, PAGE_BYTES / SECTOR_BYTES);
  }

  /** The payload of the snapshot header or body that was read last. */
  public ByteBuffer payload() {
    return payload;
  }

  private static long sectorsOf(long payloadBytes) {
    return Math.ceilDiv(payloadBytes, PAYLOAD_BYTES);
  }

  private static byte[][] pages(DurableImage image, FileId file, long offset, long bytes) {
    byte[][] pages = new byte[(int) Math.ceilDiv(bytes, PAGE_BYTES)][];
    for (int i = 0; i < pages.length; i++) {
      pages[i] = image.page(file, offset + (long) i * PAGE_BYTES);
    }
    return pages;
  }

  private static ByteBuffer join(byte[][] pages, int sectors) {
    byte[] joined = new byte[sectors * PAYLOAD_BYTES];
    for (int sector = 0; sector < sectors; sector++) {
      int at = sector * SECTOR_BYTES;
      System.arraycopy(
          pages[at / PAGE_BYTES], at % PAGE_BYTES, joined, sector * PAYLOAD_BYTES, PAYLOAD_BYTES);
    }
    return ByteBuffer.wrap(joined);
  }

  /** Whether the first sectors of some pages were written at this place, one after the other. */
  private boolean verifies(
      FileId file, long offset, byte[][] pages, long sectors, long sequence, int firstNumber) {
    long id = file.kind() == FileId.Kind.SUPERBLOCK ? 0 : file.id(); // both files are identical
    int numberMask = file.kind() == FileId.Kind.SNAPSHOT ? 0xF_FFFF : -1; // without item boundaries
    context.putLong(24, (long) file.kind().code() << 56 | id);
    for (int sector = 0; sector < sectors; sector++) {
      int position = sector * SECTOR_BYTES;
      ByteBuffer page = ByteBuffer.wrap(pages[position / PAGE_BYTES]);
      int at = position % PAGE_BYTES;
      context.putLong(32, offset + position);
      crc.reset();
      crc.update(context.array(), 0, CONTEXT_BYTES);
      crc.update(page.array(), at, SECTOR_BYTES - 4);
      boolean belongs =
          (int) crc.getValue() == page.getInt(at + SECTOR_BYTES - 4)
              && page.getLong(at + PAYLOAD_BYTES) == sequence
              && ((page.getInt(at + PAYLOAD_BYTES + 8) - firstNumber - sector) & numberMask) == 0;
      if (!belongs) {
        return false;
      }
    }
    return true;
  }
}
