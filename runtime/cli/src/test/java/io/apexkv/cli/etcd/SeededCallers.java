package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;
import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.cli.tls.CertFolder;
import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleDeleteRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserDeleteRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Every kind of caller, connected to etcd and to the endpoint, and seeded changes of their users.
 */
final class SeededCallers implements AutoCloseable {

  /** The prefix of the lock's and the election's keys. */
  static final String LOCK = "l";

  /** The users besides root. Each begins with the role of its name. */
  static final List<String> USERS =
      List.of("prefix", "ranges", "reader", "write only", "rôle/less");

  /** No two have the same first key: etcd would store a repeated grant twice. */
  private static final List<Permission> RANGES =
      List.of(
          range("\0", "\0"),
          range("a", "b"),
          range("a\0", "a/2"),
          range("a/2", "b\0"),
          range("b", ""),
          range("b\0", "\0"),
          range("l/", "l0"),
          range("c", "b"));

  /**
   * @param user whom its credentials name; empty for nobody
   */
  record Caller(String kind, String user, TwoStores both) {}

  final List<Caller> all = new ArrayList<>();
  final TwoStores root;

  /** Logs in to ask etcd what a user may do by now. */
  private final RawEtcd probe;

  private final Map<String, String> passwords = new HashMap<>();
  private final SeededRequests draw;

  /** Takes the URLs of etcd and of the endpoint, first in plain text and then with TLS. */
  SeededCallers(SeededRequests draw, CertFolder certs, List<String> urls) throws IOException {
    this.draw = draw;
    ChannelCredentials plain = InsecureChannelCredentials.create();
    probe = new RawEtcd(urls.getFirst());
    root = add("root", "root", urls, plain);
    add("anonymous", "", urls, plain);
    TwoStores stale = add("stale token", "", urls, plain);
    USERS.forEach(user -> add("password", user, urls, plain));
    for (String name : List.of("ranges", "stranger")) {
      certs.issueClient(name, 30);
      add(
                  "certificate",
                  name,
                  urls.subList(2, 4),
                  TlsChannelCredentials.newBuilder()
                      .trustManager(certs.certificate("ca").toFile())
                      .keyManager(certs.certificate(name).toFile(), certs.key(name).toFile())
                      .build())
              .hasCertificate =
          true;
    }
    addUser(root, "root");
    USERS.forEach(user -> addUser(root, user));
    for (String name : List.of("root", "prefix", "ranges", "reader", "write only")) {
      root.ask(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(name).build());
      grantRole(root, name, name);
    }
    List.of(1, 6).forEach(range -> grant(root, "prefix", range, Permission.Type.READWRITE));
    List.of(2, 3, 6).forEach(range -> grant(root, "ranges", range, Permission.Type.READWRITE));
    grant(root, "ranges", 5, Permission.Type.READ);
    grant(root, "reader", 0, Permission.Type.READ);
    grant(root, "write only", 0, Permission.Type.WRITE);
    enable();
    logIn(stale, "reader");
    changePassword(root, "reader");
    logInAll();
  }

  private static Permission range(String key, String end) {
    return Permission.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).build();
  }

  private TwoStores add(String kind, String user, List<String> urls, ChannelCredentials tls) {
    all.add(
        new Caller(
            kind,
            user,
            new TwoStores(new RawEtcd(urls.get(0), tls), new RawEtcd(urls.get(1), tls))));
    return all.getLast().both();
  }

  Caller any() {
    return all.get(draw.below(all.size()));
  }

  /** One whose first role allows the lock. */
  Caller likelyCandidate() {
    String user = USERS.get(draw.below(2));
    return all.stream().filter(caller -> caller.user().equals(user)).findFirst().orElseThrow();
  }

  String anyUser() {
    return USERS.get(draw.below(USERS.size()));
  }

  void logInAll() {
    all.stream()
        .filter(caller -> caller.kind().equals("password"))
        .forEach(caller -> logIn(caller.both(), caller.user()));
  }

  private void logIn(TwoStores both, String user) {
    logIn(both, user, Objects.requireNonNull(passwords.get(user)));
  }

  void logIn(TwoStores both, String user, String password) {
    assertEquals(
        statusOf(() -> both.theirs.logIn(user, password)),
        statusOf(() -> both.ours.logIn(user, password)),
        "the login of " + user);
  }

  /** Whether etcd would let a user read these keys after a new login. */
  boolean mayRead(String user, RangeRequest.Builder keys) {
    return statusOf(
            () -> {
              probe.logIn(user, passwords.getOrDefault(user, ""));
              probe.kv.range(keys.build());
            })
        .equals("OK");
  }

  /** One change of a user, or of the role with its name. Only root's attempts succeed. */
  void change(TwoStores by, String user) {
    int range = draw.below(RANGES.size());
    switch (draw.below(16)) {
      case 0, 1, 2, 3, 4 -> grant(by, user, range, Permission.Type.forNumber(draw.below(3)));
      case 5, 6, 7 ->
          by.ask(
              AuthGrpc.getRoleRevokePermissionMethod(),
              AuthRoleRevokePermissionRequest.newBuilder()
                  .setRole(user)
                  .setKey(RANGES.get(range).getKey())
                  .setRangeEnd(RANGES.get(range).getRangeEnd())
                  .build());
      case 8, 9 -> grantRole(by, user, draw.oneIn(2) ? user : anyUser());
      case 10 ->
          by.ask(
              AuthGrpc.getUserRevokeRoleMethod(),
              AuthUserRevokeRoleRequest.newBuilder()
                  .setName(user)
                  .setRole(draw.oneIn(2) ? user : anyUser())
                  .build());
      case 11, 12, 13 -> changePassword(by, user);
      case 14 ->
          by.ask(
              AuthGrpc.getUserDeleteMethod(),
              AuthUserDeleteRequest.newBuilder().setName(user).build());
      default ->
          by.ask(
              AuthGrpc.getRoleDeleteMethod(),
              AuthRoleDeleteRequest.newBuilder().setRole(user).build());
    }
  }

  /** Adds a user and its role again, if they were deleted. */
  void recreate(TwoStores by, String user) {
    boolean isNew = addUser(by, user);
    if (by.ask(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(user).build())
            .isPresent()
        || isNew) {
      grantRole(by, user, user);
      grant(by, user, 1, Permission.Type.READWRITE);
      grant(by, user, 6, Permission.Type.READWRITE);
    }
  }

  /** Runs requests while authentication is disabled. */
  void withoutAuthentication(Runnable requests) {
    root.ask(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    requests.run();
    enable();
    logInAll();
  }

  private void enable() {
    root.ask(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    logIn(root, "root");
  }

  private boolean addUser(TwoStores by, String user) {
    var request = AuthUserAddRequest.newBuilder().setName(user).setPassword("pässword");
    boolean isAdded = by.ask(AuthGrpc.getUserAddMethod(), request.build()).isPresent();
    if (isAdded) {
      passwords.put(user, request.getPassword());
    }
    return isAdded;
  }

  private void changePassword(TwoStores by, String user) {
    String password = "password " + draw.below(2);
    by.ask(
            AuthGrpc.getUserChangePasswordMethod(),
            AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword(password).build())
        .ifPresent(_ -> passwords.put(user, password));
  }

  private static void grantRole(TwoStores by, String user, String role) {
    by.ask(
        AuthGrpc.getUserGrantRoleMethod(),
        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }

  private static void grant(TwoStores by, String role, int range, Permission.Type type) {
    by.ask(
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(role)
            .setPerm(RANGES.get(range).toBuilder().setPermType(type))
            .build());
  }

  @Override
  public void close() {
    probe.close();
    for (Caller caller : all) {
      caller.both().theirs.close();
      caller.both().ours.close();
    }
  }
}
