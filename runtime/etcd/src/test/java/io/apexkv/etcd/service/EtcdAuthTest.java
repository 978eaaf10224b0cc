package io.apexkv.etcd.service;

import static io.apexkv.kernel.users.Permission.READ;
import static io.apexkv.kernel.users.Permission.WRITE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserRules;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.server.access.Secrets;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.Role;
import io.etcd.jetcd.api.User;
import io.grpc.StatusRuntimeException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EtcdAuthTest {

  private static final String HASH = Secrets.ofBcrypt("pw", 4).text();
  private static final String LONG_NAME = "system:node/\u00e4 " + "x".repeat(100);

  private final EtcdAuth saved =
      new EtcdAuth(
          List.of(
              user("app", HASH, "mixed"),
              user("certified", "").toBuilder()
                  .mergeUnknownFields(ProtocolExtensions.field(4, ProtocolExtensions.NO_PASSWORD))
                  .build(),
              user("lost", ""),
              user("root", HASH.replace("$2a$", "$2y$"), "root"),
              user(LONG_NAME, HASH)),
          List.of(
              Role.newBuilder()
                  .setName(bytes("mixed"))
                  .addKeyPermission(permission(Permission.Type.READ, "a", "c"))
                  .addKeyPermission(permission(Permission.Type.READWRITE, "c", "d"))
                  .addKeyPermission(permission(Permission.Type.READ, "k", ""))
                  .addKeyPermission(permission(Permission.Type.WRITE, "w", "\0"))
                  .build(),
              Role.newBuilder().setName(bytes("root")).build()),
          true);

  private final UserTable table = saved.applyTo(UserTable.OPEN, 7);
  private final EtcdUsers users = new EtcdUsers(table, 7);

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static User user(String name, String hash, String... roles) {
    return User.newBuilder()
        .setName(bytes(name))
        .setPassword(bytes(hash))
        .addAllRoles(List.of(roles))
        .build();
  }

  private static Permission permission(Permission.Type type, String key, String end) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(bytes(key))
        .setRangeEnd(bytes(end))
        .build();
  }

  private static KeyInterval keys(String key, String end) {
    return new KeyInterval(key.getBytes(ISO_8859_1), end.getBytes(ISO_8859_1));
  }

  @Test
  void everythingSurvivesTheTableAndItsFormat() {
    ByteBuffer stored = UserCodec.encode(table);
    assertEquals(table, UserCodec.decode(stored, 0, stored.capacity()));
    assertEquals(saved, EtcdAuth.of(table, 7));
    assertEquals(table, saved.applyTo(table, 7));
    assertEquals(EtcdAuth.NONE, EtcdAuth.of(table, 77));
    assertEquals(UserTable.OPEN.roles(), EtcdAuth.NONE.applyTo(table, 7).roles());
  }

  @Test
  void theClusterAcceptsIt() {
    assertEquals("", UserRules.problem(UserTable.OPEN, table));
  }

  @Test
  void aTableWithoutRangesKeepsTheReleasedFormat() {
    UserTable plain = new EtcdAuth(saved.users(), List.of(), true).applyTo(UserTable.OPEN, 7);
    assertEquals(1, UserCodec.encode(plain).get(0));
  }

  @Test
  void theTableHoldsFourThousandUsersWithTheirRolesAndTokens() {
    List<String> names = IntStream.range(0, 4000).mapToObj(i -> "service-" + i).toList();
    UserTable large =
        new EtcdAuth(
                names.stream().map(name -> user(name, HASH, name)).toList(),
                names.stream()
                    .map(
                        name ->
                            Role.newBuilder()
                                .setName(bytes(name))
                                .addKeyPermission(
                                    permission(Permission.Type.READWRITE, name + "/", name + "0"))
                                .build())
                    .toList(),
                false)
            .applyTo(UserTable.OPEN, RevisionRequest.FIRST_KEYSPACE);
    int tokenBytes = 2 + Secrets.ofToken("").text().length();
    assertTrue(
        UserCodec.encode(large).capacity() + names.size() * (tokenBytes + 1)
            < Limits.DEFAULT.maxValueBytes());
  }

  @Test
  void permissionsAddUpButNeverWiden() {
    EtcdPermissions app = users.permissionsOf(users.user("app"));
    assertTrue(app.allows(READ, keys("b", "d")));
    assertFalse(app.allows(READ, keys("b", "d\0")));
    assertFalse(app.allows(WRITE, keys("b", "d")));
    assertTrue(app.allows(READ, keys("k", "")));
    assertFalse(app.allows(READ, keys("k\0", "")));
    assertTrue(app.allows(WRITE, keys("x", "\0")));
    assertFalse(app.allows(READ, keys("x", "")));
    assertEquals(List.of(new Grant(WRITE, 7, "c")), users.role("mixed").grants());
  }

  @Test
  void aRoleKeepsEachTypeOfPermissionOnEachShapeOfRange() {
    for (Permission.Type type :
        List.of(Permission.Type.READ, Permission.Type.WRITE, Permission.Type.READWRITE)) {
      for (String key : List.of("\0", "a")) {
        for (String end : List.of("", "\0", "b", "c")) {
          var ranges = List.of(EtcdPermissions.of(permission(type, key, end)));
          RoleRow role = EtcdPermissions.replace(users.role("mixed"), 7, ranges);
          assertEquals(ranges, EtcdPermissions.of(role, 7));
        }
      }
    }
  }

  @Test
  void aHashOfOurOwnSurvivesRepeatedCopiesIntoOneTable() {
    String own = Secrets.ofPassword("older", 1).text();
    EtcdAuth old = new EtcdAuth(List.of(user("app", HASH), user("old", own)), List.of(), false);
    UserTable twice = old.applyTo(old.applyTo(UserTable.OPEN, 7), 8);
    assertEquals("", UserRules.problem(UserTable.OPEN, twice));
    assertEquals(old, EtcdAuth.of(twice, 8));
    var hash = new EtcdUsers(twice, 8).user("old").secrets().getFirst();
    assertTrue(Secrets.isPassword(hash, "older"));
    assertFalse(Secrets.isPassword(hash, "other"));
    assertEquals(List.of("old"), old.passwordsUnknownToEtcd());
    assertEquals(List.of("app", "old"), old.withoutPasswords().lostPasswords());
  }

  @Test
  void aRootRoleThatWasNeverAddedStaysUnlisted() {
    EtcdAuth source = new EtcdAuth(List.of(user("root", HASH, "root")), List.of(), true);
    EtcdUsers copy = users.with(source.applyTo(UserTable.OPEN, 7));
    assertEquals(source, EtcdAuth.of(copy.table(), 7));
    assertEquals(source, EtcdAuth.of(copy.grantRole("root", "root"), 7));
    assertTrue(copy.permissionsOf(copy.user("root")).allows(WRITE, KeyInterval.all()));
    assertEquals(List.of(copy.rootRole()), copy.with(copy.addRole("root")).roles());
  }

  @Test
  void onlyAnAssignedCertificateCountsWithoutLoginsByCommonName() {
    AuthSettings without = new AuthSettings(false, 4, Duration.ZERO, false);
    EtcdCaller root = new EtcdCaller("CN=root", "", false, "");
    new CallerAuthorizer(users, root, AuthSettings.LIKE_ETCD).requireRoot();
    CallerAuthorizer refused = new CallerAuthorizer(users, root, without);
    assertEquals(EtcdErrors.NO_USER_NAME, refused.denial());
    assertThrows(StatusRuntimeException.class, refused::requireAccess);

    UserTable open = users.disable();
    var restricted = open.newUser("anna").withSecrets(List.of(Secrets.ofCertificate("anna")));
    EtcdCaller anna = new EtcdCaller("CN=anna", "", false, "");
    assertFalse(
        new CallerAuthorizer(users.with(open.with(restricted)), anna, without).mayWriteAllKeys());
  }

  @Test
  void aCallerThatNeedsALoginLacksThePermissionsOfTheDefaultUser() {
    EtcdUsers open = users.with(users.disable());
    EtcdCaller local = new EtcdCaller("", "", false, "");
    assertTrue(new CallerAuthorizer(open, local, AuthSettings.STRICT).mayWriteAllKeys());
    EtcdCaller remote = new EtcdCaller("", "", false, "", true);
    CallerAuthorizer refused = new CallerAuthorizer(open, remote, AuthSettings.STRICT);
    assertFalse(refused.mayWriteAllKeys());
    assertThrows(StatusRuntimeException.class, refused::requireMonitor);
    assertThrows(StatusRuntimeException.class, refused::requireRoot);
  }

  @Test
  void aLostPasswordMatchesNothing() {
    assertTrue(Secrets.isPassword(users.user("root").secrets().getFirst(), "pw"));
    assertFalse(Secrets.isPassword(users.user("root").secrets().getFirst(), "other"));
    assertFalse(Secrets.isPassword(users.user("lost").secrets().getFirst(), ""));
    assertEquals(List.of("lost"), saved.lostPasswords());
    assertEquals(
        Set.of("app", "lost", LONG_NAME, "root"),
        Set.copyOf(saved.withoutPasswords().lostPasswords()));
    assertThrows(
        IllegalArgumentException.class,
        () -> new EtcdAuth(List.of(), List.of(), true).applyTo(table, 7));
  }

  @Test
  void onlyThePeerPortsRootOutlivesADroppedKeyspace() {
    UserTable both = ClosedPort.follow(saved.applyTo(table, 8), 7);
    UserTable replaced = EtcdAuth.withoutDropped(ClosedPort.follow(both, 8), List.of(8));
    assertEquals(List.of(), EtcdAuth.of(replaced, 7).users());
    RoleRow marker = new RoleRow("etcd7-peer-port-closing", List.of());
    UserTable pending = EtcdAuth.withoutDropped(table.with(marker), List.of());
    assertEquals(1, EtcdAuth.of(pending, 7).users().size());

    assertEquals(both, EtcdAuth.withoutDropped(both, List.of(7, 8)));
    UserTable left = EtcdAuth.withoutDropped(both, List.of(8));
    assertEquals(EtcdAuth.of(both, 8), EtcdAuth.of(left, 8));
    EtcdAuth dropped = EtcdAuth.of(left, 7);
    assertEquals(List.of(bytes("root")), dropped.users().stream().map(User::getName).toList());
    assertTrue(dropped.isEnabled());
    assertTrue(left.roles().size() < both.roles().size());
  }
}
