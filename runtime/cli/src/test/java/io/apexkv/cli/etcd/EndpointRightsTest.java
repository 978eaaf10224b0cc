package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;
import static io.apexkv.cli.etcd.RawEtcd.eventually;
import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static io.apexkv.cli.etcd.RawEtcd.watching;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.cli.users.UserClient;
import io.apexkv.etcd.EtcdEndpoint;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS, and the users that client certificates name. The endpoint itself may do everything. */
@Tag("full")
@Timeout(300)
class EndpointRightsTest {

  private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";

  @TempDir static Path directory;
  private static CertFolder certs;
  private static NodeWithEndpoint own;
  private static RawEtcd admin;

  @BeforeAll
  static void start() throws Exception {
    certs = authority("tls");
    own = new NodeWithEndpoint(directory, optionsFor(certs));
    // The node has no TLS, so the certificates that it publishes are the endpoint's.
    AdminClient node = new AdminClient(NodeDialer.PLAIN, own.address, Duration.ofMinutes(1));
    eventually(() -> !node.certificates().isEmpty());
    admin = newUser("root", Grant.of(Permission.ADMIN));
    change(users -> users.with(users.users().getFirst().withRoles(List.of())));
    try (RawEtcd stranger = connect(own.endpoint, certs, certs, "stranger")) {
      eventually(() -> statusOf(() -> stranger.count("a")).equals(DENIED));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    admin.close();
    own.close();
  }

  private static CertFolder authority(String name) throws IOException {
    CertFolder folder = new CertFolder(Files.createDirectory(directory.resolve(name)));
    folder.issueNode(List.of("127.0.0.1"), 30);
    return folder;
  }

  private static String[] optionsFor(CertFolder folder) {
    return new String[] {
      "--tls-cert=" + folder.certificate("node"),
      "--tls-key=" + folder.key("node"),
      "--tls-client-ca=" + folder.certificate("ca")
    };
  }

  private static void change(UnaryOperator<UserTable> change) {
    new UserClient(List.of(own.address)).change(change);
  }

  private static RawEtcd newUser(String name, Grant... grants) throws Exception {
    change(
        users ->
            users
                .with(new RoleRow(name, List.of(grants)))
                .with(
                    users
                        .newUser(name)
                        .withRoles(List.of(name))
                        .withSecrets(List.of(Secrets.ofCertificate(name)))));
    RawEtcd client = connect(own.endpoint, certs, certs, name);
    eventually(
        () ->
            statusOf(() -> client.call(ProtocolExtensions.LEASES, Empty.getDefaultInstance()))
                .equals("OK"));
    return client;
  }

  private static Grant may(Permission right, String prefix) {
    return new Grant(right, own.link.keyspace(), prefix);
  }

  /** Without a certificate if the name is empty. */
  private static RawEtcd connect(
      EtcdEndpoint to, CertFolder trusted, CertFolder signer, String name) throws IOException {
    var tls = TlsChannelCredentials.newBuilder().trustManager(trusted.certificate("ca").toFile());
    if (!name.isEmpty()) {
      if (!signer.has(name)) {
        signer.issueClient(name, 30);
      }
      tls.keyManager(signer.certificate(name).toFile(), signer.key(name).toFile());
    }
    return new RawEtcd(to.url(), tls.build());
  }

  /** The check of health needs no right. */
  private static boolean getsIn(RawEtcd client) {
    try (client) {
      return statusOf(() -> client.call(ProtocolExtensions.HEALTH, StringValue.of("")))
          .equals("OK");
    }
  }

  @Test
  void onlyACertificateOfTheAuthorityGetsIn() throws Exception {
    assertTrue(getsIn(connect(own.endpoint, certs, certs, "stranger")));
    assertFalse(getsIn(connect(own.endpoint, certs, certs, "")));
    assertFalse(getsIn(connect(own.endpoint, certs, authority("foreign"), "root")));
    assertFalse(getsIn(new RawEtcd(own.endpoint.url())));
  }

  @Test
  void aCertificateThatNobodyChecksNamesNoUser() throws Exception {
    try (EtcdEndpoint open = own.anotherEndpoint(Arrays.copyOf(optionsFor(certs), 2));
        RawEtcd client = connect(open, certs, certs, "root")) {
      for (var method : open.services().methods().values()) {
        if (method.getFullMethodName().equals("grpc.health.v1.Health/Watch")) {
          continue; // it is open to all, and never ends
        }
        String expected =
            switch (String.valueOf(method.getBareMethodName())) {
              case "Check", "List" -> "OK";
              case "Authenticate" ->
                  "FAILED_PRECONDITION: etcdserver: authentication is not enabled";
              default -> DENIED;
            };
        assertEquals(
            expected, statusOf(() -> callEmpty(client, method)), method.getFullMethodName());
      }
    }
  }

  private static <Q> void callEmpty(RawEtcd client, MethodDescriptor<Q, ?> method) {
    client.call(method, method.parseRequest(InputStream.nullInputStream()));
  }

  @Test
  void writingAllKeysDoesNotAllowManagingUsers() throws Exception {
    try (RawEtcd writer = newUser("allkeys", may(Permission.WRITE, ""))) {
      assertEquals(DENIED, statusOf(() -> callEmpty(writer, AuthGrpc.getUserAddMethod())));
      assertEquals(DENIED, statusOf(() -> callEmpty(writer, AuthGrpc.getUserListMethod())));
    }
  }

  @Test
  void aUserReachesOnlyItsKeys() throws Exception {
    try (RawEtcd shop =
        newUser("shop", may(Permission.WRITE, "shop/"), may(Permission.READ, "news/"))) {
      long revision = shop.put("shop/a", "");
      assertEquals(0, shop.count("news/"));
      TxnRequest.Builder otherBranch = TxnRequest.newBuilder();
      otherBranch
          .addFailureBuilder()
          .getRequestTxnBuilder()
          .addCompareBuilder()
          .setKey(bytes("bank/a"));
      List<Runnable> forbidden =
          List.of(
              () -> shop.put("news/a", ""),
              () -> shop.count("shop"),
              () -> callEmpty(shop, MaintenanceGrpc.getSnapshotMethod()),
              () -> callEmpty(shop, ClusterGrpc.getMemberRemoveMethod()),
              () -> shop.delete("s", false),
              () -> shop.kv.txn(otherBranch.build()),
              () -> shop.kv.compact(CompactionRequest.newBuilder().setRevision(revision).build()),
              () ->
                  shop.call(
                      LockGrpc.getLockMethod(),
                      LockRequest.newBuilder().setName(bytes("news")).build()),
              () ->
                  shop.call(
                      ElectionGrpc.getObserveMethod(),
                      LeaderRequest.newBuilder().setName(bytes("bank")).build()));
      forbidden.forEach(call -> assertEquals(DENIED, statusOf(call)));
      assertEquals(revision + 1, admin.put("bank/a", ""));
    }
  }

  @Test
  void aUserWithSomeKeysKnowsOnlyItsOwnLeases() throws Exception {
    try (RawEtcd tenant = newUser("tenant", may(Permission.WRITE, "tenant/"))) {
      long foreign = admin.grant();
      long its = tenant.grant();
      assertEquals(
          "NOT_FOUND: etcdserver: requested lease not found",
          statusOf(() -> tenant.revoke(foreign)));
      assertEquals(
          List.of(Member.newBuilder().setID(its).build()),
          tenant.call(ProtocolExtensions.LEASES, Empty.getDefaultInstance()).getMembersList());
      tenant.revoke(its);
    }
  }

  @Test
  void aWatchNeedsItsRightAndEndsWithIt() throws Exception {
    try (RawEtcd guest =
            newUser("guest", may(Permission.READ, "hall/"), may(Permission.READ, "yard/"));
        RawWatches its = guest.watch(watching("hall/"));
        RawWatches others = admin.watch(watching("hall/"))) {
      its.create(watching("hall"));
      assertEquals("etcdserver: permission denied", its.next().getCancelReason());
      change(users -> users.with(new RoleRow("guest", List.of(may(Permission.READ, "yard/")))));
      assertEquals(DENIED, its.error());
      assertEquals(admin.put("hall/a", ""), others.next().getEvents(0).getKv().getModRevision());
    }
  }

  @Test
  void newFilesHoldWithoutARestart() throws Exception {
    CertFolder used = authority("used");
    CertFolder next = authority("next");
    try (EtcdEndpoint endpoint = own.anotherEndpoint(optionsFor(used))) {
      assertTrue(getsIn(connect(endpoint, used, used, "root")));
      for (Path file :
          List.of(next.certificate("node"), next.key("node"), next.certificate("ca"))) {
        Files.write(used.folder().resolve(file.getFileName()), Files.readAllBytes(file));
      }
      while (!getsIn(connect(endpoint, next, next, "root"))) {
        Thread.sleep(200);
      }
      assertFalse(getsIn(connect(endpoint, next, used, "root")));
    }
  }
}
