package io.apexkv.server.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.DirectoryLock;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The directory of a real node that was stopped, whole and with all kinds of damage. */
@Tag("full")
class DirectoryCheckTest {

  @TempDir static Path shared;
  private static Path original;

  @TempDir Path temporary;
  private Path directory;

  @BeforeAll
  static void runANode() throws Exception {
    original = shared.resolve("original");
    UsedDirectory.make(original);
  }

  @BeforeEach
  void copy() throws IOException {
    directory = temporary.resolve("data");
    UsedDirectory.copy(original, directory);
  }

  private DirectoryCheck check() throws Exception {
    try (StoppedFiles files = StoppedFiles.open(directory)) {
      return DirectoryCheck.of(files);
    }
  }

  private void flip(FileId file, long offset) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            directory.resolve(FileNames.of(file)),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, offset);
      one.put(0, (byte) (one.get(0) ^ 1)).rewind();
      channel.write(one, offset);
    }
  }

  /** The only range, with the offset in it. */
  private static DamagedRange only(DirectoryCheck check, FileId file, long offset) {
    assertEquals(1, check.damages().size(), () -> check.damages().toString());
    DamagedRange range = check.damages().getFirst();
    assertEquals(file, range.file());
    assertTrue(range.offset() <= offset && offset < range.end(), range::toString);
    return range;
  }

  @Test
  void anIntactDirectoryIsReadAndNotChanged() throws Exception {
    Map<String, Object> before = state(original);
    try (StoppedFiles files = StoppedFiles.open(original)) {
      DirectoryCheck check = DirectoryCheck.of(files);
      assertEquals("[]", check.damages().toString());
      assertNull(check.refusal());
      assertTrue(check.entries() > 100 && check.batches() > 100);
      assertEquals(40, check.keys(1));
      assertThrows(DirectoryLock.HeldException.class, () -> DirectoryLock.take(original).close());
    }
    assertEquals(before, state(original));
  }

  /** Each file with its size and the time of its last change. */
  private static Map<String, Object> state(Path directory) throws IOException {
    Map<String, Object> state = new TreeMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        state.put(file.toString(), Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return state;
  }

  @Test
  void damageOfTheLogIsNamedWithWhatWasThere() throws Exception {
    FileId end = UsedDirectory.endOfLog(directory);
    flip(end, 700);
    DirectoryCheck check = check();
    String what = only(check, end, 700).what();
    assertTrue(what.startsWith(DamagedRange.DAMAGED + ". Batch 1."), what);
    assertTrue(what.contains(" of group 1"), what);
    assertNull(check.refusal());
  }

  /** The other snapshot is written over next. */
  @Test
  void damageThatDoesNotMatterIsNamedToo() throws Exception {
    FileId newest = UsedDirectory.newestSnapshot(directory);
    FileId spare = new FileId(FileId.Kind.SNAPSHOT, newest.id() ^ 1);
    flip(spare, 200_000);
    DirectoryCheck check = check();
    only(check, spare, 200_000);
    assertNull(check.refusal());
  }

  @Test
  void aLostSnapshotStopsOnlyItsGroup() throws Exception {
    directory = temporary.resolve("truncated");
    UsedDirectory.makeWithTruncatedLog(directory);
    FileId newest = UsedDirectory.newestSnapshot(directory);
    FileId older = new FileId(FileId.Kind.SNAPSHOT, newest.id() ^ 1);
    flip(older, 200_000);
    flip(older, 200_000 + UsedDirectory.PARITY_STRIDE_BYTES);
    flip(newest, 200_000);
    assertEquals(List.of(), check().lostGroups().groups(), "parity repairs one block");
    for (long offset : new long[] {200_000 + UsedDirectory.PARITY_STRIDE_BYTES, 20}) {
      flip(newest, offset);
      DirectoryCheck check = check();
      assertNull(check.refusal());
      assertEquals(List.of(1L), check.lostGroups().groups());
      assertTrue(check.lostGroups().sentences().endsWith("restore a backup into a new one."));
    }
  }

  @Test
  void damageOfTheSuperblockIsNamed() throws Exception {
    flip(Superblock.FILE, 40);
    DirectoryCheck check = check();
    only(check, Superblock.FILE, 40);
    assertNull(check.refusal(), "the second file has a copy");
    flip(Superblock.FILE, Superblock.SLOT_BYTES + 40);
    DirectoryCheck both = check();
    assertEquals(2, both.damages().size());
    assertNotNull(both.superblock());
    assertNull(both.refusal());
  }

  @Test
  void bothFilesAreNamedIfTheSuperblockHasNoIntactCopy() throws Exception {
    for (FileId file : Superblock.FILES) {
      flip(file, 40);
      flip(file, Superblock.SLOT_BYTES + 40);
    }
    assertNull(check().superblock());
    assertNotNull(check().refusal());
    assertEquals(
        List.of(Superblock.FILE, Superblock.FILE, Superblock.SECOND_FILE, Superblock.SECOND_FILE),
        check().damages().stream().map(DamagedRange::file).toList());
  }

  @Test
  void aLostFileIsNamed() throws Exception {
    FileId end = UsedDirectory.endOfLog(directory);
    Files.delete(directory.resolve(FileNames.of(end)));
    DirectoryCheck check = check();
    assertEquals("The file is missing", check.damages().getFirst().what());
    assertTrue(
        String.valueOf(check.loss()).contains("log file " + end.id() + " is missing"), check::loss);
  }

  @Test
  void whatTheDeviceCanNotReadIsDamaged() throws Exception {
    FileId end = UsedDirectory.endOfLog(directory); // any other file may be a spare one
    StoppedFiles.Opener broken =
        path -> {
          if (path.endsWith(FileNames.of(end))) {
            throw new IOException("Input/output error");
          }
          return FileChannel.open(path);
        };
    try (StoppedFiles files = StoppedFiles.open(directory, broken)) {
      DirectoryCheck check = DirectoryCheck.of(files);
      DamagedRange range = only(check, end, 0);
      assertEquals(files.bytes(end), range.bytes());
      assertTrue(String.valueOf(check.loss()).contains("can't be read"), check::loss);
    }
  }

  @Test
  void aDirectoryInUseIsRefused() throws Exception {
    try (DirectoryLock node = DirectoryLock.take(directory)) {
      assertNotNull(node);
      StartRefused refused = assertThrows(StartRefused.class, () -> check());
      String holder = "is in use by process " + ProcessHandle.current().pid() + ".";
      assertTrue(refused.problem().endsWith(holder), refused.problem());
    }
  }

  @Test
  void whatIsNoDataDirectoryIsRefused() {
    StartRefused refused =
        assertThrows(StartRefused.class, () -> StoppedFiles.open(temporary).close());
    assertTrue(refused.problem().contains("is not a data directory"), refused.problem());
  }
}
