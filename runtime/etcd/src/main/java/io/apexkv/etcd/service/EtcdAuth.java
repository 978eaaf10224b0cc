package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.RangeGrant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import io.etcd.jetcd.api.Role;
import io.etcd.jetcd.api.User;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * etcd's users, roles and state of authentication, as its snapshots store them. Converts them from
 * and to the user table, without widening a permission.
 */
public record EtcdAuth(List<User> users, List<Role> roles, boolean isEnabled) {

  public static final EtcdAuth NONE = new EtcdAuth(List.of(), List.of(), false);

  /** The field of User for its UserAddOptions. */
  private static final int OPTIONS = 4;

  public EtcdAuth {
    users = List.copyOf(users);
    roles = List.copyOf(roles);
  }

  /** Leaves out roles and permissions that were added with ./apex and are not this keyspace's. */
  public static EtcdAuth of(UserTable table, int keyspace) {
    EtcdUsers view = new EtcdUsers(table, keyspace);
    int prefix = view.stored("").length();
    List<User> users = new ArrayList<>();
    for (UserRow user : table.users()) {
      if (view.owns(user.name())) {
        User.Builder message =
            User.newBuilder()
                .setName(ByteString.copyFromUtf8(user.name().substring(prefix)))
                .setPassword(ByteString.copyFromUtf8(hashOf(user)))
                .addAllRoles(view.namesOf(user.roles().stream()));
        if (user.secrets().stream().noneMatch(each -> each.kind() == Secret.Kind.PASSWORD)) {
          message.mergeUnknownFields(
              ProtocolExtensions.field(OPTIONS, ProtocolExtensions.NO_PASSWORD));
        }
        users.add(message.build());
      }
    }
    List<Role> roles = new ArrayList<>();
    for (RoleRow role : view.roles()) {
      Role.Builder message =
          Role.newBuilder().setName(ByteString.copyFromUtf8(role.name().substring(prefix)));
      if (!role.equals(view.rootRole())) {
        EtcdPermissions.of(role, keyspace)
            .forEach(range -> message.addKeyPermission(EtcdPermissions.message(range)));
      }
      roles.add(message.build());
    }
    users.sort(Comparator.comparing(User::getName, ByteString.unsignedLexicographicalComparator()));
    roles.sort(Comparator.comparing(Role::getName, ByteString.unsignedLexicographicalComparator()));
    return new EtcdAuth(users, roles, view.isEnabled());
  }

  /**
   * Replaces a keyspace's etcd users, roles and state of authentication. Idempotent.
   *
   * @throws IllegalArgumentException if authentication is enabled without a root
   */
  public UserTable applyTo(UserTable table, int keyspace) {
    EtcdUsers view = new EtcdUsers(table, keyspace);
    UserTable disabled = view.disable();
    List<RoleRow> nextRoles = new ArrayList<>(disabled.roles());
    nextRoles.removeIf(role -> view.owns(role.name()));
    nextRoles.addAll(roleRows(view));
    Set<String> roleNames = new HashSet<>();
    nextRoles.forEach(role -> roleNames.add(role.name()));

    Map<String, UserRow> before = new HashMap<>();
    List<UserRow> nextUsers = new ArrayList<>();
    for (UserRow user : table.users()) {
      if (view.owns(user.name())) {
        before.put(user.name(), user);
      } else {
        nextUsers.add(user);
      }
    }
    int highest = table.highestUser();
    for (User user : users) {
      String name = view.stored(user.getName().toStringUtf8());
      UserRow old = before.get(name);
      int id = old == null ? ++highest : old.id();
      String hash = user.getPassword().toString(StandardCharsets.ISO_8859_1);
      List<Secret> secrets = hasPassword(user) ? List.of(Secrets.ofHash(hash, id)) : List.of();
      if (old != null && !secrets.isEmpty() && old.secrets().containsAll(secrets)) {
        secrets = old.secrets(); // its token stays valid
      }
      List<String> granted = user.getRolesList().stream().map(view::stored).distinct().toList();
      nextUsers.add(new UserRow(id, name, granted, secrets));
    }
    nextUsers.replaceAll(
        user -> user.withRoles(user.roles().stream().filter(roleNames::contains).toList()));
    nextUsers.sort(Comparator.comparingInt(UserRow::id));
    UserTable next = new UserTable(highest, nextUsers, nextRoles);
    try {
      return isEnabled ? view.with(next).enable() : next;
    } catch (StatusRuntimeException noRoot) {
      throw new IllegalArgumentException(
          "authentication is enabled, but there is no user root with the role root", noRoot);
    }
  }

  /** In etcd, a user can have the role root although that was never added. */
  private List<RoleRow> roleRows(EtcdUsers view) {
    List<RoleRow> rows = new ArrayList<>();
    for (Role role : roles) {
      String name = role.getName().toStringUtf8();
      if (name.equals(EtcdUsers.ROOT)) {
        rows.add(view.rootRole());
      } else {
        List<RangeGrant> ranges =
            role.getKeyPermissionList().stream()
                .map(EtcdPermissions::of)
                .filter(EtcdPermissions::isValid)
                .toList();
        rows.add(
            EtcdPermissions.replace(
                new RoleRow(view.stored(name), List.of()), view.keyspace(), ranges));
      }
    }
    if (!rows.contains(view.rootRole())
        && users.stream().anyMatch(user -> user.getRolesList().contains(EtcdUsers.ROOT))) {
      rows.add(view.implicitRootRole());
    }
    return rows;
  }

  /**
   * The users who had a password, but have no hash here. Nobody can log in with these passwords.
   */
  public List<String> lostPasswords() {
    return users.stream()
        .filter(user -> hasPassword(user) && user.getPassword().isEmpty())
        .map(user -> user.getName().toStringUtf8())
        .toList();
  }

  /**
   * The users whose hash is not bcrypt. ApexKV verifies it, but for etcd it matches no password.
   */
  public List<String> passwordsUnknownToEtcd() {
    return users.stream()
        .filter(user -> !user.getPassword().isEmpty() && user.getPassword().byteAt(0) != '$')
        .map(user -> user.getName().toStringUtf8())
        .toList();
  }

  /** A copy with authentication enabled. A missing root is added, without a password. */
  public EtcdAuth enabled() {
    ByteString name = ByteString.copyFromUtf8(EtcdUsers.ROOT);
    List<User> all = new ArrayList<>(users);
    if (all.stream().noneMatch(user -> user.getName().equals(name))) {
      all.add(User.newBuilder().setName(name).build());
    }
    all.replaceAll(
        user ->
            user.getName().equals(name) ? user.toBuilder().addRoles(EtcdUsers.ROOT).build() : user);
    return new EtcdAuth(all, roles, true);
  }

  /** A copy in which all passwords are lost. */
  public EtcdAuth withoutPasswords() {
    return new EtcdAuth(
        users.stream().map(user -> user.toBuilder().clearPassword().build()).toList(),
        roles,
        isEnabled);
  }

  /**
   * Removes the users and roles of dropped keyspaces, which would fill the table. Users with other
   * roles stay, and so do the roots that own a closed or closing peer port.
   */
  public static UserTable withoutDropped(UserTable table, List<Integer> liveKeyspaces) {
    Predicate<String> isDropped =
        name ->
            EtcdNames.isStored(name)
                && liveKeyspaces.stream().noneMatch(id -> new EtcdUsers(table, id).owns(name));
    ClosedPort port = ClosedPort.of(table);
    List<String> owners =
        table.roles().stream()
            .map(role -> EtcdNames.markedKeyspace(role.name(), EtcdNames.AUTH_ENABLED))
            .distinct()
            .filter(id -> new ClosedPort(id).equals(port) || ClosedPort.isPending(table, id))
            .map(EtcdNames::root)
            .toList();
    Predicate<String> isUseless = isDropped.and(role -> !owners.contains(role));
    List<UserRow> users = new ArrayList<>(table.users());
    users.removeIf(
        user -> isDropped.test(user.name()) && user.roles().stream().allMatch(isUseless));
    Set<String> granted = new HashSet<>();
    users.forEach(user -> granted.addAll(user.roles()));
    List<RoleRow> roles = new ArrayList<>(table.roles());
    roles.removeIf(role -> isDropped.test(role.name()) && !granted.contains(role.name()));
    return new UserTable(table.highestUser(), users, roles);
  }

  /** Hashes must not reach a log. */
  @Override
  public String toString() {
    return users.size() + " users and " + roles.size() + " roles";
  }

  private static boolean hasPassword(User user) {
    return !ProtocolExtensions.bytes(user, OPTIONS).equals(ProtocolExtensions.NO_PASSWORD);
  }

  private static String hashOf(UserRow user) {
    return user.secrets().stream()
        .filter(each -> each.kind() == Secret.Kind.PASSWORD)
        .min(Comparator.comparing(each -> !each.isBcrypt()))
        .map(Secrets::hashOf)
        .orElse("");
  }
}
