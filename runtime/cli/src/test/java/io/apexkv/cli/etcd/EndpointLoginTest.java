package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;
import static io.apexkv.cli.etcd.RawEtcd.eventually;
import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static io.apexkv.cli.etcd.RawEtcd.watching;
import static io.apexkv.kernel.users.Permission.MONITOR;
import static io.apexkv.kernel.users.Permission.READ;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.ApexRun;
import io.apexkv.cli.users.UserClient;
import io.apexkv.etcd.EtcdEndpoint;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.Role;
import io.etcd.jetcd.api.User;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What etcd can't be compared with: hashes from elsewhere, and a separate endpoint's rules. */
@Tag("full")
@Timeout(300)
class EndpointLoginTest {

  private static final String FAILED =
      "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password";
  private static final String HASH = Secrets.ofBcrypt("pw", 4).text();

  @TempDir static Path directory;
  private static NodeWithEndpoint own;
  private static EtcdEndpoint likeEtcd;

  @BeforeAll
  static void start() throws Exception {
    own = NodeWithEndpoint.plain(directory);
    likeEtcd = own.anotherEndpoint(new AuthSettings(false, 4, Duration.ZERO, true));
    // An import whose root has no password needs another admin.
    List<Secret> token = List.of(Secrets.ofToken(Secrets.newToken()));
    change(
        table -> table.with(table.newUser("anna").withRoles(List.of("admin")).withSecrets(token)));
    Role.Builder role = Role.newBuilder().setName(bytes("app"));
    for (String key : List.of("a", "b")) {
      role.addKeyPermissionBuilder()
          .setPermType(Permission.Type.READWRITE)
          .setKey(bytes(key))
          .setRangeEnd(bytes(key + "~"));
    }
    List<User> users =
        List.of(user("root", "root"), user("old", "root"), user("one", "app"), user("two", "app"));
    try (RawEtcd client = new RawEtcd(likeEtcd.url());
        RawWatches anonymous = client.watch(watching("a"))) {
      change(
          table ->
              new EtcdAuth(users, List.of(role.build()), true).applyTo(table, own.link.keyspace()));
      assertTrue(
          anonymous.error().startsWith("UNAVAILABLE"), "so that a client logs in, and resumes");
    }
  }

  @AfterAll
  static void stop() throws Exception {
    likeEtcd.close();
    own.close();
  }

  private static User user(String name, String role) {
    return User.newBuilder().setName(bytes(name)).setPassword(bytes(HASH)).addRoles(role).build();
  }

  private static void change(UnaryOperator<UserTable> change) {
    new UserClient(List.of(own.address)).change(change);
  }

  private static RawEtcd logIn(EtcdEndpoint at, String user, String password) throws Exception {
    RawEtcd client = new RawEtcd(at.url());
    eventually(() -> statusOf(() -> client.logIn(user, password)).equals("OK"));
    eventually(() -> statusOf(() -> client.count("a")).equals("OK"));
    return client;
  }

  private static List<String> oldPasswords() {
    return EtcdAuth.of(own.link.leaderStatus().users(), own.link.keyspace())
        .passwordsUnknownToEtcd();
  }

  @Test
  void aLoginRehashesAnOldPasswordAndKeepsItsTokenAndStreams() throws Exception {
    Secret hash = Secrets.ofPassword("older", 1);
    String token = Secrets.tokenOf(hash, "older");
    change(
        table ->
            table.with(
                Objects.requireNonNull(
                        table.userNamed(EtcdNames.stored(own.link.keyspace(), "old")))
                    .withSecrets(List.of(hash, Secrets.ofToken(token)))));
    eventually(() -> oldPasswords().equals(List.of("old")));
    try (RawEtcd before = new RawEtcd(likeEtcd.url())) {
      before.token = token;
      eventually(() -> statusOf(() -> before.count("a")).equals("OK"));
      try (RawWatches watch = before.watch(watching("old"));
          RawEtcd after = logIn(likeEtcd, "old", "older")) {
        eventually(() -> oldPasswords().isEmpty());
        eventually(
            () -> {
              after.logIn("old", "older");
              return !after.token.equals(token);
            });
        assertEquals(FAILED, statusOf(() -> after.logIn("old", "other")));
        assertEquals(before.put("old", ""), watch.next().getEvents(0).getKv().getModRevision());
      }
    }
  }

  @Test
  void anExportNamesAnOldHashAndItsImportLogsIn() throws Exception {
    String name = EtcdNames.stored(own.link.keyspace(), "idle");
    change(
        table ->
            table.with(table.newUser(name).withSecrets(List.of(Secrets.ofPassword("older", 1)))));
    try {
      copy("whole", 0).complained("not on etcd: idle");
    } finally {
      change(table -> table.without(Objects.requireNonNull(table.userNamed(name))));
    }
    try (ClusterLink link = ClusterLink.await(List.of(own.address), "whole");
        EtcdEndpoint copy = new EtcdEndpoint(link, NodeWithEndpoint.settingsOf());
        RawEtcd client = new RawEtcd(copy.url())) {
      assertEquals(FAILED, statusOf(() -> client.logIn("idle", "other")));
      client.logIn("idle", "older");
      eventually(() -> statusOf(client::grant).equals("OK"));
    }
  }

  @Test
  void anExportWithoutUsersRestoresClosed() throws Exception {
    String token = Secrets.newToken();
    var role =
        new RoleRow("reader", List.of(Grant.of(MONITOR), new Grant(READ, own.link.keyspace(), "")));
    change(
        table ->
            table
                .with(role)
                .with(
                    table
                        .newUser("reader")
                        .withRoles(List.of("reader"))
                        .withSecrets(List.of(Secrets.ofToken(token)))));
    copy("closed", 2, "--token-file=" + Files.writeString(directory.resolve("token"), token))
        .complained("root as the only user");
    try (ClusterLink link = ClusterLink.await(List.of(own.address), "closed")) {
      EtcdAuth auth = EtcdAuth.of(link.leaderStatus().users(), link.keyspace());
      assertTrue(auth.isEnabled());
      assertEquals(List.of("root"), auth.lostPasswords());
    }
  }

  /** Makes an incomplete export, and imports it under another name. Returns the export's run. */
  private static ApexRun copy(String keyspace, int exitCodeOfImport, String... login) {
    String file = directory.resolve(keyspace + ".db").toString();
    String servers = "--servers=" + own.address;
    try {
      ApexRun export =
          ApexRun.apex(
                  Stream.concat(
                          Stream.of("export", "--etcd-snapshot", file, servers), Stream.of(login))
                      .toArray(String[]::new))
              .ended(2);
      ApexRun.apex("import", file, servers, "--keyspace=" + keyspace).ended(exitCodeOfImport);
      return export;
    } finally {
      NodeConnector.configure(_ -> NodeDialer.PLAIN.asMember());
      change(table -> ClosedPort.follow(table, 0)); // the import has closed the node's port
    }
  }

  @Test
  void aUserMayBeGivenAHashOrNoPassword() throws Exception {
    try (RawEtcd root = logIn(likeEtcd, "root", "pw");
        RawEtcd client = new RawEtcd(likeEtcd.url())) {
      String hash =
          Base64.getEncoder()
              .encodeToString(HASH.replace("$2a$", "$2b$").getBytes(StandardCharsets.UTF_8));
      String hashed = "{'name':'hashed','hashedPassword':'" + hash + "'}";
      for (String path : List.of("add", "changepw")) {
        assertEquals("200", post(root, path, hashed));
        assertEquals(FAILED, statusOf(() -> client.logIn("hashed", "")));
        client.logIn("hashed", "pw");
        assertNotEquals(0, client.grant());
      }
      assertEquals("400", post(root, "changepw", "{'name':'hashed','hashedPassword':'cHc='}"));
      assertEquals(
          "200",
          post(root, "add", "{'name':'none','password':'pw','options':{'no_password':true}}"));
      assertTrue(statusOf(() -> client.logIn("none", "pw")).endsWith("no password user"));
    }
  }

  private static String post(RawEtcd as, String path, String body) throws Exception {
    return RawEtcd.post(likeEtcd.url() + "/v3/auth/user/" + path, body.replace('\'', '"'), as.token)
        .substring(0, 3);
  }

  @Test
  void aUsersOwnLeaseGivesNoAccessToOtherKeys() throws Exception {
    try (RawEtcd root = logIn(likeEtcd, "root", "pw");
        RawEtcd two = logIn(likeEtcd, "two", "pw")) {
      long lease = two.grant();
      var put = PutRequest.newBuilder().setLease(lease);
      root.kv.put(put.setKey(bytes("private")).build());
      var renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
      var withKeys = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();

      assertEquals(TwoStores.DENIED, statusOf(() -> two.leases.leaseTimeToLive(withKeys)));
      assertEquals(
          TwoStores.DENIED, statusOf(() -> two.call(LeaseGrpc.getLeaseKeepAliveMethod(), renewal)));
      assertEquals(TwoStores.DENIED, statusOf(() -> two.kv.put(put.setKey(bytes("a1")).build())));
      assertEquals(TwoStores.DENIED, statusOf(() -> two.revoke(lease)));
      assertEquals(1, root.leases.leaseTimeToLive(withKeys).getKeysCount());
      root.revoke(lease);
    }
  }

  @Test
  void aSeparateEndpointKeepsItsStricterRules() throws Exception {
    try (RawEtcd root = logIn(likeEtcd, "root", "pw");
        RawEtcd one = logIn(likeEtcd, "one", "pw");
        RawEtcd two = logIn(own.endpoint, "two", "pw");
        RawWatches kept = one.watch(watching("a"));
        RawWatches ended = two.watch(watching("a"))) {
      long lease = root.grant();
      assertEquals(
          "NOT_FOUND: etcdserver: requested lease not found", statusOf(() -> two.revoke(lease)));
      one.revoke(lease);

      root.call(
          AuthGrpc.getRoleRevokePermissionMethod(),
          AuthRoleRevokePermissionRequest.newBuilder()
              .setRole("app")
              .setKey(bytes("b"))
              .setRangeEnd(bytes("b~"))
              .build());
      assertEquals(TwoStores.DENIED, ended.error());
      root.call(
          AuthGrpc.getUserChangePasswordMethod(),
          AuthUserChangePasswordRequest.newBuilder().setName("one").setPassword("new").build());
      assertEquals(root.put("a", ""), kept.next().getEvents(0).getKv().getModRevision());
    }
  }

  @Test
  void aSnapshotThatWouldLackThePasswordsIsRefused() throws Exception {
    try (RawEtcd root = logIn(likeEtcd, "root", "pw")) {
      assertEquals("200", post(root, "add", "{'name':'saver','password':'pw'}"));
      RawEtcd.post(likeEtcd.url() + "/v3/auth/role/add", "{\"name\":\"saver\"}", root.token);
      String grant = "{'name':'saver','perm':{'permType':2,'key':'AA==','range_end':'AA=='}}";
      RawEtcd.post(likeEtcd.url() + "/v3/auth/role/grant", grant.replace('\'', '"'), root.token);
      assertEquals("200", post(root, "grant", "{'user':'saver','role':'saver'}"));
    }
    try (RawEtcd saver = logIn(likeEtcd, "saver", "pw")) {
      String answer = RawEtcd.post(likeEtcd.url() + "/v3/maintenance/snapshot", "{}", saver.token);
      assertTrue(answer.matches("(?s)403 .*as root.*"), answer.substring(0, 3));
    }
  }
}
