package io.apexkv.kernel.store.scrub;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.table.SortedTable;
import io.apexkv.kernel.store.table.Tiers;
import io.apexkv.kernel.store.wal.Sectors;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** The tables of all groups. Only their payload is read, because nothing else is ever written. */
final class ScrubbedTables implements ScrubbedFiles {
  private final Tiers tiers;

  /** As of the beginning of the scrub. */
  private final TreeMap<FileId, SortedTable> tables = new TreeMap<>();

  ScrubbedTables(Tiers tiers) {
    this.tiers = tiers;
  }

  @Override
  public List<FileId> files() {
    tables.clear();
    tiers.tables().forEach(table -> tables.put(table.file(), table));
    return List.copyOf(tables.keySet());
  }

  @Override
  public long bytes(FileId file) {
    return tiers.unspoiledBytes(file);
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
  public @Nullable Finding judge(FileId file, long offset, ByteBuffer window, int length) {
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
    tiers.damaged(table(finding.file()), finding.offset());
  }

  private SortedTable table(FileId file) {
    return Objects.requireNonNull(tables.get(file));
  }
}
