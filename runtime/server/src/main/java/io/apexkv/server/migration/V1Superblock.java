package io.apexkv.server.migration;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.kernel.store.superblock.SuperblockSlot;
import io.apexkv.server.offline.StoppedFiles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The newest copy of a disk format 1 superblock. Slots and sector trailers match the current
 * format, so the kernel finds the intact copies; only the fields differ.
 *
 * @param lastSegment the WAL has segments 1 to this number; 0 if it has none
 * @param durableSequence a batch that was durable, so that the WAL can't end before it
 * @param voters all nodes of the cluster; empty if this node has never run
 */
record V1Superblock(
    long sequence,
    ClusterId cluster,
    long node,
    int partitions,
    int groups,
    long lastSegment,
    long durableSequence,
    List<Long> voters) {

  static final int VERSION = 1;

  private static final int HEADER_BYTES = 96;
  private static final int ROW_BYTES = 24;

  static V1Superblock read(StoppedFiles files) throws V1CorruptionException {
    long bytes = files.bytes(Superblock.FILE);
    if (bytes != Superblock.FILE_BYTES) {
      throw new V1CorruptionException(
          "the superblock has " + bytes + " bytes, expected " + Superblock.FILE_BYTES);
    }
    SuperblockFile file = files.superblock().first();
    V1Superblock newest = null;
    for (int slot = 0; slot < 2; slot++) {
      if (slot(file, slot).otherVersion() == VERSION) {
        V1Superblock copy = readCopy(files, slot);
        newest = newest == null || copy.sequence > newest.sequence ? copy : newest;
      }
    }
    if (newest == null) {
      throw new V1CorruptionException("the superblock has no intact copy");
    }
    // The other slot may have had a newer copy, which knew of more segments.
    long damagedAt = slot(file, 1 - (int) (newest.sequence & 1)).damagedAt();
    if (damagedAt >= 0) {
      throw new V1CorruptionException(Superblock.FILE, damagedAt, "a wrong checksum");
    }
    return newest;
  }

  private static SuperblockSlot slot(SuperblockFile file, int number) {
    return number == 0 ? file.even() : file.odd();
  }

  private static V1Superblock readCopy(StoppedFiles files, int slot) throws V1CorruptionException {
    long offset = (long) slot * Superblock.SLOT_BYTES;
    ByteBuffer sector = ByteBuffer.allocate(Sectors.SECTOR_BYTES); // all voters fit into one sector
    files.read(Superblock.FILE, offset, sector, 0, sector.capacity());
    int groups = sector.getInt(60);
    int voterCount = sector.getInt(88);
    long lastSegment = sector.getLong(72);
    boolean isConsistent =
        sector.getLong(16) == Sectors.sequence(sector, 0)
            && (sector.getLong(24) | sector.getLong(32)) != 0
            && groups >= 1
            && groups <= Config.MAX_GROUPS
            && sector.getLong(64) == Math.min(1, lastSegment)
            && voterCount >= 0
            && voterCount <= Config.MAX_FOUNDERS
            && sector.getInt(8)
                == HEADER_BYTES + Long.BYTES * voterCount + ROW_BYTES * sector.getInt(12);
    if (!isConsistent) {
      throw new V1CorruptionException(Superblock.FILE, offset, "a copy that contradicts itself");
    }
    List<Long> voters = new ArrayList<>();
    for (int i = 0; i < voterCount; i++) {
      voters.add(sector.getLong(HEADER_BYTES + Long.BYTES * i));
    }
    return new V1Superblock(
        sector.getLong(16),
        new ClusterId(sector.getLong(24), sector.getLong(32)),
        sector.getLong(40),
        sector.getInt(56),
        groups,
        lastSegment,
        sector.getLong(80),
        List.copyOf(voters));
  }
}
