package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Group 1 gets no entries, so its doubt never ends. The other groups must not suffer from that. */
@Tag("full")
class LogDoubtTest {

  private final MiniCluster cluster = new MiniCluster(3, 2);
  private final MiniOperator operator = new MiniOperator(cluster);
  private final MiniServer first = cluster.server(1);

  @BeforeEach
  void starveGroup1() {
    cluster.electAll();
    operator.client(cluster.elect(2).node).write(cluster.keyOf(2, "k"), "kept");
    cluster.run(50);
    cluster.fate =
        (from, to, frame) ->
            PeerFrame.kind(frame, 0) == PeerFrame.APPEND && PeerFrame.group(frame, 0) == 1 ? 0 : 1;
  }

  @Test
  void aGroupThatHasItsEntriesBackElectsALeaderAfterAllHaveRestarted() {
    for (MiniServer server : List.of(first, cluster.server(2))) {
      damageLog(server);
      awaitOnlyGroup1InDoubt(server);
    }
    List.of(cluster.servers).forEach(cluster::kill);
    for (MiniServer server : cluster.servers) {
      server.isDead = false;
      server.boot();
    }
    cluster.healAll();
    cluster.connectAll();
    assertEquals(List.of(1), groupsInDoubt(first));
    assertTrue(operator.client(cluster.elect(2).node).read(cluster.keyOf(2, "k")).contains("kept"));
    assertNull(cluster.leader(1));
  }

  @Test
  void aSecondDamagePutsAllGroupsInDoubtAgainAlsoAfterItsCut() {
    damageLog(first);
    awaitOnlyGroup1InDoubt(first);
    cluster.lose(PeerFrame.APPEND);
    damageLog(first);
    assertEquals(List.of(0, 1, 2), groupsInDoubt(first));
    cluster.await(() -> first.kernel.logLoss() == null, "the log is cut");
    cluster.restart(first);
    assertEquals(List.of(0, 1, 2), groupsInDoubt(first));
  }

  @Test
  void theDoubtOfAnUnsafeCrashEndsForEachGroupUntilTheNextCrash() {
    first.config = Configs.with(first.config, DurabilityMode.UNSAFE);
    cluster.restart(first);
    cluster.restart(first);
    awaitOnlyGroup1InDoubt(first);
    first.kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.await(() -> first.traced("DRAINED") == 1, "it has ended its log");
    cluster.restart(first);
    assertEquals(List.of(1), groupsInDoubt(first));
    cluster.restart(first);
    assertEquals(List.of(1, 2), groupsInDoubt(first));
  }

  /** Restarts a server that has lost the last two batches of its log. */
  private void damageLog(MiniServer server) {
    cluster.kill(server);
    byte[] log = Objects.requireNonNull(server.files.get(new FileId(FileId.Kind.WAL, 1)));
    int end = log.length;
    while (Sectors.sequence(ByteBuffer.wrap(log), end - Sectors.SECTOR_BYTES) == 0) {
      end -= Sectors.SECTOR_BYTES;
    }
    Arrays.fill(log, end - 8_000, end, (byte) 1);
    cluster.restart(server);
  }

  private void awaitOnlyGroup1InDoubt(MiniServer server) {
    cluster.await(() -> groupsInDoubt(server).equals(List.of(1)), "the other doubts end");
    cluster.run(50);
  }

  private static List<Integer> groupsInDoubt(MiniServer server) {
    return Stream.of(0, 1, 2).filter(group -> server.kernel.view(group).isInDoubt()).toList();
  }
}
