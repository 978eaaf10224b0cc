package io.apexkv.etcd.service;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RangeGrant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * etcd's users and roles of one keyspace, as a view of the cluster's user table. They are stored
 * under {@link EtcdNames}. A change returns the next table, or throws etcd's error.
 */
record EtcdUsers(UserTable table, int keyspace) {

  static final String ROOT = "root";
  private static final Status INVALID = EtcdErrors.invalid("invalid auth management");

  EtcdUsers with(UserTable other) {
    return new EtcdUsers(other, keyspace);
  }

  String stored(String name) {
    return EtcdNames.stored(keyspace, name);
  }

  /** Whether a stored name is one of this view. */
  boolean owns(String name) {
    return name.startsWith(stored(""));
  }

  /** etcd's names among stored names, sorted. */
  List<String> namesOf(Stream<String> all) {
    return all.filter(this::owns)
        .map(name -> name.substring(stored("").length()))
        .sorted()
        .toList();
  }

  boolean isEnabled() {
    return table.hasEtcdAuth(keyspace);
  }

  /** Whether any caller may lose its access if the table is replaced by another. */
  boolean isRestrictedBy(UserTable next) {
    Map<String, RoleRow> roles = new HashMap<>();
    next.roles().forEach(role -> roles.put(role.name(), role));
    return (!isEnabled() && with(next).isEnabled())
        || !Objects.equals(ClosedPort.of(table), ClosedPort.of(next))
        || !table.users().stream().allMatch(user -> covers(next.user(user.id()), user))
        || !table.roles().stream().allMatch(role -> covers(roles.get(role.name()), role));
  }

  private static boolean covers(@Nullable UserRow next, UserRow user) {
    return next != null
        && next.roles().containsAll(user.roles())
        && next.secrets().containsAll(user.secrets());
  }

  private static boolean covers(@Nullable RoleRow next, RoleRow role) {
    return next != null
        && next.grants().containsAll(role.grants())
        && next.ranges().containsAll(role.ranges());
  }

  /** A user's permissions in this keyspace, including those that were granted with ./apex. */
  EtcdPermissions permissionsOf(UserRow user) {
    List<RangeGrant> all = new ArrayList<>();
    for (RoleRow role : table.roles()) {
      if (user.roles().contains(role.name())) {
        all.addAll(owns(role.name()) ? role.ranges() : List.of());
        role.grants().stream()
            .filter(grant -> grant.permission() != Permission.MONITOR)
            .filter(
                grant -> grant.keyspace() == keyspace || grant.keyspace() == Grant.EVERY_KEYSPACE)
            .forEach(grant -> all.add(EtcdPermissions.of(grant)));
      }
    }
    return new EtcdPermissions(all);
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
    RoleRow role = table.roleNamed(stored(name));
    return existing(implicitRootRole().equals(role) ? null : role, "role name not found");
  }

  /** The roles that etcd would list. */
  List<RoleRow> roles() {
    RoleRow hidden = implicitRootRole();
    return table.roles().stream()
        .filter(role -> owns(role.name()) && !role.equals(hidden))
        .toList();
  }

  UserTable enable() {
    require(
        isRoot(existing(findUser(ROOT), "root user does not exist")),
        "root user does not have root role");
    return table.with(new RoleRow(EtcdNames.authEnabled(keyspace), List.of()));
  }

  UserTable disable() {
    RoleRow marker = table.roleNamed(EtcdNames.authEnabled(keyspace));
    return marker == null ? table : table.without(marker);
  }

  /** The credentials are a function of the user's id. */
  UserTable addUser(String name, IntFunction<List<Secret>> secrets) {
    EtcdErrors.require(!name.isEmpty(), EtcdErrors.NO_USER_NAME);
    require(findUser(name) == null, "user name already exists");
    UserRow user = table.newUser(stored(name));
    return table.with(user.withSecrets(secrets.apply(user.id())));
  }

  UserTable setSecrets(String name, IntFunction<List<Secret>> secrets) {
    UserRow user = user(name);
    requireOnlyThisKeyspace(user);
    return table.with(user.withSecrets(secrets.apply(user.id())));
  }

  UserTable deleteUser(String name) {
    protectRoot(name.equals(ROOT));
    return table.without(user(name));
  }

  /** The role root need not be added first. */
  UserTable grantRole(String name, String role) {
    UserRow user = user(name);
    RoleRow granted = role.equals(ROOT) ? grantedRootRole() : role(role);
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
    return table.with(new RoleRow(stored(name), List.of()));
  }

  RoleRow rootRole() {
    return new RoleRow(stored(ROOT), List.of(new Grant(Permission.WRITE, keyspace, "")));
  }

  /**
   * The role root of a snapshot in which users have it, although it was never added. The table
   * needs a row for it. A redundant grant distinguishes that row from {@link #rootRole}.
   */
  RoleRow implicitRootRole() {
    return new RoleRow(
        stored(ROOT),
        List.of(
            new Grant(Permission.WRITE, keyspace, ""), new Grant(Permission.READ, keyspace, "")));
  }

  private RoleRow grantedRootRole() {
    return table.roles().contains(implicitRootRole()) ? implicitRootRole() : rootRole();
  }

  UserTable deleteRole(String name) {
    protectRoot(name.equals(ROOT));
    return new UserTable(
        table.highestUser(),
        table.users().stream().map(user -> withoutRole(user, name)).toList(),
        table.without(role(name)).roles());
  }

  /** Replaces a role's permission on the same range. The role root keeps all keys. */
  UserTable grantPermission(String name, RangeGrant range) {
    EtcdErrors.require(EtcdPermissions.isValid(range), INVALID);
    List<RangeGrant> all = EtcdPermissions.of(role(name), keyspace);
    all.removeIf(each -> hasSameKeys(each, range));
    all.add(range);
    return withPermissions(name, all);
  }

  UserTable revokePermission(String name, RangeGrant range) {
    List<RangeGrant> all = EtcdPermissions.of(role(name), keyspace);
    require(
        all.removeIf(each -> hasSameKeys(each, range)), "permission is not granted to the role");
    return withPermissions(name, all);
  }

  private static boolean hasSameKeys(RangeGrant one, RangeGrant other) {
    return one.key().equals(other.key()) && one.end().equals(other.end());
  }

  private UserTable withPermissions(String name, List<RangeGrant> all) {
    return name.equals(ROOT)
        ? table
        : table.with(EtcdPermissions.replace(role(name), keyspace, all));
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

  private void protectRoot(boolean removesRoot) {
    EtcdErrors.require(!removesRoot || !isEnabled(), INVALID);
  }

  private static <T> T existing(@Nullable T row, String otherwise) {
    require(row != null, otherwise);
    return Objects.requireNonNull(row);
  }

  private static void require(boolean holds, String otherwise) {
    EtcdErrors.require(holds, EtcdErrors.error(Status.FAILED_PRECONDITION, otherwise));
  }
}
