package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserRules;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the simulator's users do not reach: invalid tables, and shares besides sessions. */
final class UsersTest {
  private static final String NOT_ALLOWED = "REFUSED: not allowed";
  private static final String CHANGES = "0x" + Integer.toHexString(ClientAnswer.CHANGES);
  private static final Secret TOKEN = new Secret(Secret.Kind.TOKEN, "digest");

  private final MiniCluster cluster =
      new MiniCluster(1, 1, Configs.SMALL.but().sessions(1000).build());
  private long connections;

  private MiniClient connect(Principal who) {
    MiniServer server = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, server, ++connections);
    server.kernel.identified(cluster.now, connections, who);
    return client;
  }

  private MiniClient at(int place) {
    return connect(new Principal(Principal.DEFAULT_USER, 0, place, false));
  }

  private MiniClient asServer() {
    return connect(new Principal(Principal.SERVER, 0, 0, false));
  }

  private String replace(long version, UserTable next) {
    return asServer()
        .ask(ClientCommand.SET_USERS, new Payload().u64(version).raw(UserCodec.encode(next)));
  }

  static UserTable withAdmin(UserTable table) {
    return table.with(
        table.newUser("anna").withRoles(List.of("admin")).withSecrets(List.of(TOKEN)));
  }

  private static UserTable closed(UserTable table) {
    return table.with(table.users().getFirst().withRoles(List.of()));
  }

  @Test
  void usersNeedAnAdmin() {
    assertBegins("REFUSED: no user would be left", replace(0, closed(UserTable.OPEN)));
    assertEquals("CAS_FAILED", replace(7, withAdmin(UserTable.OPEN)));
    assertEquals("OK", replace(0, closed(withAdmin(UserTable.OPEN))));
    cluster.restartAll();
    cluster.run(500);
    assertBegins(NOT_ALLOWED, at(1).read("k"));
    assertEquals("NOT_FOUND", connect(new Principal(1, TOKEN.id(), 1, false)).read("k"));
    assertBegins(NOT_ALLOWED, connect(new Principal(1, TOKEN.id() + 1, 1, false)).read("k"));
  }

  @Test
  void theTokenOfAWatchIsNoPartOfItsKey() {
    UserTable table =
        withAdmin(UserTable.OPEN)
            .with(new RoleRow("r", List.of(new Grant(Permission.READ, 0, "ab"))));
    assertEquals("OK", replace(0, table.with(table.users().getFirst().withRoles(List.of("r")))));
    long token = (long) 'b' << 56;
    assertEquals(CHANGES, at(1).ask(ClientCommand.WATCH, MiniWatch.ofTicket("ab", token)));
    assertBegins(NOT_ALLOWED, at(1).ask(ClientCommand.WATCH, MiniWatch.ofTicket("a", token)));
  }

  @Test
  void anAtomicScanShowsOnlyThePermittedPrefix() {
    asServer().write("ab1", "old");
    asServer().write("ab2", "old");
    UserTable table =
        withAdmin(UserTable.OPEN)
            .with(new RoleRow("r", List.of(new Grant(Permission.READ, 0, "ab"))));
    assertEquals("OK", replace(0, table.with(table.users().getFirst().withRoles(List.of("r")))));
    ByteBuffer rest = ByteBuffer.allocate(0);
    List<String> keys = new ArrayList<>();
    do {
      assertBegins(NOT_ALLOWED, at(1).ask(ClientCommand.SCAN, atomicScan("a", rest)));
      MiniClient reader = at(1);
      reader.send(ClientCommand.SCAN, atomicScan("ab", rest));
      ByteBuffer page = reader.frame().position(ClientFrame.HEADER_BYTES + Long.BYTES + 1);
      for (int left = page.getInt(); left > 0; left--) {
        keys.add(MiniClient.string(page));
        page.getLong(); // the TTL
      }
      rest = ByteBuffer.allocate(page.getInt()).put(page).flip();
      asServer().write("aa", "secret");
      asServer().write("ab0", "new");
      asServer().write("ac", "secret");
    } while (rest.hasRemaining());
    assertEquals(List.of("ab1", "ab2", "ab0"), keys);
  }

  private static Payload atomicScan(String prefix, ByteBuffer continuation) {
    Payload head = new Payload().u64(1).u8(ScanRange.ATOMIC).u32(1).string(prefix);
    return head.string("").string("").u32(continuation.capacity()).raw(continuation.duplicate());
  }

  @Test
  void aRestartedNodeServesNoStrangerWhileItReplaysItsLog() {
    MiniClient writer = asServer();
    for (int i = 0; i < 300; i++) {
      writer.write("k" + i, "v".repeat(8000));
      if (i == 150) {
        assertEquals("OK", replace(0, closed(withAdmin(UserTable.OPEN))));
      }
    }
    MiniServer server = cluster.server(1);
    server.boot();
    List<MiniClient> strangers = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      strangers.add(new MiniClient(cluster, server, ++connections));
      strangers.getLast().send(ClientCommand.GET_MAP);
      cluster.step();
    }
    for (MiniClient stranger : strangers) {
      ByteBuffer answer = stranger.frame();
      assertEquals(ClientAnswer.ERROR, ClientFrame.command(answer, 0));
    }
    assertBegins(NOT_ALLOWED, at(1).read("k"));
  }

  @Test
  void aRestartedNodeCatchesUpWithTheUsersUnlessItIsAlone() {
    MiniCluster three = MiniCluster.elected(3, 1, Configs.SMALL);
    MiniServer follower = three.follower(0);
    MiniServer leader = three.elect(0);
    MiniClient admin = new MiniClient(three, leader, 1);
    leader.kernel.identified(three.now, 1, new Principal(Principal.SERVER, 0, 0, false));
    UserTable open = withAdmin(UserTable.OPEN);
    assertEquals(
        "OK", admin.ask(ClientCommand.SET_USERS, new Payload().u64(0).raw(UserCodec.encode(open))));
    three.run(500);
    three.isolate(follower);
    Payload revocation =
        new Payload().u64(leader.kernel.users().version()).raw(UserCodec.encode(closed(open)));
    assertEquals("OK", admin.ask(ClientCommand.SET_USERS, revocation));

    three.restart(follower);
    three.await(() -> follower.kernel.users().isSure(), "its own users");
    assertEquals(open, follower.kernel.users().table());

    three.restart(follower);
    three.run(20);
    three.healAll();
    three.await(() -> follower.kernel.users().isSure(), "the leader's users");
    assertEquals(closed(open), follower.kernel.users().table());
  }

  @Test
  void onlyAStoredTableWithoutLoginsCountsAsOpen() {
    MiniCluster one = MiniCluster.elected(1, 1, Configs.SMALL);
    MiniServer server = one.elect(0);
    assertFalse(server.kernel.users().isAccessOpen(), "a lost table looks like none");
    for (UserTable table : List.of(UserTable.OPEN, withAdmin(UserTable.OPEN))) {
      Payload change =
          new Payload().u64(server.kernel.users().version()).raw(UserCodec.encode(table));
      assertEquals("OK", new MiniClient(one, server, 1).ask(ClientCommand.SET_USERS, change));
      one.run(100);
      one.restart(server);
      one.elect(0);
      assertEquals(!table.hasLogins(), server.kernel.users().isAccessOpen());
    }
  }

  @Test
  void aRestartedNodeWithoutUsersReportsThatOnlyAfterItHasCaughtUp() {
    MiniCluster three = MiniCluster.elected(3, 1, Configs.SMALL);
    MiniServer follower = three.follower(0);
    three.run(500);
    three.isolate(follower);
    three.restart(follower);
    three.run(20);
    MiniClient endpoint = new MiniClient(three, follower, 1);
    assertEquals(
        ErrorCause.USERS_LOADING.message(), endpoint.ask(ClientCommand.GET_USERS, new Payload()));

    three.healAll();
    three.await(() -> !follower.kernel.users().isCatchingUp(), "the leader's log");
    assertNotEquals(
        ErrorCause.USERS_LOADING.message(), endpoint.ask(ClientCommand.GET_USERS, new Payload()));
  }

  @Test
  void aUserWithAPrefixOfAHistoryReachesNoOtherKeyOrLease() {
    MiniHistory history = new MiniHistory(cluster, 0);
    history.ok(MiniHistory.clause(RevisionClause.GRANT, 7, 60_000));
    UserTable table =
        withAdmin(UserTable.OPEN)
            .with(new RoleRow("in", List.of(new Grant(Permission.WRITE, history.id, "in"))));
    assertEquals("OK", replace(0, table.with(table.users().getFirst().withRoles(List.of("in")))));
    history.client = at(1);
    history.ok(MiniHistory.clause(RevisionClause.GRANT, 8, 60_000));
    history.write(MiniHistory.put("in1", "", 8), MiniHistory.delete("in", "io"));
    assertEquals(
        RevisionAnswer.NO_LEASE,
        history.ask(MiniHistory.clause(RevisionClause.REVOKE, 7, 0)).status());
    for (String clause :
        List.of(
            MiniHistory.range("in", "ip", 0, 0),
            MiniHistory.range("in", MiniHistory.ENDLESS, 0, 0),
            MiniHistory.changes("i", 1, 0),
            MiniHistory.transact(MiniHistory.when("", "", MiniHistory.put("out", "", 0))),
            MiniHistory.clause(RevisionClause.COMPACT, 1, 0),
            MiniHistory.clause(RevisionClause.DROP, 0, 0))) {
      history.send(clause);
      assertBegins(NOT_ALLOWED, history.client.text());
    }
  }

  @Test
  void invalidTablesAreNamed() {
    UserTable one = withAdmin(UserTable.OPEN);
    UserRow anna = one.users().getLast();
    Map.of(
            "a new user needs a new id",
                one.with(new UserRow(anna.id(), "ben", List.of(), List.of())),
            "there is a user 'anna' already", withAdmin(one),
            "a token or a certificate", one.with(one.newUser("ben").withSecrets(List.of(TOKEN))),
            "the name of a user", one.with(one.newUser("b n")),
            "the user 'anna' would have a role", one.with(anna.withRoles(List.of("missing"))),
            "the role 'admin'", one.with(new RoleRow("admin", List.of())),
            "the ids of users", UserTable.OPEN)
        .forEach((words, next) -> assertBegins(words, UserRules.problem(one, next)));
  }

  @Test
  void onlyAWholeTableIsRead() {
    UserTable table =
        withAdmin(UserTable.OPEN)
            .with(new RoleRow("r", List.of(new Grant(Permission.WRITE, 3, "\u00ff:"))));
    ByteBuffer bytes = UserCodec.encode(table);
    assertEquals(table, UserCodec.decode(bytes, 0, bytes.remaining()));
    for (int length = 0; length < bytes.remaining(); length++) {
      assertNull(UserCodec.decode(bytes, 0, length));
    }
  }

  private static String watch(MiniClient client, int key) {
    client.send(
        ClientCommand.WATCH, MiniWatch.payload("k".repeat(1000) + key, MiniWatch.NOW, 4096));
    return client.text();
  }

  @Test
  void oneCallerLeavesWatchesToOthers() {
    List<MiniClient> greedy = new ArrayList<>();
    int key = 0;
    do {
      greedy.add(at(1));
      key = 0;
      while (watch(greedy.getLast(), key).equals(CHANGES)) {
        key++;
      }
    } while (key > 0);
    assertBegins("BUSY: this caller has its share", watch(at(1), 0));
    assertEquals(CHANGES, watch(at(2), 0));
    greedy.getFirst().close();
    assertEquals(CHANGES, watch(at(1), 0));
  }

  @Test
  void oneCallerLeavesFetchesToOthers() {
    MiniClient greedy = at(1);
    greedy.write("k", "v");
    ByteBuffer offer;
    do {
      greedy.send(ClientCommand.SAVE_SNAPSHOT, MiniClient.saving(1, 1));
      offer = greedy.frame();
    } while (ClientFrame.command(offer, 0) != ClientAnswer.SNAPSHOT);
    long snapshot = SnapshotOffer.sequence(offer, ClientFrame.HEADER_BYTES);
    Payload piece =
        new Payload().u64(1).u64(snapshot).u64(0).u64(Sectors.payloadCapacity(Sectors.BLOCK_BYTES));
    MiniClient other = at(2);
    for (int i = 0; i < 2 * Transfers.MOST_CLIENTS_WAITING; i++) {
      greedy.send(ClientCommand.FETCH_SNAPSHOT, piece);
    }
    other.send(ClientCommand.FETCH_SNAPSHOT, piece);
    assertEquals(ClientAnswer.PIECE, ClientFrame.command(other.frame(), 0));
  }
}
