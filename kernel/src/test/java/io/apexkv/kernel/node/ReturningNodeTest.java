package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.PeerFrame;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that was away for long uses no other group until group 0 has updated its users. */
final class ReturningNodeTest {
  private static final String LOADING = ErrorCause.USERS_LOADING.message();
  private static final UserTable OPEN = UsersTest.withAdmin(UserTable.OPEN);

  private final MiniCluster cluster = new MiniCluster(3, 1, Configs.SMALL);
  private final MiniServer away = followerOfBothGroups();
  private final MiniServer leader = cluster.elect(1);
  private long connections;

  private MiniServer followerOfBothGroups() {
    cluster.raiseLevel(ClusterLevel.FOUR);
    int first = cluster.elect(0).node;
    int second = cluster.elect(1).node;
    return cluster.server(first == second ? first % 3 + 1 : 6 - first - second);
  }

  @BeforeEach
  void storeAnOpenTable() {
    setUsers(OPEN);
    asServer(leader).write("k", "old");
    cluster.run(200);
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

  private void leave(boolean restarts) {
    cluster.isolate(away);
    if (restarts) {
      cluster.restart(away);
    }
    cluster.run(6_000);
  }

  private void restrictAndWrite() {
    setUsers(OPEN.withDefaultOff());
    asServer(leader).write("k", "secret");
  }

  /** Group 0's heartbeats arrive, but not its entries. */
  private void returnWithoutTheUsers() {
    cluster.fate =
        (_, receiver, frame) ->
            receiver == away.node
                    && PeerFrame.kind(frame, 0) == PeerFrame.APPEND
                    && PeerFrame.group(frame, 0) == 0
                ? 0
                : 1;
    long index = leader.kernel.view(1).appliedIndex();
    cluster.await(() -> away.kernel.view(1).appliedIndex() >= index, "group 1's entries");
  }

  private String read(int flags) {
    MiniClient client = anonymous();
    client.send(ClientCommand.GET, ClientFrame.FLAG_REDIRECT | flags, new Payload().string("k"));
    return client.text();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oldPermissionsReachNoNewData(boolean restarts) {
    leave(restarts);
    restrictAndWrite();
    if (!restarts) {
      assertEquals("old", read(ClientFrame.FLAG_STALE));
    }
    MiniWatch watch = new MiniWatch(cluster, away, ++connections, "k", MiniWatch.NOW, 1_000);
    assertEquals("", watch.news());
    MiniClient waiting = anonymous();
    waiting.put("k", "anonymous");

    returnWithoutTheUsers();
    assertBegins("NO_LEADER", waiting.text());
    assertEquals(LOADING, anonymous().read("k"));
    assertEquals(LOADING, read(ClientFrame.FLAG_STALE));
    assertEquals(LOADING, read(ClientFrame.FLAG_REPLICA));
    assertEquals(
        LOADING, anonymous().ask(ClientCommand.SAVE_SNAPSHOT, new Payload().u64(1).u64(1)));
    assertEquals(LOADING, asServer(away).ask(ClientCommand.GET_USERS, new Payload()));
    assertEquals("", watch.news());

    cluster.isolate(away);
    cluster.run(1_000);
    assertBegins("NO_LEADER", read(ClientFrame.FLAG_STALE));
    assertEquals("", watch.news());

    cluster.healAll();
    cluster.run(1_000);
    assertBegins("REFUSED", anonymous().read("k"));
    assertEquals("secret", asServer(away).read("k"));
  }

  @Test
  void aRequestFromEarlyInTheIsolationIsNotForwarded() {
    cluster.isolate(away);
    restrictAndWrite();
    cluster.run(timeoutMillis() * 3 / 4);
    MiniClient waiting = anonymous();
    waiting.put("k", "anonymous");
    cluster.await(() -> away.kernel.users().isOutdated(), "the timeout");
    assertFalse(waiting.hasAnswer());
    returnWithoutTheUsers();
    cluster.run(200);
    assertEquals("secret", asServer(leader).read("k"));
  }

  @Test
  void aPausedNodeIsOutdatedFromItsFirstBatchOn() {
    pause(10);
    assertEquals("old", anonymous().read("k"));
    pause(timeoutMillis());
    assertEquals(LOADING, anonymous().read("k"));
    cluster.run(1_200);
    assertEquals("old", anonymous().read("k"));
  }

  @Test
  void theLeadersFromBeforeAPauseAreNoReturn() {
    cluster.isolate(away);
    pause(timeoutMillis());
    cluster.run(timeoutMillis() + 50);
    assertTrue(away.kernel.users().isOutdated());
  }

  @Test
  void aSoleServerServesAtOnceAfterAPause() {
    MiniCluster one = MiniCluster.elected(1, 1, Configs.SMALL);
    one.raiseLevel(ClusterLevel.FOUR);
    MiniServer server = one.elect(0);
    MiniClient client = MiniClient.ordered(one, server, 1);
    Payload first = new Payload().u64(0).raw(UserCodec.encode(OPEN));
    assertEquals("OK", client.ask(ClientCommand.SET_USERS, first));
    server.kernel.missed(one.now, timeoutMillis() * MiniCluster.MILLI);
    client.write("k", "v");
  }

  @Test
  void aNewTermEndsTheWaitAfterALongOutage() {
    cluster.fate = (_, _, _) -> 0;
    cluster.run(6_000);
    cluster.healAll();
    cluster.elect(0);
    cluster.run(100);
    for (MiniServer server : cluster.servers) {
      assertFalse(server.kernel.users().isOutdated());
    }
  }

  private void pause(int millis) {
    away.isDead = true;
    cluster.run(millis);
    away.isDead = false;
    away.kernel.time(cluster.now, away.wallMillis());
    away.kernel.missed(cluster.now, millis * MiniCluster.MILLI);
  }

  private int timeoutMillis() {
    return (int) (away.config.timing().patienceNanos() / MiniCluster.MILLI);
  }

  @Test
  void aNodeWithoutATableReportsNoUsersUntilItHasCaughtUp() {
    MiniCluster three = MiniCluster.elected(3, 1, Configs.SMALL);
    three.raiseLevel(ClusterLevel.FOUR);
    MiniServer follower = three.follower(0);
    three.isolate(follower);
    three.run(6_000);
    MiniClient endpoint = new MiniClient(three, follower, 1);
    assertNotEquals(LOADING, endpoint.ask(ClientCommand.GET_USERS, new Payload()));
    three.healAll();
    three.await(() -> follower.kernel.view(1).leaderReplica() != 0, "a leader");
    assertEquals(LOADING, endpoint.ask(ClientCommand.GET_USERS, new Payload()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatHasMissedNothingServesAgain(boolean restarts) {
    leave(restarts);
    MiniWatch watch = new MiniWatch(cluster, away, ++connections, "k", MiniWatch.NOW, 1_000);
    cluster.healAll();
    cluster.run(1_200);
    anonymous().write("k", "new");
    assertTrue(watch.news().endsWith("k=new<old"));
  }

  @Test
  void theOtherGroupsOutliveGroupZero() {
    leave(true);
    setUsers(OPEN);
    asServer(leader).write("k", "new");
    returnWithoutTheUsers();
    assertTrue(away.kernel.users().isRejoining());
    cluster.run(4_100);
    assertEquals("new", anonymous().read("k"));

    cluster.isolate(away);
    cluster.run(1_000);
    returnWithoutTheUsers();
    assertFalse(away.kernel.users().isOutdated(), "a short isolation starts no new wait");
  }
}
