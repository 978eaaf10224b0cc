package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Server 1 misses some writes, and then goes on alone. A client remembers their versions. */
final class RefoundedNumbersTest {
  private static final Limits LIMITS =
      Configs.SMALL
          .but()
          .walSegmentBytes(64 << 10)
          .keptLogBytes(64 << 10)
          .logBudgetBytes(1 << 20)
          .build();

  private final MiniCluster cluster = new MiniCluster(3, 1, LIMITS);
  private final MiniOperator operator = new MiniOperator(cluster);
  private final MiniServer survivor = cluster.server(1);
  private long kept;
  private long lost;

  private void begin() {
    cluster.wallAheadMillis = 1_800_000_000_000L;
    cluster.elect(1);
    kept = put(2, "a", "kept");
    cluster.assertEqualReplicas(1);
  }

  private void loseWritesAndRefound() {
    begin();
    survivor.kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.await(() -> survivor.traced("DRAINED") > 0, "it has stopped");
    cluster.kill(survivor);
    cluster.run(1_000);
    for (int i = 0; i < 10; i++) {
      lost = put(2, "a", "lost");
    }
    cluster.kill(cluster.server(2));
    cluster.kill(cluster.server(3));
    cluster.restart(survivor);
    refound();
  }

  private void refound() {
    assertEquals("OK", operator.refound(1, 0, 50, 2, 3));
    assertEquals("OK", operator.ask(1, new MapChange.GiveUp(List.of(2, 3), List.of())));
    assertEquals("OK", operator.refound(1, 1, 50));
    cluster.await(() -> cluster.leader(1) == survivor, "the survivor leads");
  }

  private long put(int node, String key, String value) {
    MiniClient client = operator.client(node);
    client.write(key, value);
    return version(node, key);
  }

  private long version(int node, String key) {
    return ask(node, ClientCommand.GET_ITEM, new Payload().string(key), ClientAnswer.ITEM);
  }

  private long ask(int node, int command, Payload payload, int expected) {
    MiniClient client = operator.client(node);
    client.send(command, payload);
    ByteBuffer answer = client.frame();
    assertEquals(expected, ClientFrame.command(answer, 0), () -> MiniClient.text(answer));
    return answer.getLong(ClientFrame.HEADER_BYTES);
  }

  private MiniWatch watch(long connection, long after) {
    return new MiniWatch(cluster, survivor, connection, "a", after, MiniWatch.PLENTY);
  }

  @Test
  void keysKeepTheirVersionsAndAPlaceInTheLostHistoryIsGone() {
    loseWritesAndRefound();
    assertEquals(kept, version(1, "a"));
    long now = ask(1, ClientCommand.READ_INDEX, new Payload().u64(1), ClientAnswer.INDEX);
    assertTrue(watch(901, lost).news().startsWith("GONE"));
    MiniWatch afterKept = watch(902, kept);
    MiniWatch afterNow = watch(903, now);
    cluster.run(10);
    long next = put(1, "a", "new");
    assertTrue(lost < now && now < next && next < 1L << 53);
    assertEquals("a=new<kept", afterKept.news());
    assertEquals("a=new<kept", afterNow.news());
    assertEquals(List.of(next), afterNow.versions);
  }

  @Test
  void theJumpOutlivesItsEntryInSnapshotsAndTransfers() {
    loseWritesAndRefound();
    long last = 0;
    while (survivor.kernel.view(1).firstIndex() < lost) {
      last = put(1, "a", "v".repeat(8_000));
    }
    cluster.restart(survivor);
    cluster.run(1_000);
    MiniServer joined = operator.join(1);
    cluster.restart(joined);
    operator.settle(1);
    assertEquals("", survivor.halted + joined.halted);
    assertTrue(put(joined.node, "b", "new") > last && last > 1L << 50);
    cluster.run(200);
    assertEquals(survivor.digest(1), joined.digest(1));
  }

  @Test
  void writesOfADeposedLeaderStayWithoutTheNumbersThatItsSuccessorGave() {
    begin();
    cluster.fate =
        (sender, receiver, frame) ->
            sender != 1 && PeerFrame.kind(frame, 0) == PeerFrame.PRE_VOTE ? 0 : 1;
    cluster.restart(cluster.elect(1));
    cluster.run(1_000);
    assertEquals(survivor, cluster.elect(1));
    MiniClient deposed = new MiniClient(cluster, survivor, 901);
    long session = deposed.newSession();
    MiniTransaction.run(deposed, "LOCK lock #60000");
    long holder = version(1, "lock");
    long sure = survivor.kernel.view(1).lastIndex();
    cluster.isolate(survivor);
    MiniTransaction.send(deposed, session, 1, 1, "PUT b never");
    MiniTransaction.send(deposed, "LOCK lock #60000");
    MiniTransaction.send(deposed, "GRANT lease - #60000");
    cluster.run(1_000);
    assertEquals(sure + 3, survivor.kernel.view(1).lastIndex());
    for (int i = 0; i < 5; i++) {
      lost = put(2, "b", "lost");
    }
    cluster.kill(cluster.server(2));
    cluster.kill(cluster.server(3));
    cluster.healAll();
    refound();

    assertTrue(version(1, "b") > lost, "a lost write had that version");
    assertEquals(kept, version(1, "a"));
    MiniClient client = operator.client(1);
    assertEquals("THEN never -", MiniTransaction.run(client, "GET b; GET lease"));
    assertEquals("LEASE_ENDED 0", MiniTransaction.run(client, "LEASE lease #" + (sure + 3)));
    assertEquals("THEN #0", MiniTransaction.run(client, "RENEW_LOCK lock #" + holder));
    assertEquals("THEN absent", MiniTransaction.run(client, "RENEW_LOCK lock #" + (sure + 2)));
    MiniTransaction.send(client, session, 1, 1, "PUT b never");
    String repeated = client.text();
    assertTrue(repeated.startsWith("SESSION_EXPIRED"), repeated);
    cluster.run(61_000);
    assertEquals("THEN absent", MiniTransaction.run(client, "GET lease"));
  }

  @Test
  void aServerThatJoinedTheLostOnesIsRefusedAndOneThatJoinsTheSurvivorsIsNot() {
    begin();
    cluster.kill(survivor);
    cluster.run(1_000);
    MiniServer ofLost = operator.join(2);
    cluster.restart(ofLost);
    cluster.await(() -> ofLost.kernel.claim().lineage() != 0, "it knows its cluster");
    cluster.run(10);
    HandshakeClaim givenUp = cluster.server(2).kernel.claim();
    for (int node = 2; node <= 4; node++) {
      cluster.kill(cluster.server(node));
    }
    cluster.restart(survivor);
    refound();
    cluster.run(100);
    cluster.restart(survivor);
    cluster.restart(ofLost);
    assertFalse(cluster.connected(1, 4));
    HandshakeClaim own = survivor.kernel.claim();
    assertEquals("", own.rejectionReason(givenUp), "it must hear that it has left");
    assertEquals(
        "",
        own.rejectionReason(
            new HandshakeClaim(
                4, 1L << 40, 1, own.identity(), 0, List.of(), false, RecentBoots.NONE)));
  }
}
