package io.apexkv.kernel.users;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The state in which etcd's authentication also protects the nodes' ports, such as the peer ports
 * of {@code as-etcd}. The permissions of the default user then belong to the servers and to etcd's
 * root. An anonymous client may only monitor, and use other keyspaces that it was granted. So
 * nobody gains a permission by it.
 *
 * <p>For keyspace 7, the role {@code etcd7-peer-port-closed} marks this state, and has those
 * grants. It counts while that keyspace has authentication, also after the keyspace was dropped.
 */
public record ClosedPort(int keyspace) {

  private static final String CLOSED = "-peer-port-closed";
  private static final String PENDING = "-peer-port-closing";

  /** Null while the ports are open. */
  public static @Nullable ClosedPort of(UserTable table) {
    for (RoleRow role : table.roles()) {
      int keyspace = EtcdNames.markedKeyspace(role.name(), CLOSED);
      if (keyspace != 0 && table.hasEtcdAuth(keyspace)) {
        return new ClosedPort(keyspace);
      }
    }
    return null;
  }

  /** Closes the ports if a keyspace has authentication, and otherwise opens them. */
  public static UserTable follow(UserTable table, int keyspace) {
    return mark(mark(table, keyspace, CLOSED), 0, PENDING);
  }

  /** Whether a table from below level 4 says that the ports must close for a keyspace. */
  public static boolean isPending(UserTable table, int keyspace) {
    return table.roleNamed(EtcdNames.marker(keyspace, PENDING)) != null;
  }

  /** Removes all markers with a suffix, except that of a keyspace with authentication. */
  private static UserTable mark(UserTable table, int keyspace, String suffix) {
    boolean closes = table.hasEtcdAuth(keyspace);
    String name = EtcdNames.marker(keyspace, suffix);
    UserTable next =
        closes && table.roleNamed(name) == null ? table.with(new RoleRow(name, List.of())) : table;
    for (RoleRow role : table.roles()) {
      int marked = EtcdNames.markedKeyspace(role.name(), suffix);
      if (marked != 0 && !(closes && marked == keyspace)) {
        next = next.without(role);
      }
    }
    return next;
  }

  /** The name of the role that marks this state. */
  public String role() {
    return EtcdNames.marker(keyspace, CLOSED);
  }

  /** Closes the ports, but lets anonymous clients read and write these keyspaces. */
  public UserTable sparing(UserTable table, List<Integer> others) {
    List<Grant> grants = new ArrayList<>();
    for (int other : others) {
      grants.add(new Grant(Permission.WRITE, other, ""));
    }
    return table.with(new RoleRow(role(), grants));
  }

  /** The stored name for a login: {@code root} is etcd's, unless the table has that very name. */
  public String storedName(UserTable table, String name) {
    return table.userNamed(name) != null ? name : EtcdNames.stored(keyspace, name);
  }

  /** What a client that is no server may do. */
  Permissions permissionsOf(UserTable table, UserRow user) {
    if (user.id() == Principal.DEFAULT_USER) {
      return ofAnonymous(table, table.permissionsOf(user));
    }
    List<String> roles = new ArrayList<>(user.roles());
    if (roles.contains(EtcdNames.root(keyspace))) {
      roles.addAll(Objects.requireNonNull(table.user(Principal.DEFAULT_USER)).roles());
    }
    return table.permissionsOf(user.withRoles(roles));
  }

  /** Only grants of keys count, in one keyspace that has no authentication. */
  private Permissions ofAnonymous(UserTable table, Permissions ofDefault) {
    List<Grant> grants = new ArrayList<>(Objects.requireNonNull(table.roleNamed(role())).grants());
    grants.removeIf(
        grant ->
            !grant.permission().isForKeys()
                || grant.keyspace() == Grant.EVERY_KEYSPACE
                || table.hasEtcdAuth(grant.keyspace())
                || !ofDefault.covers(new Permissions(List.of(grant))));
    if (ofDefault.has(Permission.MONITOR)) {
      grants.add(Grant.of(Permission.MONITOR));
    }
    return new Permissions(grants);
  }
}
