package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Once a superblock says that anonymous clients are restricted, no crash admits them again. */
final class RestrictedAccessTest {
  private static final int CRASH_POINTS = 12;
  private static final UserTable CLOSED = UsersTest.withAdmin(UserTable.OPEN).withDefaultOff();
  private static final UserTable REOPENED = CLOSED.with(UserTable.OPEN.users().getFirst());

  private static MiniCluster cluster(int size) {
    MiniCluster cluster = MiniCluster.elected(size, 1, Configs.SMALL);
    cluster.electAll();
    return cluster;
  }

  private static void setUsers(MiniCluster cluster, UserTable table, int steps) {
    MiniServer leader = cluster.elect(0);
    new MiniClient(cluster, leader, 1).send(ClientCommand.SET_USERS, changeTo(table, leader));
    cluster.run(steps);
  }

  private static Payload changeTo(UserTable table, MiniServer leader) {
    return new Payload().u64(leader.kernel.users().version()).raw(UserCodec.encode(table));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCrashBetweenTwoCopiesOfTheSuperblock(boolean hadOpenTable) {
    int restricted = 0;
    for (int steps = 0; steps < CRASH_POINTS; steps++) {
      MiniCluster three = cluster(3);
      if (hadOpenTable) {
        setUsers(three, UserTable.OPEN, 200);
      }
      MiniServer server = three.elect(0);
      setUsers(three, CLOSED, steps);
      if (StrangerTest.superblock(server).has(Superblock.ACCESS_RESTRICTED)) {
        restricted++;
        three.isolate(server);
        three.restart(server);
        three.run(3000);
        assertNotEquals(UserTable.OPEN, server.kernel.users().table(), "step " + steps);
      }
    }
    assertTrue(restricted > 0);
  }

  @Test
  void aCrashWhileARefoundTruncatesTheLog() {
    for (int steps = 0; steps < CRASH_POINTS; steps++) {
      MiniCluster one = cluster(1);
      MiniServer server = loseTheRestriction(one);
      refound(one, 50, steps);
      one.restartAll();
      one.run(1000);
      refound(one, 60, 3000);
      assertTrue(server.kernel.users().version() > 0, "the open table has survived");
      assertNull(server.kernel.users().table(), "step " + steps);
    }
  }

  @Test
  void aLaterTableEndsTheRestrictionOfANodeThatWasDown() {
    MiniCluster three = cluster(3);
    setUsers(three, CLOSED, 200);
    MiniServer follower = three.follower(0);
    three.kill(follower);
    changeAsServer(three, REOPENED, 4);
    three.restart(follower);
    three.await(() -> REOPENED.equals(follower.kernel.users().table()), "the new table");
    three.run(100);
    assertEquals(0, StrangerTest.superblock(follower).logNotes().restrictionIndex());
  }

  /** Its superblock has only the first restriction, and its log ends with the open table. */
  @Test
  void aFollowerThatCrashedBetweenTwoRestrictionsIsFenced() {
    MiniCluster three = cluster(3);
    setUsers(three, CLOSED, 200);
    MiniServer follower = three.follower(0);
    follower.superblockHangs = true;
    changeAsServer(three, REOPENED, 4);
    three.await(() -> REOPENED.equals(follower.kernel.users().table()), "the open table");
    three.kill(follower);
    follower.superblockHangs = false;
    assertTrue(StrangerTest.superblock(follower).has(Superblock.ACCESS_RESTRICTED));
    long openVersion = follower.kernel.users().version();
    changeAsServer(three, CLOSED, 5);
    three.run(3000);

    three.lose(PeerFrame.APPEND);
    three.restart(follower);
    for (int step = 0; step < 10_000; step++) {
      three.step();
      assertNull(follower.kernel.users().table(), "step " + step);
    }
    assertEquals(openVersion, follower.kernel.view(0).lastIndex());
    three.healAll();
    three.await(() -> follower.kernel.users().table() != null, "it serves");
    assertEquals(CLOSED, follower.kernel.users().table());
  }

  private static void changeAsServer(MiniCluster cluster, UserTable table, long connection) {
    MiniServer leader = Objects.requireNonNull(cluster.leader(0));
    MiniClient admin = new MiniClient(cluster, leader, connection);
    leader.kernel.identified(cluster.now, connection, new Principal(Principal.SERVER, 0, 0, false));
    assertEquals("OK", admin.ask(ClientCommand.SET_USERS, changeTo(table, leader)));
  }

  /** The log keeps an open table of an earlier term. */
  private static MiniServer loseTheRestriction(MiniCluster one) {
    MiniServer server = one.server(1);
    setUsers(one, UserTable.OPEN, 200);
    new MiniClient(one, server, 2).write("lost", "<lost>");
    one.restartAll();
    one.electAll();
    setUsers(one, CLOSED, 200);
    assertEquals(CLOSED, server.kernel.users().table());
    server.kernel.admin(one.now, AdminOrder.DRAIN);
    one.await(() -> server.traced("DRAINED") > 0, "it has stopped");
    RefoundAfterDamageTest.damageLog(server, false);
    one.restartAll();
    one.run(1000);
    return server;
  }

  private static void refound(MiniCluster one, long term, int steps) {
    MiniClient operator = new MiniClient(one, one.server(1), term);
    one.server(1).kernel.identified(one.now, term, new Principal(Principal.SERVER, 0, 0, false));
    operator.send(
        ClientCommand.REFOUND, new Payload().u64(0).u64(term).u64(1 | GroupReport.DAMAGED_SERVER));
    one.run(steps);
  }
}
