package io.apexkv.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.backup.client.GroupSpool;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.BackupHeader;
import io.apexkv.server.backup.BackupWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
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
    try (BackupWriter writer = new BackupWriter(file);
        GroupSpool spool = new GroupSpool(new FileBackupStorage(writer, Instant.now()))) {
      spool.beginSnapshot().accept(item('x', 100_000).buffer()); // a failed attempt
      Consumer<ByteBuffer> snapshot = spool.beginSnapshot();
      for (char key = 'a'; key <= 'd'; key++) {
        snapshot.accept(item(key, 1).buffer());
      }
      snapshot.accept(item(HiddenKeys.txnRecord(2, 7), 9).buffer());
      spool.endSnapshot(SnapshotHeader.empty(1, 10, 1));
      spool.changed(10, item('a', 2));
      spool.changed(11, item('b', 0));
      spool.changed(11, item('b', 100_000));
      spool.changed(12, item(HiddenKeys.txnRecord(3, 8), 9));
      spool.changed(12, item('c', 0));
      spool.changed(12, item('e', 3));
      spool.changed(13, item('d', 0));
      spool.changed(13, item('e', 4));
      writer.begin(new BackupHeader(new ClusterId(0, 1), Instant.EPOCH, 1));
      spool.rollForward(new LeaderPosition(1, 1, 12, 12, 0, 12, 0, 0), System.nanoTime(), 4096);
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
