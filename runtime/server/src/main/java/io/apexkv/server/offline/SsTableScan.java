package io.apexkv.server.offline;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.ItemSink;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.sstable.TableIterator;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.superblock.Superblock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads and verifies one SSTable of a stopped node against its manifest entry. */
public final class SsTableScan {
  private static final int WINDOW_BYTES = 1 << 20;

  private final StoppedFiles files;
  private final Sectors sectors;
  private final SsTable table;

  /**
   * @param superblock says whose files these are
   */
  public SsTableScan(StoppedFiles files, Superblock superblock, SsTable table) {
    this.files = files;
    this.table = table;
    sectors = Sectors.ofLog(superblock.cluster(), superblock.node());
  }

  /**
   * Reads the entire SSTable, and returns the corrupt ranges.
   *
   * @param items receives the valid keys and tombstones, up to the first corruption
   */
  public List<DamagedRange> read(ItemSink items) {
    FileId file = table.file();
    if (files.bytes(file) < table.fileBytes()) {
      long bytes = Math.max(0, files.bytes(file));
      String what = files.bytes(file) < 0 ? "The table is missing" : "The table is cut short";
      return List.of(new DamagedRange(file, bytes, table.fileBytes() - bytes, what));
    }
    List<DamagedRange> damages = new ArrayList<>();
    ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES);
    ByteBuffer payload = ByteBuffer.allocate(Sectors.payloadCapacity(WINDOW_BYTES));
    TableIterator stream = new TableIterator(table);
    ValueRef item = new ValueRef();
    Crc crc = new Crc().begin();
    for (int offset = 0; offset < table.payloadBytes(); offset += payload.capacity()) {
      int bytes = Math.min(payload.capacity(), table.payloadBytes() - offset);
      check(SnapshotWriter.fileOffset(offset), window, bytes, damages);
      if (damages.isEmpty()) {
        Sectors.gather(window, bytes, payload, 0);
        crc.add(payload, 0, bytes);
        for (stream.add(offset, payload, 0, bytes); stream.peek(item); stream.advance()) {
          items.item(item.buffer(), item.item(), item.itemBytes());
        }
      }
    }
    if (damages.isEmpty() && crc.value() != table.crc()) {
      damages.add(
          new DamagedRange(file, 0, files.bytes(file), "The table is not what its snapshot says"));
    }
    return damages;
  }

  private void check(long fileOffset, ByteBuffer window, int bytes, List<DamagedRange> damages) {
    files.read(table.file(), fileOffset, window, 0, Sectors.sectoredBytes(bytes));
    for (int sector = 0; sector * Sectors.PAYLOAD_BYTES < bytes; sector++) {
      int at = sector * Sectors.SECTOR_BYTES;
      if (sectors.classify(table.file(), fileOffset + at, window, at) != Sectors.Kind.VALID
          || Sectors.sequence(window, at) != table.sequence()) {
        DamagedRange.add(damages, table.file(), fileOffset + at, Sectors.SECTOR_BYTES);
      }
    }
  }
}
