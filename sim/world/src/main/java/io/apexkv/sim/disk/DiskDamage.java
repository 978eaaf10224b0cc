package io.apexkv.sim.disk;

import static io.apexkv.sim.disk.SimFile.PAGE_BYTES;
import static io.apexkv.sim.disk.SimFile.SECTOR_BYTES;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.io.FileImage;
import io.apexkv.sim.plan.CorruptionKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** Injects corruption into the files of one simulated disk, and tracks which corruption remains. */
public final class DiskDamage {

  private static final byte[] ZEROS = new byte[SECTOR_BYTES];

  private final SortedMap<FileId, SimFile> files;
  private final SortedSet<FileId> everHit = new TreeSet<>();

  DiskDamage(SortedMap<FileId, SimFile> files) {
    this.files = files;
  }

  /** Corrupts a range of a written file, and returns the affected part. */
  public SectorRange inject(CorruptionKind corruption, SectorRange range, Prng prng) {
    FileId id = range.file();
    SimFile file = Objects.requireNonNull(files.get(id), "damage aims at a file");
    everHit.add(id);
    long at = range.offset() + SECTOR_BYTES * prng.below(range.bytes() / SECTOR_BYTES);
    switch (corruption) {
      case FLIPPED -> {
        byte[] sector = sector(file, at);
        sector[(int) prng.below(SECTOR_BYTES)] ^= (byte) (1 << prng.below(Byte.SIZE));
        file.damage.replace(at, sector);
      }
      case ZEROED -> zero(file, at);
      case ERASED -> {
        for (long each = range.offset(); each < range.end(); each += SECTOR_BYTES) {
          zero(file, each);
        }
        return range;
      }
      case UNREADABLE -> file.damage.makeUnreadable(at);
      case MISDIRECTED -> file.damage.replace(at, misdirectedSector(id, at, prng));
      case TRUNCATED -> {
        long size = at - at % PAGE_BYTES;
        file.damage.truncate(size);
        return new SectorRange(id, size, file.sizeBytes() - size);
      }
      case MISSING -> {
        file.damage.remove();
        return new SectorRange(id, 0, file.sizeBytes());
      }
    }
    return new SectorRange(id, at, SECTOR_BYTES);
  }

  private static void zero(SimFile file, long offset) {
    if (!Arrays.equals(sector(file, offset), ZEROS)) {
      file.damage.zero(offset);
    }
  }

  /** A sector that was written elsewhere. Half of the time it is from the same file. */
  private byte[] misdirectedSector(FileId target, long offset, Prng prng) {
    byte[] original = sector(Objects.requireNonNull(files.get(target)), offset);
    List<SectorRange> written = new ArrayList<>();
    for (Map.Entry<FileId, SimFile> file : files.entrySet()) {
      long at = offset % PAGE_BYTES;
      for (; at < file.getValue().sizeBytes(); at += PAGE_BYTES) {
        byte[] sector = sector(file.getValue(), at);
        if (!Arrays.equals(sector, original) && !Arrays.equals(sector, ZEROS)) {
          written.add(new SectorRange(file.getKey(), at, SECTOR_BYTES));
        }
      }
    }
    List<SectorRange> near = written.stream().filter(range -> range.file().equals(target)).toList();
    List<SectorRange> among = near.isEmpty() || prng.chance(1, 2) ? written : near;
    SectorRange source = among.get((int) prng.below(among.size())); // a superblock has two copies
    return sector(Objects.requireNonNull(files.get(source.file())), source.offset());
  }

  private static byte[] sector(SimFile file, long offset) {
    ByteBuffer sector = ByteBuffer.allocate(SECTOR_BYTES);
    file.read(offset, sector, 0, SECTOR_BYTES);
    return sector.array();
  }

  /** Whether any part of a range is corrupt or unreadable. */
  public boolean touches(SectorRange range) {
    SimFile file = files.get(range.file());
    return file != null && file.damage.touches(range.offset(), range.bytes());
  }

  /** Whether a file has damage, or was deleted after damage and has no new content yet. */
  public boolean isCorruptOrLost(FileId id) {
    SimFile file = files.get(id);
    return (file == null || !file.wasWritten)
        ? everHit.contains(id)
        : file.damage.touches(0, file.sizeBytes());
  }

  /** The part of the disk's image that is certain to have survived the corruption. */
  public DurableImage survivingImage(DurableImage written) {
    return new SurvivingImage(written, this);
  }

  /** What an offline tool would read now. */
  public FileImage offlineImage() {
    return new OfflineImage(files);
  }

  /** The files that have any damage, ascending. */
  public List<FileId> files() {
    List<FileId> damaged = new ArrayList<>();
    files.forEach(
        (id, file) -> {
          if (file.damage.touches(0, file.sizeBytes())) {
            damaged.add(id);
          }
        });
    return damaged;
  }
}
