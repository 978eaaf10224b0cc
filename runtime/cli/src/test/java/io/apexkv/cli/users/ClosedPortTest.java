package io.apexkv.cli.users;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.NodeInfo;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.LoginFailure;
import io.apexkv.server.access.RemoteCaller;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A node's port that etcd's authentication has closed. */
@Timeout(300)
class ClosedPortTest {
  private static final String ROOT_TOKEN = Secrets.newToken();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** As etcd's user root, and 'auth enable' below level 4. */
  private static UserTable withAuth(UserTable table, int keyspace) {
    String root = "etcd" + keyspace + ".root";
    return table
        .with(new RoleRow(root, List.of(new Grant(Permission.WRITE, keyspace, ""))))
        .with(new RoleRow("etcd" + keyspace + "-auth-enabled", List.of()))
        .with(
            table
                .newUser(root)
                .withRoles(List.of(root))
                .withSecrets(
                    List.of(Secrets.ofPassword("pw" + keyspace, 1), Secrets.ofToken(ROOT_TOKEN))));
  }

  @Test
  void thePortFollowsOneKeyspaceAndNobodyGainsAPermission() {
    UserTable enabled = withAuth(withAuth(UserTable.OPEN, 7), 8);
    assertTrue(enabled.permissionsOf(Principal.UNKNOWN).isUnlimited());
    assertFalse(logIn(enabled, "127.0.0.1", "etcd7.root", "pw7").isUnlimited());

    UserTable closed = ClosedPort.follow(ClosedPort.follow(enabled, 7), 8);
    assertEquals(closed, ClosedPort.follow(enabled, 8));
    assertFalse(closed.permissionsOf(Principal.UNKNOWN).has(Permission.READ));
    assertTrue(closed.permissionsOf(Principal.MEMBER).isUnlimited());
    assertTrue(logIn(closed, "127.0.0.1", "root", "pw8").isUnlimited());
    assertFalse(logIn(closed, "127.0.0.1", "etcd7.root", "pw7").isUnlimited());
    assertEquals(enabled, ClosedPort.follow(closed, 9));

    UserTable pending = enabled.with(new RoleRow("etcd8-peer-port-closing", List.of()));
    assertTrue(ClosedPort.isPending(pending, 8));
    assertNull(ClosedPort.of(pending));
    assertEquals(closed, ClosedPort.follow(pending, 8));

    UserTable restricted = closed.with(closed.users().getFirst().withRoles(List.of()));
    assertTrue(restricted.permissionsOf(Principal.UNKNOWN).isEmpty());
    assertTrue(restricted.permissionsOf(Principal.MEMBER).isEmpty());
    assertFalse(logIn(restricted, "127.0.0.1", "root", "pw8").has(Permission.MONITOR));
  }

  @Test
  void anonymousClientsKeepOnlySparedKeyspacesWithoutAuthentication() {
    ClosedPort port = new ClosedPort(7);
    UserTable closed = port.sparing(withAuth(UserTable.OPEN, 7), List.of(7, 8));
    assertEquals(closed, ClosedPort.follow(closed, 7));
    assertTrue(closed.admitsAnonymous(8));
    assertFalse(closed.admitsAnonymous(7));
    assertFalse(closed.admitsAnonymous(9));
    assertFalse(withAuth(closed, 8).admitsAnonymous(8));
    assertFalse(closed.withDefaultOff().admitsAnonymous(8));

    List<Grant> all = Stream.of(Permission.values()).map(Grant::of).toList();
    assertOnlyMonitors(closed.with(new RoleRow(port.role(), all)).permissionsOf(Principal.UNKNOWN));
  }

  private static void assertOnlyMonitors(@Nullable Permissions granted) {
    assertTrue(Objects.requireNonNull(granted).has(Permission.MONITOR));
    assertFalse(granted.has(Permission.READ));
  }

  @Test
  void aTokenThatAnEndpointHasDerivedIsRefused() {
    UserTable closed = ClosedPort.follow(withAuth(UserTable.OPEN, 7), 7);
    assertEquals(
        LoginFailure.ETCD_TOKEN, caller(closed, "127.0.0.1").logIn("", ROOT_TOKEN).finish());
  }

  @Test
  void onlyEtcdsUsersOfAClosedPortLogInWithoutTls() {
    UserTable open = withAuth(UserTable.OPEN, 7);
    open = open.with(open.newUser("anna").withSecrets(List.of(Secrets.ofPassword("own", 1))));
    UserTable closed = ClosedPort.follow(open, 7);
    String remote = "192.0.2.1";

    assertTrue(logIn(closed, remote, "root", "pw7").isUnlimited());
    assertEquals(LoginFailure.IN_PLAIN_TEXT, caller(closed, remote).logIn("anna", "own").finish());
    assertEquals(
        LoginFailure.IN_PLAIN_TEXT, caller(open, remote).logIn("etcd7.root", "pw7").finish());
  }

  @Test
  void aNodeThatAwaitsRestoredUsersAdmitsOnlyMembers() {
    AuthState node = new AuthState(Audit.NONE);
    node.setAwaitsUsers(true);
    node.update(UserTable.OPEN, true, KeyspaceTable.NONE);
    AuthContext anonymous = caller(node, "127.0.0.1");
    AuthContext member = caller(node, "127.0.0.1");
    member.becomeMember();
    assertTrue(anonymous.mustAuthenticate());
    assertEquals(Permissions.ALL, member.permissions());

    UserTable closed = ClosedPort.follow(withAuth(UserTable.OPEN, 7), 7);
    node.update(closed, true, KeyspaceTable.NONE);
    assertOnlyMonitors(anonymous.permissions());
  }

  @Test
  void anOpenPortAdmitsOnlyMembersFromBeyondLoopback() {
    AuthState node = new AuthState(Audit.NONE);
    node.setRemoteAnonymous(AuthState.RemoteAnonymous.MEMBERS);
    node.update(UserTable.OPEN, true, KeyspaceTable.NONE);
    AuthContext anonymous = caller(node, "192.0.2.1");
    assertTrue(anonymous.mustAuthenticate());
    assertTrue(anonymous.loginRequest().contains("--allow-plain-text"));
    assertEquals(Permissions.ALL, caller(node, "127.0.0.1").permissions());
    AuthContext member = caller(node, "192.0.2.1");
    assertTrue(member.mustAuthenticate());
    member.becomeMember();
    assertEquals(Permissions.ALL, member.permissions());

    UserTable closed = new ClosedPort(7).sparing(withAuth(UserTable.OPEN, 7), List.of(0));
    node.update(closed, true, KeyspaceTable.NONE);
    assertOnlyMonitors(anonymous.permissions());
  }

  @Test
  void aPortThatVerifiesServersAdmitsNoMemberFromBeyondLoopback() {
    AuthState node = new AuthState(Audit.NONE);
    node.setRemoteAnonymous(AuthState.RemoteAnonymous.NONE);
    node.update(UserTable.OPEN, true, KeyspaceTable.NONE);
    AuthContext member = caller(node, "192.0.2.1");
    member.becomeMember();
    assertTrue(member.mustAuthenticate());
    assertEquals(Permissions.ALL, caller(node, "127.0.0.1").permissions());
  }

  @Test
  void aMemberIsTrustedOnlyDuringARecovery() {
    AuthState node = new AuthState(Audit.NONE);
    node.update(UserTable.OPEN.withDefaultOff(), true, KeyspaceTable.NONE);
    node.setTrustsMembers(true);
    AuthContext member = caller(node, "127.0.0.1");
    member.becomeMember();
    assertEquals(Permissions.ALL, member.permissions());
    assertTrue(caller(node, "127.0.0.1").mustAuthenticate());

    node.setTrustsMembers(false);
    assertTrue(member.mustAuthenticate());
  }

  @Test
  void whereServersProveThemselvesAnAnnouncementMakesNoMember() {
    AuthState node = new AuthState(Audit.NONE);
    node.update(ClosedPort.follow(withAuth(UserTable.OPEN, 7), 7), true, KeyspaceTable.NONE);
    AuthContext client = certified(node);
    client.becomeMember();
    assertFalse(client.principal(false).isMember());
  }

  @Test
  void anOpenConnectionWithoutPermissionsFindsItsNewUser() {
    AuthState node = new AuthState(Audit.NONE);
    node.update(UserTable.OPEN, true, KeyspaceTable.NONE);
    AuthContext client = certified(node);
    assertEquals(Permissions.ALL, client.permissions());

    UserTable table = UserTable.OPEN.withDefaultOff();
    var user = table.newUser("a").withSecrets(List.of(Secrets.ofCertificate("a")));
    node.update(table.with(user.withRoles(List.of("monitor"))), true, KeyspaceTable.NONE);
    assertFalse(client.mustAuthenticate());
  }

  private static AuthContext certified(AuthState node) {
    return new AuthContext(
        node,
        new AuthContext.ConnectionInfo(
            new RemoteCaller(InetAddress.getLoopbackAddress(), "CN=a"),
            AuditEvent.EntryPoint.CLIENT,
            /* isPrivate= */ true,
            /* needsLogin= */ false,
            /* identifiesServers= */ true));
  }

  private static Permissions logIn(UserTable table, String address, String name, String password) {
    AuthContext caller = caller(table, address);
    assertNull(caller.logIn(name, password).finish());
    return table.permissionsOf(caller.principal(false));
  }

  private static AuthContext caller(UserTable table, String address) {
    AuthState node = new AuthState(Audit.NONE);
    node.update(table, true, KeyspaceTable.NONE);
    return caller(node, address);
  }

  private static AuthContext caller(AuthState node, String address) {
    return new AuthContext(
        node,
        ServerTls.NONE.connectionInfo(
            RemoteCaller.at(InetAddress.ofLiteral(address)), AuditEvent.EntryPoint.CLIENT, null));
  }

  @Test
  @Tag("full")
  void anonymousClientsOnlyMonitorInEveryProtocol(@TempDir Path directory) throws Exception {
    NodeSettings settings = RunningNode.formatted(directory, 1, RunningNode.members(1), 1);
    String address = settings.localAddress();
    NodeDialer member = NodeDialer.of(settings.tls());
    NodeConnector.configure(_ -> member);
    try (RunningNode _ = RunningNode.start(settings);
        ApexClient own = member.client(address).timeout(TIMEOUT).build();
        NodeConnection early = member.connection(address, TIMEOUT);
        NodeConnection stranger = NodeDialer.PLAIN.connection(address, TIMEOUT)) {
      own.put("out:a", "MARKED");
      while (!new AdminClient(member, address, TIMEOUT)
          .tryInfo()
          .orElse(NodeInfo.UNKNOWN)
          .is("cluster_level", Integer.toString(Compatibility.PROGRAM_LEVEL))) {
        Thread.sleep(50);
      }
      own.history("etcd").create();
      own.history("etcd").put("secret", "MARKED");
      early.users();
      stranger.users();
      String token = Secrets.newToken();
      UserTable closed = ClosedPort.follow(withAuth(UserTable.OPEN, 1), 1);
      UserRow anna = closed.newUser("anna").withSecrets(List.of(Secrets.ofToken(token)));
      new UserClient(List.of(address)).change(_ -> closed.with(anna));

      assertThrows(IOException.class, stranger::users);
      early.users();
      assertTrue(own.history("etcd").get("secret").isPresent());
      assertFalse(new AdminClient(member, address, TIMEOUT).checkpoint(Instant.EPOCH).isEmpty());
      assertHistoryIsRefused(address);
      assertNoLoginMakesAMember(address);

      List<String> wrong = new ArrayList<>();
      for (RightsTableTest.Row row : RightsTableTest.rows()) {
        if (!row.protocol().equals("http")) {
          String command = row.command().replaceAll("\\bK\\b", "out:a");
          command = command.replace("TOKEN", token);
          String answer = new Ask(settings.port(), 0, "").by(row.protocol(), command);
          boolean isRefused = RightsTableTest.REFUSAL.matcher(answer).find();
          if (answer.contains("MARKED") || isRefused == row.need().isMetBy("monitor", false)) {
            wrong.add(row + " gets " + answer);
          }
        }
      }
      assertEquals(List.of(), wrong);
    } finally {
      NodeConnector.configure(_ -> NodeDialer.PLAIN);
    }
  }

  private static void assertNoLoginMakesAMember(String address) throws IOException {
    String announcement = new String(ClientFrame.memberAnnouncement(), ISO_8859_1);
    for (String name : List.of("\0member", announcement)) {
      NodeDialer pretender = NodeDialer.PLAIN.as(name, "-");
      assertThrows(
          IOException.class,
          () -> new AdminClient(pretender, address, TIMEOUT).checkpoint(Instant.EPOCH));
      // After a refused login, a client retries until its timeout.
      try (ApexClient client = pretender.client(address).timeout(Duration.ofSeconds(1)).build()) {
        assertThrows(ApexException.class, () -> client.get("out:a"));
      }
    }
  }

  private static void assertHistoryIsRefused(String address) {
    try (ApexClient client = ApexClient.builder(address).timeout(TIMEOUT).build()) {
      HistoryKeyspace keys = client.history("etcd");
      assertEquals(2, keys.status().revision());
      for (Executable request :
          List.<Executable>of(
              () -> keys.get("secret"),
              () -> keys.put("secret", "changed"),
              () -> keys.delete("secret"),
              () -> keys.compact(2),
              () -> keys.grant(TIMEOUT),
              keys::leases,
              keys::drop,
              () -> client.history("other").create())) {
        String error = assertThrows(ApexException.class, request).toString();
        assertTrue(error.contains("not allowed"), error);
      }
    }
  }
}
