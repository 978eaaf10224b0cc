package io.apexkv.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.offline.SnapshotScan;
import io.apexkv.server.offline.StoppedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup of two groups is restored into six. */
class PartitionSplitTest {

  private static final int GROUPS = 6;
  private static final ClusterId NEW = new ClusterId(0, 2);
  private static final long BEGAN_MILLIS = 9_000;

  /** The log time of group 1. Group 2 has twice this time. */
  private static final long LOG_MILLIS = 1_000;

  @TempDir private Path directory;

  private final List<ByteBuffer> first = new ArrayList<>();
  private final List<ByteBuffer> second = new ArrayList<>();
  private int sessionBytes = 48;

  @Test
  void eachChildHasItsItemsUnchangedAndItsParentsVersionAndClock() throws Exception {
    sessionBytes = BackupFile.PIECE_BYTES + 7;
    List<List<ByteBuffer>> expected = new ArrayList<>();
    for (int group = 1; group < GROUPS; group++) {
      List<ByteBuffer> items = new ArrayList<>();
      items.add(item(keyIn(group, "large"), 1 << 20));
      items.add(item(keyIn(group, "empty"), 0));
      items.add(leased(keyIn(group, "name"), group, 50_000));
      items.add(leased(keyIn(group, "member"), group, 50_000));
      if (group == 1) {
        items.add(item(keyIn(3, text(RevisionKeys.prefix().array())), 5));
        items.add(item(keyIn(4, text(RevisionKeys.prefix().array())), 5));
      }
      expected.add(items);
      List<ByteBuffer> parent = group % 2 == 1 ? first : second;
      parent.addAll(items);
      parent.add(item(keyIn(group, text(HiddenKeys.prefix().array())), 5));
    }
    expected.add(List.of());
    try (BackupFile backup = save()) {
      PartitionSplit split = plan(backup, GROUPS);
      assertEquals(20, keys(backup));
      assertEquals(2, backup.historyItems());
      new Restore(backup, List.of(), split, _ -> {}).into(data(), NEW, 1);
    }
    Superblock superblock;
    try (DataDirectory restored = DataDirectory.open(data(), 1, NEW)) {
      superblock = restored.superblock();
    }
    assertEquals(GROUPS, superblock.groups());
    for (int group = 1; group <= GROUPS; group++) {
      requireChild(superblock, group, expected.get(group - 1));
    }
  }

  private void requireChild(Superblock superblock, int group, List<ByteBuffer> expected)
      throws Exception {
    try (StoppedFiles files = StoppedFiles.open(data())) {
      SnapshotScan scan = new SnapshotScan(files, superblock, SnapshotFiles.file(group, 0));
      List<ByteBuffer> found = new ArrayList<>();
      assertNull(scan.read((buffer, at, bytes) -> found.add(KeySpan.copyOf(buffer, at, bytes))));
      assertEquals(expected, found);
      long parent = 2L - group % 2;
      SnapshotHeader header = Objects.requireNonNull(scan.header());
      assertTrue(header.isRestored());
      assertEquals(0, header.sessionBytes());
      assertEquals(100 * parent, header.versionOffset());
      assertEquals(LOG_MILLIS * parent, header.logTimeMillis());
      assertEquals(
          new Superblock.HardState(group, parent, 0)
              .withClock(LOG_MILLIS * parent - BEGAN_MILLIS - parent),
          superblock.hardStates().get(group - 1));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void aDividedLeaseGetsProxies(int maxKeysInMemory) throws Exception {
    long lease = (1L << 53) - 9;
    second.add(leased(keyIn(2, "a"), lease, 50_000));
    second.add(leased(keyIn(2, "b"), lease, 50_000));
    second.add(leased(keyIn(6, "c"), lease, 50_000));
    second.add(leased(keyIn(6, "name"), lease, 50_000));
    Items.setHistory(second.getLast(), 0, lease, lease);
    assertEquals(
        List.of(
            "6 link, lease",
            "2 link to 6, proxy of 2",
            "2 a, proxy of 2",
            "2 b, proxy of 2",
            "6 c, lease",
            "6 n, lease"),
        routeSecond(lease, maxKeysInMemory));
    try (BackupFile backup = save()) {
      new Restore(backup, List.of(), plan(backup, GROUPS), _ -> {}).into(data(), NEW, 1);
    }
    try (DataDirectory restored = DataDirectory.open(data(), 1, NEW)) {
      assertEquals(5, restored.superblock().level());
    }
  }

  @Test
  void linksFollowTheirNamesAndKeys() throws Exception {
    LeaseLink own = new LeaseLink(LeaseLink.proxyOf(1, 7), hash(keyIn(4, "name")), 60_000);
    second.add(leased(keyIn(6, "a"), 7, 50_000));
    second.add(own.item(7, LeaseEnd.of(50_000, 60_000), 9));
    LeaseLink remote = new LeaseLink(LeaseLink.proxyOf(5, 7), hash(keyIn(3, "name")), 60_000);
    second.add(remote.item(remote.proxy(), remote.proxyEnd(), 9));
    for (long group : new long[] {2, 6}) {
      second.add(leased(keyIn(group, "b"), 7, 50_000));
      remote.adopt(second.getLast());
    }
    assertEquals(
        List.of(
            "4 link, lease",
            "6 link to 4, proxy of 1",
            "6 a, proxy of 1",
            "2 link to 3, proxy of 5",
            "2 b, proxy of 5",
            "6 link to 3, proxy of 5",
            "6 b, proxy of 5"),
        routeSecond(7, 100));
  }

  /** Describes the items that the children of group 2 get, which all belong to one lease id. */
  private List<String> routeSecond(long lease, int maxKeysInMemory) throws Exception {
    List<String> routed = new ArrayList<>();
    ValueRef item = new ValueRef();
    try (BackupFile backup = save()) {
      PartitionSplit split = PartitionSplit.plan(backup, GROUPS, _ -> {}, maxKeysInMemory);
      split.route(
          backup.snapshots().getLast(),
          _ -> {},
          (child, bytes) -> {
            item.set(bytes, 0);
            assertEquals(lease, LeaseLink.leaseOf(item.lease()));
            boolean isProxy = LeaseLink.isProxy(item.lease());
            assertEquals(
                isProxy ? 60_000 : 50_000, LeaseEnd.reportedMillis(item.expiresAtMillis(), 0));
            String key = Character.toString(bytes.get(item.keyOffset()) & 0xFF);
            if (LeaseLink.isLink(item)) {
              long home = Placement.dealt(GROUPS).groupOf(LeaseLink.of(item).nameHash());
              key = isProxy ? "link to " + home : "link";
            }
            String of = isProxy ? "proxy of " + ((item.lease() << 1 >>> 54) + 1) : "lease";
            routed.add((2 + 2 * child) + " " + key + ", " + of);
          });
      assertEquals(routed.stream().filter(each -> !each.contains("link")).count(), keys(backup));
    }
    return routed;
  }

  private static long keys(BackupFile backup) throws IOException {
    return backup.keys(backup.snapshots().getFirst()) + backup.keys(backup.snapshots().getLast());
  }

  private static long hash(String key) {
    return Placement.hash(bytes(key), 0, key.length());
  }

  @Test
  void expiredLeasesAndEqualIdsInTwoParentsAreAccepted() throws Exception {
    first.add(leased(keyIn(1, "expired"), 7, LOG_MILLIS));
    first.add(leased(keyIn(3, "expired"), 7, LOG_MILLIS));
    first.add(leased(keyIn(1, "live"), 8, 50_000));
    second.add(leased(keyIn(4, "live"), 8, 50_000));
    try (BackupFile backup = save()) {
      PartitionSplit split = plan(backup, GROUPS);
      assertEquals(
          4,
          backup.snapshots().stream()
              .flatMap(parent -> split.children(parent).stream())
              .mapToLong(SnapshotHeader::items)
              .sum());
    }
  }

  @Test
  void aLeaseWithoutANameIsNotDivided() throws Exception {
    second.add(leased(keyIn(2, "a"), 7, 50_000));
    second.add(leased(keyIn(6, "b"), 7, 50_000));
    try (BackupFile backup = save()) {
      refused("would divide a lease of group 2", () -> plan(backup, GROUPS));
    }
  }

  @Test
  void theCountMustBeAMultiple() throws Exception {
    try (BackupFile backup = save()) {
      refused("such as 2.", () -> plan(backup, 1));
      refused("such as 6.", () -> plan(backup, 5));
    }
  }

  @Test
  void misplacedKeysAndUnknownItemsAreRefused() throws Exception {
    second.add(item(keyIn(1, "key"), 1));
    try (BackupFile backup = save()) {
      refused("group 2 of the backup has keys that belong to another", () -> plan(backup, GROUPS));
    }
    second.getFirst().put(0, (byte) 0xE0);
    try (BackupFile backup = save()) {
      refused("item 1 of group 2", () -> plan(backup, GROUPS));
    }
  }

  /** The children get new checksums, which must never cover corrupt bytes. */
  @Test
  void everyCorruptByteOfAnItemIsRefusedAndLeavesNoFile() throws Exception {
    second.add(leased(keyIn(4, "key"), 7, 50_000));
    try (BackupFile backup = save()) {
      Restore restore = new Restore(backup, List.of(), plan(backup, GROUPS), _ -> {});
      byte[] intact = Files.readAllBytes(file());
      for (int at = intact.length - second.getFirst().capacity(); at < intact.length; at++) {
        byte[] corrupt = intact.clone();
        corrupt[at] ^= (byte) 0x80;
        Files.write(file(), corrupt);
        refused("checksum", () -> plan(backup, GROUPS));
      }
      refused("checksum", () -> restore.into(data(), NEW, 1));
      assertEquals(Map.of(), FileNames.sizes(data()));
    }
  }

  private static void refused(String words, Executable action) {
    String message = assertThrows(StartRefused.class, action).toString();
    assertTrue(message.contains(words), message);
  }

  private static PartitionSplit plan(BackupFile backup, int groups) throws Exception {
    return PartitionSplit.plan(backup, groups, _ -> {});
  }

  private Path file() {
    return directory.resolve("backup");
  }

  private Path data() {
    return directory.resolve("data");
  }

  private BackupFile save() throws Exception {
    Files.deleteIfExists(file());
    try (BackupWriter writer = new BackupWriter(file())) {
      writer.begin(new BackupHeader(new ClusterId(0, 1), Instant.ofEpochMilli(BEGAN_MILLIS), 2));
      saveGroup(writer, 1, first);
      saveGroup(writer, 2, second);
      writer.commit();
    }
    return BackupFile.open(file());
  }

  private void saveGroup(BackupWriter writer, long group, List<ByteBuffer> items)
      throws IOException {
    int bytes = items.stream().mapToInt(ByteBuffer::capacity).sum();
    ByteBuffer payload = ByteBuffer.allocate(sessionBytes + bytes).position(sessionBytes);
    items.forEach(item -> payload.put(item.duplicate()));
    int crc = new Crc().of(payload, 0, payload.capacity());
    writer.beginGroup();
    writer.add(payload.clear());
    SnapshotHeader header =
        new SnapshotHeader(
            group,
            100 * group,
            group,
            LOG_MILLIS * group,
            0,
            items.size(),
            bytes,
            1,
            sessionBytes,
            crc,
            false,
            Configuration.FIRST,
            0);
    assertTrue(writer.endGroup(header, Duration.ofMillis(group)));
  }

  /** A key with this prefix that hashes to a group of the new cluster. */
  private static String keyIn(long group, String prefix) {
    return IntStream.range(0, 1000)
        .mapToObj(i -> prefix + i)
        .filter(key -> Placement.dealt(GROUPS).groupOf(bytes(key), 0, key.length()) == group)
        .findFirst()
        .orElseThrow();
  }

  private static ByteBuffer item(String key, int valueBytes) {
    ByteBuffer item = ByteBuffer.allocate(Items.bytes(key.length(), valueBytes));
    Items.begin(item, 0, bytes(key), 0, key.length(), valueBytes);
    Items.setHistory(item, 0, 3, 5);
    for (int i = 0; i < valueBytes; i += 97) {
      item.put(Items.valueOffset(item, 0) + i, (byte) (i + 1));
    }
    return item;
  }

  private static ByteBuffer leased(String key, long lease, long expiresAtMillis) {
    ByteBuffer item = ByteBuffer.allocate(Items.bytes(key.length(), 0) + 2 * Long.BYTES);
    Items.begin(item, 0, bytes(key), 0, key.length(), 0);
    Items.setHistory(item, 0, lease + 1, lease + 1);
    Items.setLease(item, 0, lease, LeaseEnd.of(expiresAtMillis, 60_000));
    return item;
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}
