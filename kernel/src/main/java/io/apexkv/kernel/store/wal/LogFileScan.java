package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.FileImage;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import java.nio.ByteBuffer;

/**
 * Goes through a file of the log from its beginning to its end, and tells what its bytes are:
 * batches, and sectors between them.
 */
public final class LogFileScan {

  /** What stands at a place. */
  public enum Kind {
    /** A whole batch. */
    BATCH,
    /** A sector of zeros. */
    ZERO,
    /**
     * An intact sector that belongs to no whole batch: a blank, or what a crash or an earlier use
     * left.
     */
    REMNANT,
    /** A sector whose checksum does not match, or a batch that contradicts itself. */
    DAMAGED
  }

  private static final int WINDOW_BYTES = 8 << 20;

  private final FileImage image;
  private final FileId file;
  private final long fileBytes;
  private final Sectors sectors;
  private final BatchReader reader;

  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowOffset;
  private int windowBytes;

  private long offset;
  private int bytes;
  private Kind kind = Kind.ZERO;

  /** A scan of a file that exists, of one node of a cluster. */
  public LogFileScan(ClusterId cluster, long node, FileImage image, FileId file) {
    this.image = image;
    this.file = file;
    this.fileBytes = image.bytes(file) & -Sectors.BLOCK_BYTES;
    this.sectors = Sectors.ofLog(cluster, node);
    this.reader = new BatchReader(sectors);
  }

  /** Goes on to the next batch or sector; false at the end of the file. */
  public boolean next() {
    offset += bytes;
    if (offset == fileBytes) {
      return false;
    }
    if (offset == windowOffset + windowBytes) {
      fill(WINDOW_BYTES);
    }
    BatchReader.Outcome outcome =
        offset % Sectors.BLOCK_BYTES == 0 ? openBatch() : BatchReader.Outcome.NOT_INTACT;
    kind =
        switch (outcome) {
          case INTACT -> Kind.BATCH;
          case MALFORMED -> Kind.DAMAGED;
          case SHORT, NOT_INTACT, OTHER_VERSION -> kindOfSector();
        };
    boolean isWhole = kind == Kind.BATCH || outcome == BatchReader.Outcome.MALFORMED;
    bytes = isWhole ? Math.max(reader.bytes(), Sectors.SECTOR_BYTES) : Sectors.SECTOR_BYTES;
    return true;
  }

  private BatchReader.Outcome openBatch() {
    BatchReader.Outcome outcome = open();
    if (outcome == BatchReader.Outcome.SHORT && reader.bytes() <= fileBytes - offset) {
      fill(Math.max(reader.bytes(), WINDOW_BYTES));
      outcome = open();
    }
    return outcome;
  }

  private BatchReader.Outcome open() {
    int at = at();
    return reader.open(file, offset, window, at, windowBytes - at);
  }

  private int at() {
    return (int) (offset - windowOffset);
  }

  private void fill(int mostBytes) {
    windowOffset = offset;
    windowBytes = (int) Math.min(mostBytes, fileBytes - offset);
    if (window.capacity() < windowBytes) {
      window = ByteBuffer.allocate(windowBytes);
    }
    image.read(file, offset, window, 0, windowBytes);
  }

  private Kind kindOfSector() {
    return switch (sectors.classify(file, offset, window, at())) {
      case ZERO -> Kind.ZERO;
      case VALID -> Kind.REMNANT;
      case INVALID -> Kind.DAMAGED;
    };
  }

  /** What stands here. */
  public Kind kind() {
    return kind;
  }

  /** Whether that is damage, in a directory with this superblock. */
  public boolean isDamaged(Superblock superblock) {
    return kind == Kind.DAMAGED || (kind == Kind.ZERO && superblock.has(Superblock.HAS_BLANKS));
  }

  /** Where in the file. */
  public long offset() {
    return offset;
  }

  /** Bytes of the batch or sector. */
  public int bytes() {
    return bytes;
  }

  /** The number of a batch, for people: "5.12" is the 12th batch of boot 5. */
  public String batch() {
    return BatchRef.show(reader.sequence());
  }

  /** The segment that a batch was written to. */
  public long segment() {
    return reader.segment();
  }

  /** Shows the records of a batch. */
  public void visit(LogVisitor visitor) {
    reader.visit(visitor);
  }

  BatchReader reader() {
    return reader;
  }
}
