package io.apexkv.kernel.node;

import static io.apexkv.kernel.store.superblock.Superblock.HardState.NO_CLOCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole kernels, whose programs are exchanged one by one. */
final class RollingUpgradeTest {

  private MiniCluster cluster = new MiniCluster(3, 2);

  private void start(int node, int level) {
    cluster.server(node).level = level;
    cluster.restart(cluster.server(node));
    cluster.run(1_000);
  }

  private void assertLevel(int level) {
    assertTrue(
        Arrays.stream(cluster.servers).allMatch(server -> server.kernel.map().level() == level));
  }

  @Test
  void theClusterHasTheLevelOfItsOldestProgram() {
    start(1, 2);
    start(2, 1);
    assertLevel(0);
    assertFalse(cluster.server(1).kernel.hasMapGroup());
    start(3, 2);
    assertLevel(1);
    start(2, 2);
    assertLevel(2);
  }

  @Test
  void levelTwoRaisesTheDiskFormatForGood() {
    start(1, 2);
    start(2, 2);
    start(3, 1);
    assertEquals(Superblock.VERSION_WITH_MAP, diskFormat(1));
    start(3, 2);
    start(1, 2);
    assertEquals(Superblock.VERSION_AT_LEVEL_2, diskFormat(1));
  }

  @Test
  void aClusterHeldAtLevelThreeCanBeDowngraded() {
    cluster.server(2).compatibility = new Compatibility(3);
    for (int node = 1; node <= 3; node++) {
      start(node, 4);
    }
    start(1, 3);
    assertLevel(3);
    assertEquals(Superblock.VERSION_AT_LEVEL_3, diskFormat(1));

    cluster.server(2).compatibility = Compatibility.DEFAULT;
    start(2, 4);
    start(1, 4);
    assertLevel(4);
    start(1, 4);
    assertEquals(Superblock.VERSION_AT_LEVEL_4, diskFormat(1));
  }

  @Test
  void oneServerHoldsLevelTwoAndItsDiskFormat() {
    cluster.server(2).compatibility = new Compatibility(2);
    for (int node = 1; node <= 3; node++) {
      start(node, 3);
    }
    assertLevel(2);
    assertEquals(Superblock.VERSION_AT_LEVEL_2, diskFormat(1));

    cluster.server(2).compatibility = Compatibility.DEFAULT;
    start(2, 3);
    assertLevel(3);
    start(1, 3);
    assertEquals(Superblock.VERSION_AT_LEVEL_3, diskFormat(1));
  }

  /** Raises the level, but server 3 does not get the map. Returns the leader of the partition. */
  private MiniServer riseWithoutTellingTheThird(int level) {
    cluster =
        new MiniCluster(
            3,
            1,
            Configs.SMALL
                .but()
                .walSegmentBytes(64 << 10)
                .keptLogBytes(64 << 10)
                .logBudgetBytes(1 << 20)
                .build());
    cluster.fate =
        (sender, receiver, frame) -> {
          int kind = PeerFrame.kind(frame, 0);
          boolean isMap =
              (kind == PeerFrame.APPEND || kind == PeerFrame.SNAPSHOT)
                  && PeerFrame.group(frame, 0) == 0;
          return (isMap && receiver == 3) || (kind == PeerFrame.PRE_VOTE && sender == 3) ? 0 : 1;
        };
    for (int node = 3; node >= 1; node--) {
      start(node, level);
    }
    MiniServer leader = cluster.elect(1);
    assertEquals(level, leader.kernel.map().level());
    assertTrue(diskFormat(3) < Superblock.VERSION_AT_LEVEL_2);
    return leader;
  }

  @ParameterizedTest
  @CsvSource({"2, 5", "3, 6"})
  void aFollowerRaisesItsDiskFormatBeforeItFetchesASnapshot(int level, int format) {
    MiniServer leader = riseWithoutTellingTheThird(level);
    MiniServer third = cluster.server(3);
    MiniCluster.Fate before = cluster.fate;
    cluster.fate =
        (sender, receiver, frame) -> {
          int kind = PeerFrame.kind(frame, 0);
          if (kind == PeerFrame.FETCH) {
            assertEquals(format, diskFormat(sender));
          }
          return receiver == 3 && kind == PeerFrame.APPEND
              ? 0
              : before.copies(sender, receiver, frame);
        };
    MiniClient client = new MiniClient(cluster, leader, 1);
    for (int i = 0; i < 300 && third.traced("SNAPSHOT_FETCHED 1") == 0; i++) {
      client.put("k", "v".repeat(8_000));
      assertEquals("OK", client.text());
    }
    cluster.await(() -> third.traced("SNAPSHOT_FETCHED 1") > 0, "it has the snapshot");
    assertEquals(0, third.kernel.map().level());
  }

  @Test
  void aFollowerRaisesItsDiskFormatWhenItSavesAClock() {
    MiniServer leader = riseWithoutTellingTheThird(2);
    new MiniClient(cluster, leader, 1).open(1, 0); // every level has this entry
    cluster.run(100);
    ByteBuffer file = ByteBuffer.wrap(cluster.server(3).copyOfFiles().get(Superblock.FILE));
    Superblock saved = Objects.requireNonNull(SuperblockFile.read(file).newest());
    assertTrue(saved.hardStates().stream().anyMatch(row -> row.clockMillis() != NO_CLOCK));
    assertEquals(Superblock.VERSION_AT_LEVEL_2, saved.version());
  }

  @Test
  void aFollowerRaisesItsDiskFormatBeforeItLogsAnEntryOfLevelTwo() {
    MiniServer leader = riseWithoutTellingTheThird(2);
    long index = leader.kernel.view(1).lastIndex() + 1;
    MiniTransaction.send(new MiniClient(cluster, leader, 1), "GRANT lease - #9000");
    int formatBefore = 0;
    for (int i = 0; i < 100 && cluster.server(3).kernel.view(1).durableIndex() < index; i++) {
      formatBefore = diskFormat(3);
      cluster.step();
    }
    assertEquals(index, cluster.server(3).kernel.view(1).durableIndex());
    assertEquals(Superblock.VERSION_AT_LEVEL_2, formatBefore);
  }

  @Test
  void nobodyHoldsARestoredClusterBelowTheLevelOfItsData() {
    for (MiniServer server : cluster.servers) {
      cluster.kill(server);
      Superblock restored =
          Superblock.formatted(server.config.cluster(), server.node, 2).with(Superblock.AT_LEVEL_2);
      ByteBuffer file = ByteBuffer.allocate(Superblock.FILE_BYTES);
      restored.encode(file, Superblock.SLOT_BYTES);
      restored.withSequence(2).encode(file, 0);
      server.files.clear();
      server.files.put(Superblock.FILE, file.array());
      server.compatibility = new Compatibility(0);
    }
    start(1, 3);
    start(2, 3);
    assertEquals(2, cluster.server(1).kernel.map().level());
    start(3, 3);
    assertLevel(2);
    assertEquals(Superblock.VERSION_AT_LEVEL_2, diskFormat(1));
    assertTrue(cluster.server(1).kernel.claim().lineage() != 0, "so it refuses every release");
  }

  private int diskFormat(int node) {
    ByteBuffer file = ByteBuffer.wrap(cluster.server(node).copyOfFiles().get(Superblock.FILE));
    return Objects.requireNonNull(SuperblockFile.read(file).newest()).version();
  }

  @Test
  void aServerMayGoBackUntilAllAreUpgraded() {
    start(1, 1);
    start(2, 1);
    start(1, 0);
    start(3, 1);
    assertLevel(0);
    assertEquals("", cluster.server(1).halted);
  }

  @Test
  void aServerThatIsDownMayComeBackWithAnyProgram() {
    start(1, 1);
    cluster.kill(cluster.server(1));
    start(2, 1);
    start(3, 1);
    assertLevel(0);
  }

  @Test
  void anOlderProgramHaltsAndTheNewerOneGoesOnWithItsData() {
    for (int node = 1; node <= 3; node++) {
      start(node, 1);
    }
    start(2, 0);
    assertEquals(
        "WRONG_IDENTITY: the cluster is at level 1, but this program knows only level 0. Start"
            + " this server with the version of ApexKV that the others run",
        cluster.server(2).halted);
    cluster.server(2).halted = "";
    start(2, 1);
    MiniClient.ordered(cluster, cluster.server(2), 1).write("key", "value");
  }

  @Test
  void oneServerCanHoldTheLevelAndNoneHaltsForIt() {
    cluster.server(2).compatibility = new Compatibility(0);
    for (int node = 1; node <= 3; node++) {
      start(node, 1);
    }
    assertLevel(0);
    assertFalse(cluster.server(2).kernel.hasMapGroup());

    cluster.server(2).compatibility = Compatibility.DEFAULT;
    start(2, 1);
    assertLevel(1);

    cluster.server(2).compatibility = new Compatibility(0);
    start(2, 1);
    assertLevel(1);
    assertEquals("", cluster.server(2).halted);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void anUnchangedClusterBalancesItsLeadersAndKeepsItsMap(int size) {
    cluster = new MiniCluster(size, size);
    for (int node = 1; node <= size; node++) {
      start(node, 3);
    }
    cluster.kill(cluster.server(3));
    cluster.run(2_000);
    start(3, 3);
    cluster.run(30_000);
    assertEquals(size, IntStream.rangeClosed(1, size).mapToObj(cluster::elect).distinct().count());
    assertTrue(cluster.server(1).kernel.map().isAsFounded());
  }

  @Test
  void aHigherLevelAloneMovesNoLeaderOfASinglePartition() {
    cluster = new MiniCluster(3, 1);
    for (int node = 1; node <= 3; node++) {
      start(node, 1);
    }
    MiniServer target = cluster.server(3); // the map prefers server 2 for group 1
    MiniServer first = cluster.elect(1);
    cluster.run(2_000);
    MiniClient client = new MiniClient(cluster, first, 1);
    if (first != target) {
      assertEquals(
          "OK", client.ask(ClientCommand.TRANSFER_LEADER, new Payload().u64(1).u64(target.node)));
    }
    cluster.run(30_000);
    assertLevel(1);
    assertEquals(target, cluster.leader(1));
  }

  @Test
  void aSingleServerRisesByItself() {
    cluster = new MiniCluster(1, 1);
    start(1, 1);
    assertLevel(1);
  }

  @Test
  void aStallBelowLevel2WritesNoEntryThatAReleaseCannotRead() {
    MiniCluster held = new MiniCluster(3, 1, Configs.SMALL);
    MiniServer leader = held.elect(1);
    MiniClient client = new MiniClient(held, leader, 900);
    client.write("first", "v");
    long before = leader.kernel.view(1).lastIndex();
    held.holdDisks(true);
    client.put("committed", "v");
    held.run(2);
    held.lose(PeerFrame.APPEND);
    client.put("waiting", "v");
    held.run(2);
    held.holdDisks(false);
    held.run(2_000);
    assertEquals(before + 1, leader.kernel.view(1).commitIndex());
    held.healAll();
    client.put("last", "v");
    held.run(500);
    assertEquals(before + 3, leader.kernel.view(1).lastIndex());
  }
}
