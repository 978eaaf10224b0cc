package io.apexkv.sim.disk;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Which files of a node's durable image count: those of the log, as the superblock names them, and
 * the newest snapshot of each group. It follows {@code docs/reference/disk-format.md} alone.
 */
public final class DiskFiles {

  private static final int SLOT_BYTES = 65_536;
  private static final int SUPERBLOCK_HEADER_BYTES = 104;
  private static final int SNAPSHOT_MAGIC = 0x41505850; // "APXP"

  private final DurableImage image;
  private final DiskSectors sectors;
  private final DiskSectors ofSuperblock = DiskSectors.ofSuperblock();

  private long firstSegment;
  private final List<FileId> segments = new ArrayList<>();

  private final LongLongMap lives = new LongLongMap(-1);
  private long snapshotIndex;
  private long snapshotTerm;
  private @Nullable FileId snapshotFile;

  public DiskFiles(DiskSectors sectors, DurableImage image) {
    this.image = image;
    this.sectors = sectors;
  }

  /** Reads the newest copy in the two files of the superblock. */
  public void readSuperblock() {
    long newest = 0;
    firstSegment = 1;
    segments.clear();
    for (int slot = 0; slot < 4; slot++) {
      FileId file = new FileId(FileId.Kind.SUPERBLOCK, slot / 2);
      DiskSectors.Batch copy = ofSuperblock.readBatch(image, file, (long) (slot % 2) * SLOT_BYTES);
      if (copy != null && copy.payload().getLong(16) > newest) {
        newest = copy.payload().getLong(16);
        readLog(copy.payload());
      }
    }
  }

  private void readLog(ByteBuffer copy) {
    int rows = copy.getInt(12);
    int voters = copy.getInt(88);
    firstSegment = copy.getLong(64);
    segments.clear();
    int at = SUPERBLOCK_HEADER_BYTES + 24 * voters;
    for (int left = rows; left > 0; left--) {
      lives.put((long) copy.getChar(at + 6), copy.getLong(at + 24));
      at += 32;
    }
    for (int left = copy.getInt(72); left > 0; left--) {
      segments.add(new FileId(FileId.Kind.WAL, copy.getInt(at)));
      at += 4;
    }
  }

  /** The life of a group, as the superblock has it. */
  public long life(long group) {
    return Math.max(0, lives.get(group));
  }

  /** Number of the log's first segment. */
  public long firstSegment() {
    return firstSegment;
  }

  /** The files of the log's segments, in its order. */
  public List<FileId> segments() {
    return segments;
  }

  /** Reads which entry of a group its newest snapshot covers last. */
  public void readSnapshot(int group) {
    long newest = 0;
    snapshotIndex = 0;
    snapshotTerm = 0;
    snapshotFile = null;
    for (int turn = 0; turn < 2; turn++) {
      FileId file = new FileId(FileId.Kind.SNAPSHOT, (long) group << 8 | turn);
      boolean counts =
          image.sizeBytes(file) > 0
              && sectors.readSnapshotHeader(image, file)
              && sectors.payload().getInt(0) == SNAPSHOT_MAGIC;
      if (counts && sectors.snapshotSequence() > newest) {
        newest = sectors.snapshotSequence();
        snapshotFile = file;
        snapshotIndex = sectors.payload().getLong(16);
        snapshotTerm = sectors.payload().getLong(24);
      }
    }
  }

  /** Index of that entry, 0 if the group has no snapshot. */
  public long snapshotIndex() {
    return snapshotIndex;
  }

  /** The file of that snapshot, or null. */
  public @Nullable FileId snapshotFile() {
    return snapshotFile;
  }

  /** Its term. */
  public long snapshotTerm() {
    return snapshotTerm;
  }
}
