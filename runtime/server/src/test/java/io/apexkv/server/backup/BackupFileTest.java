package io.apexkv.server.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.StartRefused;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** No damage of a backup goes unnoticed, and no node starts with a part of one. */
class BackupFileTest {

  private static final ClusterId OLD = new ClusterId(0, 1);
  private static final ClusterId NEW = new ClusterId(0, 2);

  private static final SavedKeyspace CARTS =
      new SavedKeyspace(
          new KeyspaceSettings("carts", 3, 1, 3, true, 500),
          1,
          SavedKeyspace.MissingWrites.SLOPPY_WRITES);
  private static final SavedKeyspace EMPTY =
      new SavedKeyspace(
          new KeyspaceSettings("e".repeat(32), 1, 1, 1, false, 100),
          0,
          SavedKeyspace.MissingWrites.NOTHING);

  @TempDir private Path directory;

  private Path file() {
    return directory.resolve("backup");
  }

  private Path data() {
    return directory.resolve("data");
  }

  /** Two groups, each after an attempt that brought other bytes; and two keyspaces. */
  @BeforeEach
  void write() throws IOException {
    try (BackupWriter writer = new BackupWriter(file())) {
      writer.begin(new BackupHeader(OLD, Instant.EPOCH, 2, 2));
      for (int group = 1; group <= 2; group++) {
        ByteBuffer payload = ByteBuffer.allocate(30).putInt(0, group);
        int crc = new Crc().of(payload, 0, 30);
        SnapshotHeader header =
            new SnapshotHeader(group, 9, 4, 0, 0, 1, 30, 0, 0, crc, false, Configuration.FIRST, 0);
        writer.beginGroup();
        writer.add(ByteBuffer.allocate(500));
        assertFalse(writer.endGroup(header));
        writer.beginGroup();
        writer.add(payload);
        assertTrue(writer.endGroup(header));
      }
      KeyspaceWriter keyspaces = new KeyspaceWriter(writer);
      keyspaces.add(new byte[] {'k'}, new byte[] {'v'}, 7 << 16, 1 << 16);
      keyspaces.endKeyspace(CARTS.settings(), CARTS.missing());
      keyspaces.endKeyspace(EMPTY.settings(), EMPTY.missing());
      keyspaces.end(Instant.EPOCH);
      assertFalse(Files.exists(file()));
      writer.commit();
    }
  }

  private void restore(ClusterId cluster, LongConsumer progress) throws IOException, StartRefused {
    try (BackupFile backup = BackupFile.open(file())) {
      new Restore(backup, progress).into(data(), cluster, 1);
    }
  }

  private String refusal(ClusterId cluster) {
    return assertThrows(StartRefused.class, () -> restore(cluster, bytes -> {})).problem();
  }

  /** Group 1 is as a release writes it. The log time of group 3 is ahead of the command's clock. */
  @Test
  void aRestoredGroupHasBeenDownSinceItWasSaved() throws IOException, StartRefused {
    Files.delete(file());
    try (BackupWriter writer = new BackupWriter(file())) {
      writer.begin(new BackupHeader(OLD, Instant.ofEpochMilli(9_000), 3));
      for (int group = 1; group <= 3; group++) {
        long logTime = group == 3 ? 20_000 : 5_000;
        int crc = new Crc().begin().value();
        writer.beginGroup();
        writer.endGroup(
            new SnapshotHeader(
                group, 9, 4, logTime, 0, 0, 0, 0, 0, crc, false, Configuration.FIRST, 0),
            Duration.ofMillis(group == 1 ? 0 : 700));
      }
      writer.commit();
    }
    restore(NEW, bytes -> {});
    try (DataDirectory restored = DataDirectory.open(data(), 1, NEW)) {
      assertEquals(
          List.of(-4_000L, -4_700L, 0L),
          restored.superblock().hardStates().stream().map(row -> row.clockMillis()).toList());
    }
  }

  @Test
  void everyChangedByteIsRefusedAndLeavesNoFile() throws IOException {
    byte[] whole = Files.readAllBytes(file());
    Files.createDirectory(data());
    for (int at = 0; at < whole.length; at++) {
      byte[] changed = whole.clone();
      changed[at] ^= 1;
      Files.write(file(), changed);
      String problem = refusal(NEW);
      assertTrue(
          problem.contains(at < 4 ? "not a backup" : at < 7 ? "reads versions 1 to 4" : "checksum"),
          problem);
      assertEquals(Map.of(), FileNames.sizes(data()));
    }
  }

  @Test
  void keyspacesAreReadAsTheyWereWritten() throws Exception {
    try (BackupFile backup = BackupFile.open(file())) {
      assertEquals(2, backup.header().version());
      assertEquals(List.of(CARTS, EMPTY), backup.keyspaces());
      List<String> items = new ArrayList<>();
      backup.keyspaceItems(
          item -> items.add(item.keyspace() + " " + (char) item.key()[0] + item.writtenMillis()));
      assertEquals(List.of("1 k7"), items);
    }
  }

  @Test
  void withoutKeyspacesTheHeaderIsThatOfVersion1() {
    ByteBuffer header = new BackupHeader(OLD, Instant.EPOCH, 2).encode();
    assertEquals(List.of(1, 36), List.of(header.getInt(4), header.limit()));
  }

  @Test
  void aStreamIsReadLikeAFileAndRefusedAtEveryOtherLength() throws Exception {
    byte[] whole = Files.readAllBytes(file());
    try (BackupFile backup = BackupFile.open("the pipe", new ByteArrayInputStream(whole))) {
      backup.verify();
      ByteArrayOutputStream copy = new ByteArrayOutputStream();
      backup.copyTo(copy::writeBytes);
      assertArrayEquals(whole, copy.toByteArray());
    }
    for (int length = 0; length <= whole.length + 1; length++) {
      InputStream other = new ByteArrayInputStream(Arrays.copyOf(whole, length));
      if (length != whole.length) {
        assertThrows(StartRefused.class, () -> BackupFile.open("the pipe", other).close());
      }
    }
  }

  @Test
  void everyOtherLengthIsRefused() throws IOException {
    byte[] whole = Files.readAllBytes(file());
    for (int length = 0; length < whole.length; length++) {
      Files.write(file(), Arrays.copyOf(whole, length));
      String problem = refusal(NEW);
      assertTrue(problem.contains(length < 4 ? "not a backup" : "is cut off"), problem);
    }
    Files.write(file(), Arrays.copyOf(whole, whole.length + 1));
    assertTrue(refusal(NEW).contains("expected " + whole.length));
  }

  @Test
  void theOldIdAndAUsedDirectoryAreRefused() throws Exception {
    assertTrue(refusal(OLD).contains("expected a new id"));
    restore(NEW, bytes -> {});
    assertTrue(refusal(NEW).contains("already formatted"));
    assertEquals(5, FileNames.sizes(data()).size());
  }

  @Test
  void anInterruptedRestoreCanNeitherBeStartedNorFormatted() {
    LongConsumer killed =
        bytes -> {
          throw new IllegalStateException("killed");
        };
    assertThrows(IllegalStateException.class, () -> restore(NEW, killed));
    StartRefused refused =
        assertThrows(StartRefused.class, () -> DataDirectory.open(data(), 1, NEW));
    assertTrue(refused.remedy().contains("restore again into a new directory"), refused::remedy);
    assertThrows(StartRefused.class, () -> DataDirectory.format(data(), NEW, 1, 2));
  }

  @Test
  void aPolicyWithAnUnknownFlagIsRefused() {
    for (int flags = 0; flags < 8; flags++) {
      Policy policy = new Policy(3, 1000).withFlags(flags);
      ByteBuffer bytes = new BackupHeader(OLD, Instant.EPOCH, 1, 0, 0, policy).encode();
      assertEquals(flags < 2, BackupHeader.decode(bytes) != null, "flags " + flags);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aStreamThatFindsNoRoomNamesTheTemporaryDirectory() throws IOException {
    try (FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE);
        InputStream in = Files.newInputStream(file())) {
      StartRefused refused =
          assertThrows(StartRefused.class, () -> BackupFile.open("a pipe", full, in));
      assertTrue(refused.remedy().contains("TMPDIR"), refused::toString);
      assertFalse(full.isOpen(), "closing deletes the copy");
    }
  }
}
