package io.apexkv.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.BackupHeader;
import io.apexkv.server.backup.BackupWriter;
import io.apexkv.server.backup.ItemSnapshotWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GroupSpoolTest {

  /** An item of a one-byte key; a tombstone for length 0. */
  private static ValueRef item(char key, int valueBytes) {
    return item(ByteBuffer.wrap(new byte[] {(byte) key}), valueBytes);
  }

  private static ValueRef item(ByteBuffer name, int valueBytes) {
    ByteBuffer bytes = ByteBuffer.allocate(Items.bytes(name.capacity(), valueBytes));
    Items.begin(bytes, 0, name, 0, name.capacity(), valueBytes);
    if (valueBytes == 0) {
      Items.putTombstone(bytes, 0, name, 0, name.capacity());
    }
    ValueRef item = new ValueRef();
    item.set(bytes, 0);
    return item;
  }

  @Test
  void eachKeyHasItsLastChangeUpToTheCutAndNoTransactionRecordIsLeft(@TempDir Path directory)
      throws Exception {
    Path file = directory.resolve("backup");
    try (GroupSpool spool = new GroupSpool(directory);
        BackupWriter writer = new BackupWriter(file)) {
      spool.add(item('x', 100_000).buffer()); // a failed attempt
      spool.begin();
      for (char key = 'a'; key <= 'd'; key++) {
        spool.add(item(key, 1).buffer());
      }
      spool.add(item(HiddenKeys.txnRecord(2, 7), 9).buffer());
      spool.end(SnapshotHeader.empty(1, 10, 1), Instant.EPOCH);
      spool.changed(10, item('a', 2));
      spool.changed(11, item('b', 0));
      spool.changed(11, item('b', 100_000));
      spool.changed(12, item(HiddenKeys.txnRecord(3, 8), 9));
      spool.changed(12, item('c', 0));
      spool.changed(12, item('e', 3));
      spool.changed(13, item('d', 0));
      spool.changed(13, item('e', 4));
      writer.begin(new BackupHeader(new ClusterId(0, 1), Instant.EPOCH, 1));
      ItemSnapshotWriter out = new ItemSnapshotWriter(writer);
      out.beginGroup();
      spool.rollForward(12, out);
      out.endGroup(1, 12, 1, 0);
      writer.commit();
    }
    List<String> found = new ArrayList<>();
    try (BackupFile backup = BackupFile.open(file)) {
      backup.verify();
      backup.items(
          (item, at, _) ->
              found.add(
                  (char) item.get(at + Items.HEADER_BYTES) + "=" + Items.valueLength(item, at)));
    }
    assertEquals(List.of("a=1", "b=100000", "d=1", "e=3"), found.stream().sorted().toList());
  }
}
