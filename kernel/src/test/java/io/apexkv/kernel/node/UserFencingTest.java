package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that has missed a change of the users serves no client until it has caught up. */
final class UserFencingTest {
  private static final String LOADING = ErrorCause.USERS_LOADING.message();
  private static final UserTable OPEN = UsersTest.withAdmin(UserTable.OPEN);
  private static final int GRACE_MILLIS = 1_010;

  private final MiniCluster cluster = new MiniCluster(3, 1, Configs.SMALL);
  private final MiniServer away = followerOfBothGroups();
  private final MiniServer leader = cluster.elect(1);
  private long connections = 100;

  private MiniServer followerOfBothGroups() {
    int first = cluster.elect(0).node;
    int second = cluster.elect(1).node;
    return cluster.server(first == second ? first % 3 + 1 : 6 - first - second);
  }

  private MiniClient anonymous() {
    return MiniClient.ordered(cluster, away, ++connections);
  }

  private MiniClient asServer(MiniServer at) {
    MiniClient client = MiniClient.ordered(cluster, at, ++connections);
    at.kernel.identified(cluster.now, connections, new Principal(Principal.SERVER, 0, 0, false));
    return client;
  }

  private void setUsers(UserTable table) {
    Payload change =
        new Payload().u64(leader.kernel.users().version()).raw(UserCodec.encode(table));
    assertEquals("OK", asServer(leader).ask(ClientCommand.SET_USERS, change));
  }

  private void restrictAndWrite() {
    setUsers(OPEN.withDefaultOff());
    cluster.run(GRACE_MILLIS);
    asServer(leader).write("k", "secret");
  }

  private void dropGroupZeroTo(MiniServer server) {
    cluster.fate = (_, receiver, frame) -> receiver == server.node && isOfGroupZero(frame) ? 0 : 1;
  }

  private static boolean isOfGroupZero(ByteBuffer frame) {
    return PeerFrame.kind(frame, 0) == PeerFrame.APPEND && PeerFrame.group(frame, 0) == 0;
  }

  private void pause(Runnable meanwhile) {
    long pausedAt = cluster.now;
    away.isDead = true;
    meanwhile.run();
    away.isDead = false;
    away.kernel.time(cluster.now, away.wallMillis());
    away.kernel.missed(cluster.now, cluster.now - pausedAt);
  }

  private String read(int flags) {
    MiniClient client = anonymous();
    client.send(ClientCommand.GET, ClientFrame.FLAG_REDIRECT | flags, new Payload().string("k"));
    return client.text();
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void oldPermissionsReachNoNewData(boolean hadTable, boolean restarts) {
    if (hadTable) {
      setUsers(OPEN);
    }
    asServer(leader).write("k", "old");
    cluster.run(200);
    cluster.isolate(away);
    if (restarts) {
      cluster.restart(away);
      cluster.run(6_000);
    }
    restrictAndWrite();
    if (!restarts) {
      assertEquals("old", read(ClientFrame.FLAG_STALE));
    }
    MiniWatch watch = new MiniWatch(cluster, away, ++connections, "k", MiniWatch.NOW, 1_000);
    long watcher = connections;
    assertEquals("", watch.news());

    dropGroupZeroTo(away);
    long index = leader.kernel.view(1).appliedIndex();
    cluster.await(() -> away.kernel.view(1).appliedIndex() >= index, "group 1's entries");
    assertTrue(away.orders.contains("close " + watcher));
    assertEquals("", watch.news());
    assertEquals(LOADING, anonymous().read("k"));
    assertEquals(LOADING, read(ClientFrame.FLAG_STALE));
    assertEquals(LOADING, read(ClientFrame.FLAG_REPLICA));
    assertEquals(LOADING, asServer(away).ask(ClientCommand.GET_USERS, new Payload()));
    assertEquals("secret", asServer(away).read("k"));

    cluster.run(10_000);
    assertEquals(LOADING, read(ClientFrame.FLAG_STALE));
    cluster.isolate(away);
    pause(() -> cluster.run(2 * GRACE_MILLIS));
    cluster.run(5);
    assertEquals(LOADING, read(ClientFrame.FLAG_STALE));
    cluster.run(10_000);
    assertEquals(LOADING, read(ClientFrame.FLAG_STALE));

    cluster.healAll();
    cluster.run(1_000);
    assertBegins("REFUSED", anonymous().read("k"));
  }

  @Test
  void aFenceSurvivesARestartUntilTheNodeHasCaughtUp() {
    dropGroupZeroTo(away);
    restrictAndWrite();
    cluster.run(200);
    cluster.isolate(away);
    cluster.restart(away);
    cluster.run(6_000);
    assertEquals(LOADING, read(ClientFrame.FLAG_STALE));

    cluster.healAll();
    cluster.reconnect(away);
    cluster.run(1_000);
    assertBegins("REFUSED", anonymous().read("k"));
    assertEquals(0, StrangerTest.superblock(away).logNotes().fenceIndex());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLogTakesNoNewDataBeforeTheFenceOrTheTableIsDurable(boolean missesTable) {
    cluster.run(1_000);
    if (missesTable) {
      dropGroupZeroTo(away);
    }
    away.superblockHangs = true;
    setUsers(OPEN.withDefaultOff());
    cluster.run(GRACE_MILLIS / 2);
    asServer(leader).write("k", "old");
    cluster.run(GRACE_MILLIS);
    long durable = away.kernel.view(1).durableIndex();
    assertEquals(leader.kernel.view(1).lastIndex(), durable);

    asServer(leader).write("k", "secret");
    cluster.run(200);
    assertTrue(away.kernel.view(1).lastIndex() > durable);
    assertEquals(durable, away.kernel.view(1).durableIndex());
  }

  @Test
  void theLeaderRefusesWhatAPausedNodeForwardsFirst() {
    MiniClient client = anonymous();
    pause(this::restrictAndWrite);
    cluster.fate = (_, receiver, _) -> receiver == away.node ? 0 : 1;
    client.put("k", "anonymous");
    cluster.run(100);
    assertEquals("secret", asServer(leader).read("k"));
  }

  @Test
  void aRestartedPeerFencesWithoutAGracePeriod() {
    cluster.isolate(away);
    restrictAndWrite();
    cluster.restartAll();
    cluster.run(100);
    assertNotNull(away.kernel.users().table());
    dropGroupZeroTo(away);
    cluster.reconnect(away);
    cluster.run(600);
    assertNull(away.kernel.users().table());
  }

  @Test
  void aHealthyNodeIsNeverFenced() {
    MiniClient client = anonymous();
    for (int i = 0; i < 30; i++) {
      client.put("k", "v");
      setUsers(OPEN);
      assertEquals("OK", client.text());
      cluster.run(100);
    }
    assertEquals(List.of(), away.orders);
  }

  @Test
  void aNodeThatHasMissedNothingServesWithoutGroupZero() {
    setUsers(OPEN);
    cluster.run(200);
    cluster.isolate(away);
    cluster.run(6_000);
    dropGroupZeroTo(away);
    cluster.run(500);
    anonymous().write("k", "new");
  }

  @Test
  void aMinimumThatGroupZeroHasLostExpires() {
    assertTrue(away.kernel.users().fence().heard(9, 1_000_000));
    cluster.run(500);
    assertEquals(LOADING, anonymous().read("k"));
    assertFalse(leader.kernel.users().isCatchingUp(), "a minimum is not passed on");
    cluster.run(GRACE_MILLIS);
    anonymous().write("k", "v");
  }

  @Test
  void onlyTheLeaderOfGroupZeroWithdrawsAMinimum() {
    cluster.isolate(away);
    cluster.run(1_000);
    away.kernel.users().fence().heard(leader.node, 1_000_000);
    for (int i = 0; i < 3; i++) {
      cluster.run(GRACE_MILLIS);
      assertFalse(away.kernel.users().fence().heard(leader.node, 0));
    }
    assertNull(away.kernel.users().table());
  }

  @Test
  void aSoleSurvivorServesAfterARefound() {
    dropGroupZeroTo(away);
    restrictAndWrite();
    assertNull(away.kernel.users().table());
    int[] lost = IntStream.of(1, 2, 3).filter(node -> node != away.node).toArray();
    IntStream.of(lost).mapToObj(cluster::server).forEach(cluster::kill);
    cluster.run(1_000);
    Payload refound = new Payload().u64(0).u64(50).u64(lost[0]).u64(lost[1]);
    assertEquals("OK", asServer(away).ask(ClientCommand.REFOUND, refound));
    cluster.await(() -> away.kernel.users().isSure(), "the survivor's users");
  }
}
