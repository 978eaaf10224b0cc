package io.apexkv.kernel.store.scrub;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Scrubs the SSTables of all groups. Only their payload is read, because the rest is never written.
 */
final class TableScrubTarget implements ScrubTarget {
  private final LsmStore lsm;

  /** As of the beginning of the scrub. */
  private final TreeMap<FileId, SsTable> tables = new TreeMap<>();

  TableScrubTarget(LsmStore lsm) {
    this.lsm = lsm;
  }

  @Override
  public List<FileId> files() {
    tables.clear();
    lsm.tables().forEach(table -> tables.put(table.file(), table));
    return List.copyOf(tables.keySet());
  }

  @Override
  public long bytes(FileId file) {
    return lsm.intactBytes(file);
  }

  @Override
  public long from(FileId file) {
    return SnapshotWriter.fileOffset(0);
  }

  @Override
  public long to(FileId file) {
    return Math.min(bytes(file), table(file).fileBytes());
  }

  @Override
  public @Nullable Finding verify(FileId file, long offset, ByteBuffer window, int length) {
    for (int at = 0; at < length; at += Sectors.SECTOR_BYTES) {
      boolean isUsed = offset + at < table(file).usedBytes();
      if (isUsed && Sectors.sequence(window, at) != table(file).sequence()) {
        return new Finding(file, offset + at);
      }
    }
    return null;
  }

  @Override
  public void damaged(Finding finding) {
    lsm.damaged(table(finding.file()), finding.offset());
  }

  private SsTable table(FileId file) {
    return Objects.requireNonNull(tables.get(file));
  }
}
