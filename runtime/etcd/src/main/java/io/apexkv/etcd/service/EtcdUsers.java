package io.apexkv.etcd.service;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserRules;
import io.apexkv.kernel.users.UserTable;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * etcd's users and roles, as a view of the cluster's user table. For keyspace 7, the name {@code
 * app} is stored as {@code etcd7.app}, so etcd's root reaches no other user, role or keyspace. The
 * empty role {@code etcd7-auth-enabled} marks that callers must log in.
 */
record EtcdUsers(UserTable table, int keyspace) {

  private static final String ROOT = "root";

  private String stored(String name) {
    return "etcd" + keyspace + "." + name;
  }

  /** etcd's names among stored names, sorted. */
  List<String> namesOf(Stream<String> all) {
    String prefix = stored("");
    return all.filter(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()))
        .sorted()
        .toList();
  }

  private String marker() {
    return "etcd" + keyspace + "-auth-enabled";
  }

  boolean isEnabled() {
    return table.roleNamed(marker()) != null;
  }

  boolean isRoot(UserRow user) {
    return hasRole(user, ROOT);
  }

  boolean hasRole(UserRow user, String role) {
    return user.roles().contains(stored(role));
  }

  @Nullable
  UserRow findUser(String name) {
    return table.userNamed(stored(name));
  }

  UserRow user(String name) {
    return existing(findUser(name), "user name not found");
  }

  RoleRow role(String name) {
    return existing(table.roleNamed(stored(name)), "role name not found");
  }

  UserTable enable() {
    require(
        isRoot(existing(findUser(ROOT), "root user does not exist")),
        "root user does not have root role");
    return table.with(new RoleRow(marker(), List.of()));
  }

  UserTable disable() {
    RoleRow marker = table.roleNamed(marker());
    return marker == null ? table : table.without(marker);
  }

  UserTable addUser(String name, List<Secret> secrets) {
    EtcdErrors.require(!name.isEmpty(), EtcdErrors.NO_USER_NAME);
    require(findUser(name) == null, "user name already exists");
    return table.with(table.newUser(valid(name)).withSecrets(secrets));
  }

  UserTable setSecrets(String name, List<Secret> secrets) {
    EtcdErrors.require(
        !secrets.isEmpty(),
        Status.INVALID_ARGUMENT.withDescription(
            "apexkv: give a password; hashedPassword is not supported"));
    requireOnlyThisKeyspace(user(name));
    return table.with(user(name).withSecrets(secrets));
  }

  UserTable deleteUser(String name) {
    protectRoot(name.equals(ROOT));
    return table.without(user(name));
  }

  /** The role root need not be added first. */
  UserTable grantRole(String name, String role) {
    UserRow user = user(name);
    RoleRow granted = role.equals(ROOT) ? rootRole() : role(role);
    requireOnlyThisKeyspace(user.withRoles(List.of(granted.name())));
    return table
        .with(granted)
        .with(
            user.withRoles(
                Stream.concat(user.roles().stream(), Stream.of(granted.name()))
                    .distinct()
                    .toList()));
  }

  UserTable revokeRole(String name, String role) {
    protectRoot(name.equals(ROOT) && role.equals(ROOT));
    require(hasRole(user(name), role), "role is not granted to the user");
    return table.with(withoutRole(user(name), role));
  }

  private UserRow withoutRole(UserRow user, String role) {
    return user.withRoles(
        user.roles().stream().filter(each -> !each.equals(stored(role))).toList());
  }

  UserTable addRole(String name) {
    if (name.equals(ROOT)) {
      return table.with(rootRole());
    }
    EtcdErrors.require(!name.isEmpty(), EtcdErrors.invalid("role name is empty"));
    require(table.roleNamed(stored(name)) == null, "role name already exists");
    return table.with(new RoleRow(valid(name), List.of()));
  }

  private RoleRow rootRole() {
    return new RoleRow(stored(ROOT), List.of(new Grant(Permission.WRITE, keyspace, "")));
  }

  UserTable deleteRole(String name) {
    protectRoot(name.equals(ROOT));
    return new UserTable(
        table.highestUser(),
        table.users().stream().map(user -> withoutRole(user, name)).toList(),
        table.without(role(name)).roles());
  }

  /** Replaces a role's permission on a prefix; null revokes it. The role root keeps all keys. */
  UserTable setPermission(String name, String prefix, @Nullable Permission permission) {
    RoleRow role = role(name);
    List<Grant> grants = new ArrayList<>(role.grants());
    boolean existed =
        grants.removeIf(each -> each.keyspace() == keyspace && each.prefix().equals(prefix));
    if (permission == null) {
      require(existed, "permission is not granted to the role");
    } else {
      grants.add(new Grant(permission, keyspace, prefix));
      grants.sort(Comparator.comparing(Grant::prefix));
    }
    return name.equals(ROOT) ? table : table.with(new RoleRow(role.name(), grants));
  }

  /** Otherwise etcd's root could take over permissions that an admin has added with ./apex. */
  private void requireOnlyThisKeyspace(UserRow user) {
    EtcdErrors.require(
        table.roles().stream()
            .filter(role -> user.roles().contains(role.name()))
            .flatMap(role -> role.grants().stream())
            .allMatch(grant -> grant.keyspace() == keyspace),
        Status.PERMISSION_DENIED.withDescription(
            "apexkv: it has permissions outside this keyspace; revoke those with ./apex first"));
  }

  private String valid(String name) {
    EtcdErrors.require(
        UserRules.isName(stored(name)),
        Status.INVALID_ARGUMENT.withDescription(
            "apexkv: a name has at most %d of the characters A-Z a-z 0-9 _ . @ -"
                .formatted(UserRules.MAX_NAME_CHARACTERS - stored("").length())));
    return stored(name);
  }

  private void protectRoot(boolean removesRoot) {
    EtcdErrors.require(!removesRoot || !isEnabled(), EtcdErrors.invalid("invalid auth management"));
  }

  private static <T> T existing(@Nullable T row, String otherwise) {
    require(row != null, otherwise);
    return Objects.requireNonNull(row);
  }

  private static void require(boolean holds, String otherwise) {
    EtcdErrors.require(holds, EtcdErrors.error(Status.FAILED_PRECONDITION, otherwise));
  }
}
