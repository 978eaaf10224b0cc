package io.apexkv.cli.exchange;

import io.apexkv.cli.backup.MappedKeySet;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.store.ItemSink;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.offline.SnapshotScan;
import io.apexkv.server.offline.SsTableScan;
import io.apexkv.server.offline.StoppedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Exports one partition from a data directory whose snapshot may be corrupt. It reads the newest
 * snapshot and its tables, each up to its first unrecoverable sector. If that snapshot is
 * incomplete, the older snapshot follows. The first item of a key wins.
 *
 * <p>It does not search for items after a corrupt sector, because a value could pass for an item.
 */
final class OfflineExporter {

  private final StoppedFiles files;
  private final Superblock superblock;
  private final List<SnapshotScan> snapshots = new ArrayList<>();
  private final ExportOutput output;
  private final ValueRef item = new ValueRef();
  private long keys;

  OfflineExporter(StoppedFiles files, int partition, ExportOutput output) {
    this.files = files;
    this.output = output;
    Superblock newest = files.superblock().newest();
    if (newest == null) {
      throw new UserMistake(
          "the superblock has no intact copy that this program can read.",
          "To see what is wrong: ./apex verify DIR.");
    }
    superblock = newest;
    for (int place = 0; place < 2; place++) {
      snapshots.add(new SnapshotScan(files, newest, SnapshotFiles.file(partition, place)));
    }
    snapshots.removeIf(scan -> scan.header() == null);
    snapshots.sort(Comparator.comparingLong(SnapshotScan::sequence).reversed());
    if (snapshots.isEmpty()) {
      throw new UserMistake(
          "partition " + partition + " has no snapshot with an intact header in this directory.",
          "Try the directory of another replica, or restore a backup.");
    }
  }

  /**
   * Returns the number of keys. A temporary file in {@code scratch} takes 24 bytes for each item.
   */
  long run(Path scratch) throws IOException {
    long[] items = {0};
    read((_, _, _) -> items[0]++);
    output.write(ExportFormat.begin());
    try (MappedKeySet seen = new MappedKeySet(scratch, items[0])) {
      read(
          (buffer, offset, _) -> {
            item.set(buffer, offset);
            if (!seen.has(item)) {
              seen.add(item);
              write();
            }
          });
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
    output.write(ExportFormat.end(keys));
    output.commit();
    return keys;
  }

  private void read(ItemSink items) {
    for (SnapshotScan snapshot : snapshots) {
      boolean isWhole = snapshot.read(items) == null;
      for (SortedRun run : snapshot.runs().runs()) {
        run.tables().forEach(table -> new SsTableScan(files, superblock, table).read(items));
      }
      if (isWhole) {
        return;
      }
    }
  }

  private void write() {
    if (item.isTombstone()
        || item.isHidden()
        || item.isRenewable()
        || RevisionKeys.isReserved(item.buffer(), item.keyOffset(), item.keyLength())) {
      return;
    }
    byte[] key = new byte[item.keyLength()];
    byte[] value = new byte[item.length()];
    item.buffer().get(item.keyOffset(), key).get(item.offset(), value);
    long millis = item.expiresAtMillis();
    Instant expiry = millis == Items.NEVER ? null : Instant.ofEpochMilli(millis);
    try {
      output.write(
          ExportFormat.key(new PortableEntry(KeyspaceSettings.DEFAULT_NAME, key, value, expiry)));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    keys++;
  }
}
