package io.apexkv.kernel.users;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The users and roles of a cluster.
 *
 * @param highestUser the highest id that any user ever had
 * @param users ascending by id, so the default user comes first
 */
public record UserTable(int highestUser, List<UserRow> users, List<RoleRow> roles) {

  /** The name of {@link Principal#DEFAULT_USER}. */
  public static final String DEFAULT_NAME = "default";

  /** The role that may do everything. It can't be changed. */
  public static final RoleRow ADMIN = role("admin", Permission.ADMIN);

  /** The table of a cluster without users: everybody may do everything. */
  public static final UserTable OPEN =
      new UserTable(
          Principal.DEFAULT_USER,
          List.of(
              new UserRow(Principal.DEFAULT_USER, DEFAULT_NAME, List.of(ADMIN.name()), List.of())),
          List.of(
              ADMIN,
              role("backup", Permission.BACKUP),
              role("monitor", Permission.MONITOR),
              role("reader", Permission.READ),
              role("writer", Permission.WRITE)));

  private static final Permissions MONITOR = new Permissions(List.of(Grant.of(Permission.MONITOR)));

  public UserTable {
    users = List.copyOf(users);
    roles = List.copyOf(roles);
  }

  private static RoleRow role(String name, Permission right) {
    return new RoleRow(name, List.of(Grant.of(right)));
  }

  /** The user with this id, or null. */
  public @Nullable UserRow user(int id) {
    int low = 0;
    for (int high = users.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (users.get(middle).id() < id) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low < users.size() && users.get(low).id() == id ? users.get(low) : null;
  }

  /** The user with this name, or null. */
  public @Nullable UserRow userNamed(String name) {
    for (UserRow user : users) {
      if (user.name().equals(name)) {
        return user;
      }
    }
    return null;
  }

  /** The role with this name, or null. */
  public @Nullable RoleRow roleNamed(String name) {
    for (RoleRow role : roles) {
      if (role.name().equals(name)) {
        return role;
      }
    }
    return null;
  }

  /** Whether etcd's authentication is enabled for a keyspace. */
  public boolean hasEtcdAuth(int keyspace) {
    return roleNamed(EtcdNames.authEnabled(keyspace)) != null;
  }

  /** Whether clients without a login reach any key of a keyspace at the nodes' ports. */
  public boolean admitsAnonymous(int keyspace) {
    return permissionsOf(Principal.UNKNOWN).hasSome(Permission.READ, keyspace);
  }

  /** Whether the nodes' ports admit clients that etcd's authentication refuses. */
  public boolean bypassesEtcdAuth(int keyspace) {
    return hasEtcdAuth(keyspace) && admitsAnonymous(keyspace);
  }

  /** Whether clients without a login have the role of an admin. */
  public boolean isDefaultAdmin() {
    return users.getFirst().roles().contains(ADMIN.name());
  }

  /** Whether clients without a login can't do everything, here or at an etcd endpoint. */
  public boolean restrictsAnonymous() {
    for (RoleRow role : roles) {
      if (EtcdNames.markedKeyspace(role.name(), EtcdNames.AUTH_ENABLED) != 0) {
        return true;
      }
    }
    return !isDefaultAdmin();
  }

  /** Returns a copy in which clients without a login have no role. */
  public UserTable withDefaultOff() {
    return with(users.getFirst().withRoles(List.of()));
  }

  /** Whether somebody can log in. */
  public boolean hasLogins() {
    return users.size() > 1;
  }

  /** Whether a principal's user and secret are still here. */
  public boolean knows(Principal who) {
    UserRow user = user(who.user());
    return who.user() == Principal.SERVER
        || who.user() == Principal.DEFAULT_USER
        || (user != null && user.hasSecret(who.secret()));
  }

  /** What a principal may do. */
  public Permissions permissionsOf(Principal who) {
    if (who.user() == Principal.SERVER) {
      return Permissions.ALL;
    }
    if (!knows(who)) {
      return Permissions.NONE;
    }
    UserRow user = Objects.requireNonNull(user(who.user()));
    if (who.isGuest()) {
      return permissionsOf(user).has(Permission.MONITOR) ? MONITOR : Permissions.NONE;
    }
    ClosedPort port = who.isMember() ? null : ClosedPort.of(this);
    return port == null ? permissionsOf(user) : port.permissionsOf(this, user);
  }

  /** What a user of this table may do. */
  public Permissions permissionsOf(UserRow user) {
    if (user.roles().contains(ADMIN.name())) {
      return Permissions.ALL;
    }
    List<Grant> grants = new ArrayList<>();
    for (RoleRow role : roles) {
      if (user.roles().contains(role.name())) {
        grants.addAll(role.grants());
      }
    }
    return new Permissions(grants);
  }

  /** A user for {@link #with}, with the next id. */
  public UserRow newUser(String name) {
    return new UserRow(highestUser + 1, name, List.of(), List.of());
  }

  /** Returns a copy with this user added or replaced. */
  public UserTable with(UserRow user) {
    return new UserTable(
        Math.max(highestUser, user.id()), replaced(users, user(user.id()), user), roles);
  }

  /** Returns a copy with this role added or replaced. */
  public UserTable with(RoleRow role) {
    return new UserTable(highestUser, users, replaced(roles, roleNamed(role.name()), role));
  }

  private static <T> List<T> replaced(List<T> rows, @Nullable T old, T row) {
    List<T> next = new ArrayList<>(rows);
    if (old == null) {
      next.add(row);
    } else {
      next.set(next.indexOf(old), row);
    }
    return next;
  }

  public UserTable without(UserRow user) {
    List<UserRow> others = new ArrayList<>(users);
    others.remove(user);
    return new UserTable(highestUser, others, roles);
  }

  public UserTable without(RoleRow role) {
    List<RoleRow> others = new ArrayList<>(roles);
    others.remove(role);
    return new UserTable(highestUser, users, others);
  }

  /** Checks that the table survives its encoding, and that each user has just its roles' grants. */
  public void audit() {
    ByteBuffer bytes = UserCodec.encode(this);
    Check.that(equals(UserCodec.decode(bytes, 0, bytes.capacity())), "a stored table is the same");
    Check.that(!permissionsOf(Principal.GUEST).has(Permission.READ), "a guest reads no key");
    for (UserRow user : users) {
      Check.that(user.equals(user(user.id())), "a user is found by its id", user.id());
      List<Grant> grants = new ArrayList<>();
      for (String name : user.roles()) {
        RoleRow role = roleNamed(name);
        grants.addAll(role == null ? List.of() : role.grants());
      }
      Check.that(new Permissions(grants).covers(permissionsOf(user)), "a user needs a grant");
    }
  }
}
