package io.apexkv.sim.disk;

import io.apexkv.kernel.FileId;
import java.util.List;

/**
 * The part of a durable disk image that is certain to survive injected corruption. A corrupt WAL
 * page is blank, and a corrupt snapshot or parked file is missing. The superblock is unchanged,
 * because it is mirrored.
 */
final class SurvivingImage implements DurableImage {

  private static final byte[] BLANK = new byte[PAGE_BYTES];

  private final DurableImage written;
  private final DiskDamage damage;

  SurvivingImage(DurableImage written, DiskDamage damage) {
    this.written = written;
    this.damage = damage;
  }

  @Override
  public List<FileId> files() {
    return written.files().stream().filter(file -> sizeBytes(file) >= 0).toList();
  }

  @Override
  public long sizeBytes(FileId file) {
    long bytes = written.sizeBytes(file);
    boolean isGone =
        switch (file.kind()) {
          case SNAPSHOT, PARKED -> bytes > 0 && damage.touches(new SectorRange(file, 0, bytes));
          case WAL, SUPERBLOCK, BALLAST, TABLE -> false;
        };
    return isGone ? -1 : bytes;
  }

  @Override
  public byte[] page(FileId file, long offset) {
    boolean isHit =
        file.kind() == FileId.Kind.WAL && damage.touches(new SectorRange(file, offset, PAGE_BYTES));
    return isHit ? BLANK : written.page(file, offset);
  }
}
