package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stopped servers get damage in batches of plain entries. */
class LogHolesTest {
  private static final String LARGE = "v".repeat(8000);

  private final MiniCluster cluster =
      new MiniCluster(3, 2, Configs.SMALL.but().logBudgetBytes(2 << 20).build());
  private final MiniOperator operator = new MiniOperator(cluster);
  private final List<MiniServer> all = List.of(cluster.servers);

  @BeforeEach
  void elect() {
    cluster.electAll();
    cluster.run(50);
  }

  @Test
  void serversThatAreDamagedInDifferentPlacesFillEachOthersHoles() {
    write(1, "a", "b", "c", "d");
    all.forEach(server -> server.snapshotsHeld = true); // so the log keeps holes and fills
    damage(1, "a");
    damage(2, "b");
    damage(2, "c");
    damage(3, "c");
    cluster.lose(PeerFrame.WANTED_ENTRIES);
    cluster.restartAll();
    cluster.run(250);
    assertNull(cluster.leader(1));
    cluster.healAll();
    assertHas(1, "a", "b", "c", "d");

    cluster.lose(PeerFrame.WANTED_ENTRIES);
    cluster.restartAll();
    assertHas(1, "a", "b", "c", "d");
    for (MiniServer server : all) {
      assertEquals(1, server.traced("DAMAGE_FOUND 1"));
      assertEquals(1, server.traced("DAMAGE_REPAIRED 1"));
      assertEquals(0, server.traced("IN_DOUBT") + server.traced("SNAPSHOT_FETCHED"));
    }
  }

  @Test
  void aHoleOpensAgainIfItsFillIsDamaged() {
    cluster.server(1).snapshotsHeld = true;
    write(1, "a", "b");
    damage(1, "a");
    cluster.restart(cluster.server(1));
    assertHas(1, "a");
    write(1, "c", "d");
    damage(1, "a");
    cluster.restart(cluster.server(1));
    assertEquals(2, cluster.server(1).traced("DAMAGE_FOUND 1"));
    assertHas(1, "a", "b", "c", "d");

    cluster.server(1).snapshotsHeld = false;
    cluster.await(() -> cluster.server(1).traced("DAMAGE_REPAIRED 0") == 1, "the damage goes");
    long found = cluster.server(1).traced("DAMAGE_FOUND");
    cluster.restart(cluster.server(1));
    assertHas(1, "a", "b", "c", "d");
    assertEquals(found, cluster.server(1).traced("DAMAGE_FOUND"));
  }

  @Test
  @Tag("full")
  void aSnapshotOfAReplicaThatDoesNotLeadClosesAHole() {
    write(1, "a", "b");
    cluster.kill(cluster.server(3));
    damage(1, "a");
    cluster.lose(PeerFrame.WANTED_ENTRIES);
    LostStateTest.save(cluster, cluster.server(2), 1);
    cluster.fate =
        (from, to, frame) ->
            List.of(PeerFrame.WANTED_ENTRIES, PeerFrame.PRE_VOTE, PeerFrame.APPEND)
                    .contains(PeerFrame.kind(frame, 0))
                ? 0
                : 1;
    cluster.restart(cluster.server(1));
    cluster.await(() -> cluster.server(1).traced("DAMAGE_REPAIRED 1") == 1, "the hole closes");
    assertEquals(1, cluster.server(1).traced("SNAPSHOT_FETCHED 1"));
    cluster.healAll();
    cluster.restartAll();
    assertHas(1, "a", "b");
  }

  @Test
  @Tag("full")
  void aHoleThatNobodyCanFillStopsOnlyItsGroup() {
    write(1, "a", "b", "c");
    all.forEach(server -> damage(server.node, "b"));
    cluster.restartAll();
    cluster.await(() -> cluster.server(1).traced("REPAIR_STUCK 1") == 1, "it is named");
    assertNull(cluster.leader(1));
    write(2, "d");
    assertHas(2, "d");
  }

  @Test
  @Tag("full")
  void theFirstBatchOfASegmentIsPlainToo() {
    MiniServer server = cluster.server(1);
    MiniClient client = operator.client(cluster.elect(1).node);
    for (int i = 0; i < 30; i++) {
      client.write(cluster.keyOf(1, "large"), LARGE);
    }
    cluster.run(10);
    byte[] second = file(server, 2);
    assertEquals(2, ByteBuffer.wrap(second).getLong(48));
    server.snapshotsHeld = true;
    second[100] ^= 1;
    cluster.restart(server);
    cluster.run(300);
    server.snapshotsHeld = false;
    cluster.restart(server);
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
    assertEquals(0, server.traced("IN_DOUBT"));
  }

  @Test
  @Tag("full")
  void aHoleInTheLocalGroupIsRefilledFromOtherCopies() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    carts.put(1, "cart", "<a>");
    carts.put(1, "other", "<b>");
    carts.awaitEqualCopies();
    damage(1, "a");
    cluster.restart(cluster.server(1));
    cluster.await(() -> cluster.server(1).traced("DAMAGE_REPAIRED 1025") == 2, "it is refilled");
    carts.awaitEqualCopies();
    assertEquals("<a>", carts.get(1, "cart"));
    assertEquals(0, cluster.server(1).traced("IN_DOUBT"));
  }

  @Test
  @Tag("full")
  void aParkedHoleIsFilledWhenItsOnlyCopyComesBack() {
    write(1, "a", "b", "c");
    damage(1, "b");
    damage(2, "b");
    cluster.lose(PeerFrame.WANTED_ENTRIES);
    cluster.restartAll();
    cluster.kill(cluster.server(3));
    MiniServer server = cluster.server(1);
    cluster.run(500);
    MiniClient client = operator.client(1);
    for (int i = 0; i < 300; i++) {
      client.write(cluster.keyOf(2, "large"), LARGE);
    }
    assertTrue(server.traced("ENTRIES_PARKED 1") > 0);
    long hole = server.kernel.view(1).firstHole();
    cluster.healAll();
    all.forEach(each -> each.snapshotsHeld = true);
    cluster.restart(server);
    assertEquals(hole, server.kernel.view(1).firstHole());

    cluster.restart(cluster.server(3));
    assertHas(1, "a", "b", "c");
    cluster.lose(PeerFrame.WANTED_ENTRIES);
    cluster.restartAll();
    assertEquals(0, server.kernel.view(1).firstHole());
    assertHas(1, "a", "b", "c");
  }

  @Test
  @Tag("full")
  void aParkedHoleThatWasFilledDoesNotHoldUpTheLog() {
    write(1, "a", "b", "c", "d");
    damage(1, "a");
    all.forEach(server -> damage(server.node, "c"));
    cluster.lose(PeerFrame.WANTED_ENTRIES);
    cluster.restartAll();
    MiniServer server = cluster.server(1);
    long hole = server.kernel.view(1).firstHole();
    writeLargeValues(150);
    assertTrue(server.traced("ENTRIES_PARKED 1") > 0);
    cluster.healAll();
    cluster.await(() -> server.kernel.view(1).firstHole() == hole + 2, "the first hole closes");
    writeLargeValues(300);
    cluster.assertEqualReplicas(2);
    assertTrue(server.bytesOf(FileId.Kind.WAL) <= 3 << 20);
    cluster.lose(PeerFrame.WANTED_ENTRIES);
    cluster.restart(server);
    assertEquals(hole + 2, server.kernel.view(1).firstHole());
  }

  private void writeLargeValues(int count) {
    MiniClient client = operator.client(cluster.elect(2).node);
    for (int i = 0; i < count; i++) {
      client.write(cluster.keyOf(2, "large"), LARGE);
    }
  }

  private void write(int group, String... names) {
    for (String name : names) {
      operator.client(cluster.elect(group).node).write(cluster.keyOf(group, name), value(name));
      cluster.run(5);
    }
  }

  private void assertHas(int group, String... names) {
    MiniClient client = operator.client(cluster.elect(group).node);
    for (String name : names) {
      assertTrue(client.read(cluster.keyOf(group, name)).contains(value(name)), name);
    }
    cluster.assertEqualReplicas(group);
    cluster.assertNobodyHalted();
  }

  private static String value(String name) {
    return "<" + name + ">";
  }

  /** Flips a bit in the last sector of a log's batch that has a value. */
  private void damage(int node, String name) {
    for (Map.Entry<FileId, byte[]> file : cluster.server(node).files.entrySet()) {
      int at = new String(file.getValue(), StandardCharsets.ISO_8859_1).lastIndexOf(value(name));
      if (file.getKey().kind() == FileId.Kind.WAL && at >= 0) {
        file.getValue()[at | 4095] ^= 1;
        return;
      }
    }
    throw new AssertionError("the log lacks " + name);
  }

  private static byte[] file(MiniServer server, long id) {
    return Objects.requireNonNull(server.files.get(new FileId(FileId.Kind.WAL, id)));
  }
}
