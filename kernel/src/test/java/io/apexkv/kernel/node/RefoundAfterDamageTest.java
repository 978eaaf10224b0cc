package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.GroupReport;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of {@code apex refound}, where the rules allow no repair. */
@Tag("full")
final class RefoundAfterDamageTest {

  private static final long TERM = 50;

  private MiniCluster cluster = new MiniCluster(1, 1);
  private MiniOperator operator = new MiniOperator(cluster);

  private void begin(MiniCluster made) {
    cluster = made;
    operator = new MiniOperator(cluster);
    cluster.electAll();
    write("kept", "<kept>");
  }

  private MiniClient client() {
    return operator.client(Objects.requireNonNull(cluster.leader(1)).node);
  }

  private void write(String key, String value) {
    client().write(key, value);
    cluster.run(5);
  }

  private long version(String key) {
    MiniClient client = client();
    client.send(ClientCommand.GET_ITEM, new MiniClient.Payload().string(key));
    return client.frame().getLong(ClientFrame.HEADER_BYTES);
  }

  private GroupReport report(int node) {
    MiniClient client = operator.client(node);
    client.send(ClientCommand.GET_GROUP, new MiniClient.Payload().u64(1));
    ByteBuffer frame = client.frame();
    return Objects.requireNonNull(
        GroupReport.decode(frame, ClientFrame.HEADER_BYTES, ClientFrame.payloadBytes(frame, 0)));
  }

  /** Flips a bit in each sector of the batch that has the lost value, or in the last one alone. */
  static void damageLog(MiniServer server, boolean isHole) {
    for (Map.Entry<FileId, byte[]> file : server.files.entrySet()) {
      int at = new String(file.getValue(), StandardCharsets.ISO_8859_1).lastIndexOf("<lost>");
      if (file.getKey().kind() == FileId.Kind.WAL && at >= 0) {
        file.getValue()[at | 4095] ^= 1;
        file.getValue()[(at | 4095) + 1] ^= (byte) (isHole ? 0 : 1); // the next batch's directory
      }
    }
  }

  private void awaitStuck(int node, int trouble) {
    cluster.run(100);
    cluster.await(() -> report(node).has(trouble), "the trouble is reported");
    assertNull(cluster.leader(1));
  }

  private void giveUp(List<MapChange.Stateless> stateless) {
    cluster.await(() -> cluster.leader(0) != null, "a leader of group 0");
    int leader = Objects.requireNonNull(cluster.leader(0)).node;
    assertEquals(
        "OK", operator.ask(leader, new MapChange.GiveUp(List.of(), List.of(1), stateless)));
    cluster.run(100);
  }

  /** All servers get an equal replica, and nothing is left of the damage after a restart. */
  private void assertGoesOn(String kept) {
    cluster.await(() -> cluster.leader(1) != null, "a leader");
    write("new", "<new>");
    operator.settle(1);
    for (MiniServer server : cluster.servers) {
      cluster.await(() -> server.kernel.repairs().isHealthy(), "no damage on " + server.node);
      server.traces.clear();
    }
    cluster.restartAll();
    cluster.await(() -> cluster.leader(1) != null, "a leader");
    cluster.assertEqualReplicas(1);
    assertEquals(
        List.of(kept, "NOT_FOUND", "<new>"),
        List.of(client().read("kept"), client().read("lost"), client().read("new")));
    for (MiniServer server : cluster.servers) {
      assertEquals(0, server.traced("DAMAGE_FOUND"));
      assertEquals(cluster.servers.length, server.kernel.view(1).configuration().rows().size());
    }
    cluster.assertNobodyHalted();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void atAHoleThatNobodyCanFill(int size) {
    begin(new MiniCluster(size, 1));
    write("lost", "<lost>");
    write("later", "v");
    List.of(cluster.servers).forEach(server -> damageLog(server, true));
    cluster.restartAll();
    awaitStuck(1, GroupReport.DAMAGED);
    assertEquals(GroupReport.DAMAGED, report(1).troubles());
    giveUp(List.of());
    assertEquals("OK", operator.refound(1, 1, TERM));
    assertGoesOn("<kept>");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void inDoubtFromADamagedLog(int size) {
    begin(new MiniCluster(size, 1));
    write("lost", "<lost>");
    long lost = version("lost");
    write("later", "v");
    write("last", "v");
    MiniServer first = cluster.server(1);
    first.kernel.admin(cluster.now, AdminOrder.DRAIN); // the superblock notes what is committed
    cluster.await(() -> first.traced("DRAINED") > 0, "it has stopped");
    MiniClient.Payload ofMap = new MiniClient.Payload().u64(0).u64(TERM);
    for (MiniServer server : cluster.servers) {
      damageLog(server, false);
      ofMap.u64(server.node | GroupReport.DAMAGED_SERVER);
    }
    cluster.restartAll();
    awaitStuck(1, GroupReport.IN_DOUBT);
    assertEquals("OK", operator.client(1).ask(ClientCommand.REFOUND, ofMap));
    giveUp(List.of());
    assertEquals("OK", operator.refound(1, 1, TERM));
    assertGoesOn("<kept>");
    assertTrue(version("kept") > lost, "the damaged part may have given its version to another");
  }

  /** Writes more than the logs keep; these servers then lose their snapshots. */
  private List<MapChange.Stateless> loseStates(int... nodes) {
    for (int i = 0; i < 50; i++) {
      write("lost", i + "v".repeat(4_000));
    }
    List<MapChange.Stateless> stateless = new ArrayList<>();
    for (int node : nodes) {
      MiniServer server = cluster.server(node);
      LostStateTest.save(cluster, server, 1);
      server.files.remove(server.kernel.snapshots().files().next(1));
      SnapshotHarm.FLIPPED.strike(server, 1);
      stateless.add(new MapChange.Stateless(1, node));
    }
    cluster.restartAll();
    for (int node : nodes) {
      awaitStuck(node, GroupReport.STATE_LOST);
    }
    return stateless;
  }

  @Test
  void aSingleNodeWithALostStateBeginsEmpty() {
    begin(new MiniCluster(1, 1, LostStateTest.LIMITS));
    List<MapChange.Stateless> stateless = loseStates(1);
    giveUp(List.of());
    MiniClient.assertBegins(
        "REFUSED: this server has lost its state", operator.refound(1, 1, TERM));
    giveUp(stateless);
    assertEquals("OK", operator.refound(1, 1, TERM));
    assertGoesOn("NOT_FOUND");
  }

  @Test
  void aReplicaThatLagsOutlivesThoseWithALostState() {
    begin(new MiniCluster(3, 1, LostStateTest.LIMITS));
    cluster.kill(cluster.server(3));
    cluster.await(() -> cluster.leader(1) != null, "a leader");
    giveUp(loseStates(1, 2));
    assertEquals("OK", operator.refound(3, 1, TERM));
    assertGoesOn("<kept>");
  }
}
