package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.GapPatch;
import io.apexkv.kernel.store.lsm.GroupRepair;
import io.apexkv.kernel.store.lsm.sstable.IndexBlock;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.sim.disk.DiskSectors;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds a key without an intact copy: on every replica that is recent enough to have its item, a
 * read needs a table block that the simulator has corrupted. The kernels only supply the
 * candidates.
 */
final class LostKeys {
  private final List<SimNode> holders;
  private final int group;

  /**
   * @param holders the running nodes that have a state of the group
   */
  LostKeys(List<SimNode> holders, int group) {
    this.holders = holders;
    this.group = group;
  }

  /** Null if each key has an intact copy. */
  @Nullable
  ByteBuffer find() {
    for (SimNode node : holders) {
      for (GapPatch patch : repair(node).flatMap(each -> each.openPatches().stream()).toList()) {
        ByteBuffer key = Objects.requireNonNull(patch.rest()).lower();
        if (isUnreadable(node, key)
            && holders.stream()
                .filter(
                    other -> subject(other).replica(group).appliedIndex() >= patch.minPeerIndex())
                .allMatch(other -> isUnreadable(other, key))) {
          return key;
        }
      }
    }
    return null;
  }

  private Stream<GroupRepair> repair(SimNode node) {
    return subject(node).tableRepairs().stream().filter(repair -> repair.group() == group);
  }

  private boolean isUnreadable(SimNode node, ByteBuffer key) {
    return repair(node)
        .flatMap(repair -> repair.version().runs().stream())
        .flatMap(
            run ->
                run.tables().reversed().stream()
                    .filter(table -> KeySpan.compare(table.firstKey(), key) <= 0)
                    .limit(1))
        .anyMatch(table -> isUnreadable(node, table, key));
  }

  /** Descends through the table as it was written: top index, section index, data block. */
  private boolean isUnreadable(SimNode node, SsTable table, ByteBuffer key) {
    DiskSectors sectors = new DiskSectors(World.CLUSTER, node.id());
    if (!sectors.readSnapshot(node.disk(), table.file(), table.sequence(), table.payloadBytes())) {
      return true; // a transfer has begun to replace the file
    }
    int offset = table.topOffset();
    int bytes = table.payloadBytes() - offset;
    IndexBlock index = new IndexBlock();
    for (int level = 0; level < 2 && !isCorrupt(node, table, offset, bytes); level++) {
      index.wrap(sectors.payload(), offset);
      int block = index.floor(key, 0, key.capacity(), false);
      offset = index.offset(block);
      bytes = index.bytes(block);
    }
    return isCorrupt(node, table, offset, bytes);
  }

  /** An unreadable sector fails the read of its whole page. */
  private static boolean isCorrupt(SimNode node, SsTable table, int offset, int bytes) {
    long from = SnapshotWriter.fileOffset(offset);
    long to = SnapshotWriter.fileOffset(offset + bytes - 1L) + Sectors.BLOCK_BYTES;
    return node.disk().damage().touches(new SectorRange(table.file(), from, to - from));
  }

  private static Subject subject(SimNode node) {
    return Objects.requireNonNull(node.subject());
  }
}
