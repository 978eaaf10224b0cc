package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.state.PageDigest;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.wal.ParkedFiles;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A running node finds damage in its files and its memory, and repairs it. */
@Tag("full")
final class ScrubTest {

  private static final int SEGMENT_BYTES = 64 << 10;
  private static final Limits LIMITS =
      Configs.SMALL.but().walSegmentBytes(SEGMENT_BYTES).tailBytes(128 << 10).build();

  private final MiniCluster cluster = new MiniCluster(3, 1, LIMITS);
  private final MiniServer leader;
  private final MiniServer follower;

  ScrubTest() {
    leader = cluster.elect(1);
    follower = cluster.follower(1);
  }

  private void write(int keys) {
    MiniClient client =
        MiniClient.ordered(cluster, Objects.requireNonNull(cluster.leader(1)), cluster.now);
    for (int i = 0; i < keys; i++) {
      client.write("k" + i, i + "v".repeat(7_000));
    }
  }

  private void scrub(MiniServer server) {
    long scrubs = server.kernel.repairs().scrubs();
    server.kernel.scrubs().demand();
    cluster.await(() -> server.kernel.repairs().scrubs() > scrubs, "a scrub");
  }

  private static byte[] content(MiniServer server, FileId file) {
    return Objects.requireNonNull(server.files.get(file));
  }

  private static FileId log(long id) {
    return new FileId(FileId.Kind.WAL, id);
  }

  /** The file in which the log ends. It has not come round yet. */
  private static FileId lastLog(MiniServer server) {
    return server.files.keySet().stream()
        .filter(file -> file.kind() == FileId.Kind.WAL && content(server, file)[0] != 0)
        .reduce((earlier, later) -> later)
        .orElseThrow();
  }

  /** One scrub finds it, it is repaired, and neither a boot nor a scrub meets it again. */
  private void assertHealed(MiniServer server, Consumer<MiniServer> harm) {
    harm.accept(server);
    scrub(server);
    cluster.await(() -> server.kernel.repairs().isHealthy(), "the repair");
    assertEquals(1, server.kernel.repairs().repairedCount());
    cluster.restart(server);
    cluster.electAll();
    scrub(server);
    assertEquals(0, server.kernel.repairs().foundCount());
    assertFalse(server.kernel.view(1).isInDoubt());
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
  }

  @Test
  void damageAnywhereInTheLogIsRepaired() {
    write(12);
    assertHealed(follower, server -> content(server, lastLog(server))[100] ^= 1);
    assertHealed(follower, server -> content(server, lastLog(server))[SEGMENT_BYTES - 9] ^= 1);
    assertHealed(follower, server -> server.files.remove(log(1)));
  }

  @Test
  void frequentRequestsDoNotKeepAScrubFromEnding() {
    write(12);
    cluster.await(
        () -> {
          leader.kernel.scrubs().demand();
          return leader.kernel.repairs().scrubs() > 0;
        },
        "a scrub");
  }

  @Test
  void aRequestDuringAScrubGetsItsOwn() {
    write(12);
    assertTrue(follower.kernel.scrubs().demand());
    cluster.await(() -> !follower.kernel.scrubs().demand(), "a queued request");
    cluster.await(() -> follower.kernel.repairs().scrubs() == 2, "both scrubs");
  }

  /** A client waits until more scrubs have ended than its answer counts. */
  @Test
  void theAnswerToAQueuedRequestCountsTheRunningScrub() {
    write(12);
    follower.kernel.scrubs().demand();
    cluster.await(() -> !follower.kernel.scrubs().demand(), "a queued request");
    MiniClient client = new MiniClient(cluster, follower, 77);
    client.send(ClientCommand.SCRUB);
    ByteBuffer payload = client.frame().position(ClientFrame.HEADER_BYTES);
    assertEquals(1, Objects.requireNonNull(RepairReport.decode(payload)).scrubs().ended());
  }

  @Test
  void zerosInPlaceOfABatchAreDamage() {
    write(12);
    assertHealed(leader, server -> Arrays.fill(content(server, log(1)), 32_768, 33_280, (byte) 0));
  }

  @Test
  void snapshotsAndSuperblocksAreRepaired() {
    write(3);
    cluster.assertEqualReplicas(1);
    LostStateTest.save(cluster, follower, 1);
    FileId newest = follower.kernel.snapshots().files().newestFile(1);
    assertHealed(follower, server -> Arrays.fill(content(server, newest), 8192, 8704, (byte) 0));
    assertHealed(follower, server -> content(server, Superblock.SECOND_FILE)[100] ^= 1);
  }

  @Test
  void aTornBlockBehindTheHeaderOfASnapshotIsNoDamage() {
    write(3);
    cluster.assertEqualReplicas(1);
    LostStateTest.save(cluster, follower, 1);
    FileId newest = follower.kernel.snapshots().files().newestFile(1);
    Arrays.fill(content(follower, newest), 1536, 4096, (byte) 0);
    scrub(follower);
    assertEquals(0, follower.kernel.repairs().foundCount());
  }

  @Test
  void aParkedFileIsRepaired() {
    write(3);
    cluster.assertEqualReplicas(1);
    ParkedFiles parked = follower.kernel.wal().parked();
    parked.park(
        1,
        new ParkedFiles.Listener() {
          @Override
          public void parked(long group, long firstIndex, int count) {}

          @Override
          public void refused(long group, long fileBytes) {}
        });
    cluster.await(() -> !parked.files().isEmpty(), "a parked file");
    FileId file = parked.files().getFirst().file();
    assertHealed(follower, server -> content(server, file)[5_000] ^= 1);
  }

  @Test
  void aFollowerGetsASnapshotInPlaceOfEntriesThatItsLeaderCannotRead() {
    cluster.isolate(follower);
    write(45);
    content(leader, log(1))[40_000] ^= 1;
    cluster.healAll();
    cluster.assertEqualReplicas(1);
    cluster.await(() -> leader.kernel.repairs().repairedCount() == 1, "the repair");
    assertEquals(1, follower.traced("SNAPSHOT_FETCHED 1"));
    assertEquals(Role.LEADER, leader.kernel.view(1).role());
  }

  @Test
  void aReplicaFetchesASnapshotInPlaceOfEntriesThatItCannotApply() {
    write(45);
    cluster.assertEqualReplicas(1);
    cluster.restart(follower);
    cluster.await(() -> follower.kernel.bootId() != 0, "the log is read");
    content(follower, log(1))[40_000] ^= 1;
    cluster.assertEqualReplicas(1);
    cluster.await(() -> follower.kernel.repairs().isHealthy(), "the repair");
    assertEquals(1, follower.traced("SNAPSHOT_FETCHED 1"));
  }

  @Test
  void uncommittedEntriesKeepTheirSegment() {
    write(2);
    cluster.isolate(leader);
    new MiniClient(cluster, leader, 99).put("alone", "v");
    cluster.run(5);
    content(leader, log(1))[SEGMENT_BYTES - 9] ^= 1;
    scrub(leader);
    cluster.await(() -> leader.kernel.repairs().open().getFirst().isStuck(), "it is reported");
    cluster.healAll();
    cluster.await(() -> leader.kernel.repairs().isHealthy(), "the repair");
    cluster.assertEqualReplicas(1);
  }

  private static ValueRef lastItem(MiniServer server) {
    ValueRef item = new ValueRef();
    assertTrue(
        server
            .kernel
            .services()
            .get(1)
            .state()
            .engine()
            .memtable()
            .lastBefore(PageDigest.NO_KEY, 0, 0, item));
    return item;
  }

  private static byte lastByte(MiniServer server) {
    ValueRef item = lastItem(server);
    return item.buffer().get(item.offset() + 5);
  }

  private static void alter(MiniServer server, char to) {
    ValueRef item = lastItem(server);
    item.buffer().put(item.offset() + 5, (byte) to);
  }

  @Test
  void aReplicaThatDiffersFromTheMajorityIsMendedEvenIfItLeads() {
    write(45); // two pages
    for (MiniServer altered : List.of(follower, leader)) {
      cluster.assertEqualReplicas(1);
      alter(altered, 'x');
      scrub(leader);
      cluster.await(() -> altered.kernel.repairs().repairedCount() == 1, "the repair");
      assertEquals('v', lastByte(altered));
    }
    for (MiniServer server : cluster.servers) {
      assertTrue(server == leader || server == follower || server.traced("DAMAGE_FOUND") == 0);
    }
  }

  /** This value begins with a constant of wyhash, which then forgets its seed. */
  @Test
  void noValueHidesTheItemsBeforeIt() {
    write(1);
    MiniClient.ordered(cluster, leader, cluster.now).write("z", "v".repeat(32));
    cluster.assertEqualReplicas(1);
    for (MiniServer server : cluster.servers) {
      ValueRef last = lastItem(server);
      last.buffer().putLong(last.offset(), Long.reverseBytes(0x8bb84b93962eacc9L));
    }
    ValueRef first = lastItem(follower);
    assertTrue(follower.kernel.services().get(1).state().engine().memtable().step(true, first));
    first.buffer().put(first.offset(), (byte) 'x');
    scrub(leader);
    cluster.await(() -> follower.traced("DAMAGE_FOUND") == 1, "the difference");
  }

  @Test
  void withoutAMajorityADifferenceIsOnlyReported() {
    write(2);
    cluster.assertEqualReplicas(1);
    alter(follower, 'x');
    alter(leader, 'y');
    scrub(leader);
    for (MiniServer server : cluster.servers) {
      cluster.await(() -> server.traced("REPAIR_STUCK 1") == 1, "the report");
      assertFalse(server.kernel.view(1).isStateLost());
    }
    alter(follower, 'v');
    alter(leader, 'v');
    scrub(leader);
    cluster.await(() -> leader.kernel.repairs().isHealthy(), "a pass without a dispute");
  }

  @Test
  void scrubsComeSoonAfterABootAndThenOnceAPeriodWithoutFalseAlarms() {
    for (MiniServer server : cluster.servers) {
      Config old = server.config;
      server.config = Configs.with(old, old.timing().withScrubs(500 * MiniCluster.MILLI));
      cluster.restart(server);
    }
    cluster.electAll();
    write(30);
    cluster.await(() -> follower.kernel.repairs().scrubs() == 4, "four scrubs");
    alter(follower, 'x');
    cluster.await(() -> follower.traced("SNAPSHOT_FETCHED 1") == 1, "a pass");
    assertEquals(1, follower.traced("DAMAGE_FOUND"));
    assertEquals(0, leader.traced("DAMAGE_FOUND"));
  }
}
