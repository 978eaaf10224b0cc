package io.apexkv.sim.disk;

import static io.apexkv.sim.disk.SimFile.PAGE_BYTES;
import static io.apexkv.sim.disk.SimFile.SECTOR_BYTES;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.plan.Harm;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** Damages the files of one disk, and tells which damage is still there. */
public final class DiskDamage {

  private static final byte[] ZEROS = new byte[SECTOR_BYTES];

  private final SortedMap<FileId, SimFile> files;
  private final SortedSet<FileId> everHit = new TreeSet<>();

  DiskDamage(SortedMap<FileId, SimFile> files) {
    this.files = files;
  }

  /** Does harm to a spot of a file that was written, and tells which part of it was hit. */
  public Spot strike(Harm harm, Spot spot, Prng prng) {
    FileId id = spot.file();
    SimFile file = Objects.requireNonNull(files.get(id), "damage aims at a file");
    everHit.add(id);
    long at = spot.offset() + SECTOR_BYTES * prng.below(spot.bytes() / SECTOR_BYTES);
    switch (harm) {
      case FLIPPED -> {
        byte[] sector = sector(file, at);
        sector[(int) prng.below(SECTOR_BYTES)] ^= (byte) (1 << prng.below(Byte.SIZE));
        file.damage.replace(at, sector);
      }
      case ZEROED -> zero(file, at);
      case ERASED -> {
        for (long each = spot.offset(); each < spot.end(); each += SECTOR_BYTES) {
          zero(file, each);
        }
        return spot;
      }
      case UNREADABLE -> file.damage.makeUnreadable(at);
      case MISDIRECTED -> file.damage.replace(at, stray(id, at, prng));
      case TRUNCATED -> {
        long size = at - at % PAGE_BYTES;
        file.damage.truncate(size);
        return new Spot(id, size, file.sizeBytes() - size);
      }
      case MISSING -> {
        file.damage.remove();
        return new Spot(id, 0, file.sizeBytes());
      }
    }
    return new Spot(id, at, SECTOR_BYTES);
  }

  private static void zero(SimFile file, long offset) {
    if (!Arrays.equals(sector(file, offset), ZEROS)) {
      file.damage.zero(offset);
    }
  }

  /** A sector that was written elsewhere. Half of the time it is from the same file. */
  private byte[] stray(FileId target, long offset, Prng prng) {
    byte[] right = sector(Objects.requireNonNull(files.get(target)), offset);
    List<Spot> written = new ArrayList<>();
    for (Map.Entry<FileId, SimFile> file : files.entrySet()) {
      long at = offset % PAGE_BYTES;
      for (; at < file.getValue().sizeBytes(); at += PAGE_BYTES) {
        byte[] sector = sector(file.getValue(), at);
        if (!Arrays.equals(sector, right) && !Arrays.equals(sector, ZEROS)) {
          written.add(new Spot(file.getKey(), at, SECTOR_BYTES));
        }
      }
    }
    List<Spot> near = written.stream().filter(spot -> spot.file().equals(target)).toList();
    List<Spot> among = near.isEmpty() || prng.chance(1, 2) ? written : near;
    Spot source = among.get((int) prng.below(among.size())); // a superblock has two copies
    return sector(Objects.requireNonNull(files.get(source.file())), source.offset());
  }

  private static byte[] sector(SimFile file, long offset) {
    ByteBuffer sector = ByteBuffer.allocate(SECTOR_BYTES);
    file.read(offset, sector, 0, SECTOR_BYTES);
    return sector.array();
  }

  /** Whether any of a spot would be read wrongly, or not at all. */
  public boolean touches(Spot spot) {
    SimFile file = files.get(spot.file());
    return file != null && file.damage.touches(spot.offset(), spot.bytes());
  }

  /** Whether a file has damage, or was deleted after damage and has no new content yet. */
  public boolean hasTaken(FileId id) {
    SimFile file = files.get(id);
    return (file == null || !file.wasWritten)
        ? everHit.contains(id)
        : file.damage.touches(0, file.sizeBytes());
  }

  /** What it leaves for certain of the image of its disk. */
  public DurableImage spare(DurableImage written) {
    return new SparedImage(written, this);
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
