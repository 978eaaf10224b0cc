package io.apexkv.server.migration;

import static io.apexkv.server.migration.OldDirectory.cas;
import static io.apexkv.server.migration.OldDirectory.close;
import static io.apexkv.server.migration.OldDirectory.delete;
import static io.apexkv.server.migration.OldDirectory.open;
import static io.apexkv.server.migration.OldDirectory.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.disk.DirectoryLock;
import io.apexkv.server.migration.OldDirectory.Payload;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which entries count, what they do, and when the directories are refused. */
class MigrationTest {

  private static final int SECTORS_IN_BLOCK = 8;

  @TempDir private Path folder;
  private Path file;
  private OldDirectory one;
  private OldDirectory two;
  private OldDirectory three;

  @BeforeEach
  void makeNodes() {
    file = folder.resolve("backup");
    one = node("one", 1);
    two = node("two", 2);
    three = node("three", 3);
  }

  @Test
  void eachGroupTakesTheLogWithTheHighestTermAndThenTheLongest() throws Exception {
    one.entries(1, 1, 1, put("a", "1"), put("a", "stale"), put("stale", "stale"));
    two.entries(1, 1, 1, put("a", "1")).entries(1, 2, 2, put("b", "1"));
    one.entries(2, 1, 1, put("c", "1"), put("d", "1"));
    two.entries(2, 1, 1, put("c", "1"));
    Map<String, String> expected = Map.of("a", "1", "b", "1", "c", "1", "d", "1");
    assertEquals(expected, keys(one.write(), two.write()));
    assertEquals(expected, keys(two.write(), one.write()));
  }

  @Test
  void truncatedEntriesDoNotCountAndThoseThatCameBackCountOnce() throws Exception {
    one.entries(1, 1, 1, put("a", "1"), cas("a", "2", "twice"), put("a", "2"), put("gone", "1"));
    one.truncate(1, 2).entries(1, 2, 2, put("b", "gone"));
    one.truncate(1, 2).entries(1, 2, 1, cas("a", "2", "twice"), put("a", "2"));
    one.entries(1, 4, 3, put("c", "1"));
    assertEquals(Map.of("a", "2", "c", "1"), keys(one.write(), two.write()));
  }

  @Test
  void aCasComparesWithTheValueOrWithItsAbsence() throws Exception {
    assertEquals(
        Map.of("a", "3", "empty", "set"),
        keysAfter(
            cas("a", null, "1"),
            cas("a", null, "no"),
            cas("a", "1", "2"),
            cas("a", "1", "no"),
            delete("a"),
            cas("a", null, "3"),
            cas("absent", "", "no"),
            put("empty", ""),
            cas("empty", "", "set")));
  }

  @Test
  void aSessionAppliesEachNumberOfItsWindowOnce() throws Exception {
    assertEquals(
        Map.of("a", "later", "first", "1", "in window", "1"),
        keysAfter(
            open(4, 10, 1000),
            put("a", "earlier").under(1, 2, 1),
            put("first", "1").under(1, 1, 1),
            put("a", "later"),
            put("a", "earlier").under(1, 2, 1),
            put("beyond", "no").under(1, 5, 1),
            put("in window", "1").under(1, 7, 4),
            put("a", "earlier").under(1, 2, 1),
            put("forgotten", "no").under(1, 3, 1)));
  }

  @Test
  void aSessionThatWasClosedEvictedOrHasExpiredAppliesNothing() throws Exception {
    assertEquals(
        Map.of("renews", "1", "just in time", "1"),
        keysAfter(
            open(4, 2, 100),
            open(4, 2, 100),
            put("renews", "1").under(1, 1, 1),
            open(4, 2, 100),
            put("evicted", "no").under(2, 1, 1),
            close(4),
            put("closed", "no").under(4, 1, 1),
            put("just in time", "1").under(1, 2, 1).at(101),
            put("expired", "no").under(1, 3, 1).at(202)));
  }

  @Test
  void versionsAreOldIndexesAndEveryGroupGoesOnBehindThem() throws Exception {
    one.entries(1, 1, 7, put("a", "1"), put("a", "2"), put("a", "3"));
    migrate(1 << 20, one.write(), two.write());
    try (BackupFile backup = BackupFile.open(file)) {
      List<Long> history = new ArrayList<>();
      backup.items(
          (buffer, at, length) ->
              history.addAll(List.of(Items.created(buffer, at), Items.changed(buffer, at))));
      assertEquals(List.of(1L, 3L), history);
      assertEquals(List.of(3L, 3L), backup.snapshots().stream().map(it -> it.index()).toList());
    }
  }

  @Test
  void littleMemoryGivesTheSameFileInMoreRounds() throws Exception {
    Random random = new Random(1);
    Map<String, String> expected = new TreeMap<>();
    for (int index = 1; index <= 200; index++) {
      String key = "k" + random.nextInt(60);
      String before = expected.get(key);
      String value = "v".repeat(random.nextInt(5000));
      boolean deletes = random.nextInt(5) == 0;
      expected.compute(key, (same, old) -> deletes ? null : value);
      one.entries(1, index, 1, deletes ? delete(key) : cas(key, before, value));
    }
    assertEquals(expected, keys(one.write(), two.write()));
    byte[] atOnce = Files.readAllBytes(file);
    Files.delete(file);
    Set<String> steps = new TreeSet<>();
    new Migration(20_000, (step, done, all) -> steps.add(step))
        .write(List.of(one.write(), two.write()), 0, file);
    assertTrue(steps.contains("Reading node 1, round 5"), steps::toString);
    assertArrayEquals(atOnce, Files.readAllBytes(file));
  }

  @Test
  void aTornBatchIsCutWhicheverSectorItLacks() throws Exception {
    for (int sector = 0; sector < 2 * SECTORS_IN_BLOCK; sector++) {
      OldDirectory torn = node("torn", 1).entries(1, 1, 1, put("a", "1"));
      torn.entries(1, 2, 1, put("a", "torn".repeat(1500))).lose(SECTORS_IN_BLOCK + sector, 1);
      assertEquals(Map.of("a", "1"), keys(torn.write(), two.write()));
    }
  }

  @Test
  void aFlippedBitIsDamageInEverySector() throws Exception {
    one.entries(1, 1, 1, put("a", "1")).entries(1, 2, 1, put("b", "1"));
    for (int sector = 0; sector < 3 * SECTORS_IN_BLOCK; sector++) {
      Path path = one.write();
      flip(one.segmentFile(1), sector * 512 + 100);
      refused(
          "wal-0000000000000001 has a wrong checksum at offset " + sector * 512, path, two.write());
    }
  }

  @Test
  void aLostBatchIsDamageIfAnythingProvesIt() throws Exception {
    one.entries(1, 1, 1, put("a", "1")).entries(1, 2, 1, put("b", "1"));
    one.entries(1, 3, 1, put("c", "1")).lose(SECTORS_IN_BLOCK, 1);
    refused("a batch that follows a lost one at offset 8192", one.write(), two.write());
    one.lose(SECTORS_IN_BLOCK, 2 * SECTORS_IN_BLOCK).durableSequence = one.lastSequence();
    refused("the log has lost its end", one.write(), two.write());
  }

  @Test
  void missingAndShortFilesAreDamage() throws Exception {
    for (int index = 1; index <= 20; index++) {
      one.entries(1, index, 1, put("k" + index, "1"));
    }
    Path path = one.write();
    cut(one.segmentFile(2), 8192);
    refused("wal-0000000000000002 has 8192 bytes, but", path, two.write());
    Files.delete(one.segmentFile(2));
    refused("wal-0000000000000002 is missing", path, two.write());
    one.unrecorded = 1;
    refused("a batch that the superblock does not know", one.write(), two.write());
    path = three.entries(1, 1, 1, put("a", "1")).entries(1, 2, 1, put("b", "1")).write();
    cut(three.segmentFile(1), 4096);
    refused("is cut off after 4096 bytes", path, two.write());
    cut(three.superblockFile(), 70_000);
    refused("the superblock has 70000 bytes", path, two.write());
  }

  @Test
  void damageInASuperblockMayHideANewerCopy() throws Exception {
    Path path = one.write();
    flip(one.superblockFile(), 30);
    refused("superblock-0000000000000000 has a wrong checksum at offset 0", path, two.write());
    flip(one.superblockFile(), Superblock.SLOT_BYTES + 30);
    refused("the superblock has no intact copy", path, two.write());
  }

  @Test
  void entriesThatDoNotFollowTheLogAreDamage() throws Exception {
    one.entries(1, 1, 1, put("a", "1")).entries(1, 3, 1, put("b", "1"));
    refused("does not fit the log of group 1 at offset 4096", one.write(), two.write());
    three.entries(3, 1, 1, put("a", "1"));
    refused("a record with a wrong length or group", three.write(), two.write());
  }

  @Test
  void aDamagedDirectoryIsLeftOutIfTheOthersAreAMajority() throws Exception {
    Path damaged = one.entries(1, 1, 1, put("a", "1")).write();
    flip(one.segmentFile(1), 100);
    two.entries(1, 1, 1, put("a", "1"));
    Migration.Report report = migrate(1 << 20, damaged, two.write(), three.write());
    assertEquals(List.of(2L, 3L), report.nodes());
    assertEquals(Set.of(damaged), report.damaged().keySet());
  }

  @Test
  void theSuperblocksSayHowManyAreAMajority() throws Exception {
    refused("the directories of 2 are needed. Only that of node 1", one.write());
    one.voters = 4;
    two.voters = 4;
    refused("the directories of 3 are needed. Only those of nodes 1, 2", one.write(), two.write());
    one.voters = 1;
    assertEquals(Map.of("a", "1"), keys(one.entries(1, 1, 1, put("a", "1")).write()));
  }

  @Test
  void aDirectoryThatWasOnlyFormattedCountsOnlyInAClusterThatWasNeverUsed() throws Exception {
    two.voters = 0;
    three.voters = 0;
    assertEquals(Map.of(), keys(one.write(), two.write(), three.write()));
    refused("No node has ever run in", two.write(), three.write());
    one.entries(1, 1, 1, put("a", "1"));
    refused("No node has ever run in", one.write(), two.write(), three.write());
  }

  @Test
  void directoriesOfDifferentClustersAreRefusedAlsoWithTheSameId() throws Exception {
    one.entries(1, 1, 1, put("a", "1").at(1000));
    two.entries(1, 1, 1, put("b", "1").at(2000));
    refused("their logs of group 1 contradict each other", one.write(), two.write());
    three.voters = 5;
    refused("their nodes are [1, 2, 3] and [1, 2, 3, 4, 5]", one.write(), three.write());
    three.cluster = new ClusterId(0, 7);
    refused("are of different clusters: their ids are", one.write(), three.write());
  }

  @Test
  void aNodeCountsOnce() throws Exception {
    refused("are both of node 1", one.write(), node("copy", 1).write());
    refused("are the same directory", one.write(), folder.resolve("one/../one"));
  }

  @Test
  void aDirectoryThatIsInUseNewerOrNoneIsRefused() throws Exception {
    try (DirectoryLock node = DirectoryLock.take(three.write())) {
      refused("is in use by", one.write(), two.write(), folder.resolve("three"));
    }
    DataDirectory.format(folder.resolve("new"), one.cluster, 3, OldDirectory.GROUPS);
    refused("needs no migration", one.write(), two.write(), folder.resolve("new"));
    refused("is not a data directory", one.write(), two.write(), folder.resolve("typo"));
  }

  private OldDirectory node(String name, int id) {
    return new OldDirectory(folder.resolve(name), id);
  }

  private Migration.Report migrate(long memoryBytes, Path... directories)
      throws IOException, StartRefused {
    Files.deleteIfExists(file);
    return new Migration(memoryBytes, (step, done, all) -> {}).write(List.of(directories), 0, file);
  }

  private Map<String, String> keysAfter(Payload... entries) throws Exception {
    return keys(one.entries(1, 1, 1, entries).write(), two.write());
  }

  private Map<String, String> keys(Path... directories) throws Exception {
    assertEquals(Map.of(), migrate(1 << 20, directories).damaged());
    Map<String, String> keys = new TreeMap<>();
    try (BackupFile backup = BackupFile.open(file)) {
      backup.verify();
      backup.items(
          (buffer, at, length) -> {
            int value = Items.valueOffset(buffer, at);
            ByteBuffer key = buffer.slice(at + Items.HEADER_BYTES, Items.keyLength(buffer, at));
            keys.put(
                UTF_8.decode(key).toString(),
                UTF_8.decode(buffer.slice(value, at + length - value)).toString());
          });
    }
    return keys;
  }

  private void refused(String words, Path... directories) throws IOException {
    StartRefused refused = assertThrows(StartRefused.class, () -> migrate(1 << 20, directories));
    assertTrue(refused.problem().contains(words), refused::problem);
    try (Stream<Path> left = Files.list(folder)) {
      assertEquals(List.of(), left.filter(Files::isRegularFile).toList());
    }
  }

  private static void flip(Path path, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(path);
    bytes[offset] ^= 1;
    Files.write(path, bytes);
  }

  private static void cut(Path path, int bytes) throws IOException {
    Files.write(path, Arrays.copyOf(Files.readAllBytes(path), bytes));
  }
}
