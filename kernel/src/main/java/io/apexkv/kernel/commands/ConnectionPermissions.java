package io.apexkv.kernel.commands;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.AnswerOrder;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.users.UserTable;

/**
 * Keeps each connection's permissions in sync with the user table. A connection that loses a
 * permission is closed, along with its watches and its requests that still wait for a leader.
 */
public final class ConnectionPermissions {

  private final UserService users;
  private final Admission admission;
  private final AnswerOrder order;
  private final WatchService watches;

  /** The user table from which the current permissions were computed. */
  private @Nullable UserTable table = UserTable.OPEN;

  /** For {@link #audit}, because a revoked connection is soon gone. */
  private boolean hasRevokedNeedlessly;

  public ConnectionPermissions(
      UserService users, Admission admission, AnswerOrder order, WatchService watches) {
    this.users = users;
    this.admission = admission;
    this.order = order;
    this.watches = watches;
  }

  /** See {@link io.apexkv.kernel.Inputs#identified}. */
  public void identified(long id, Principal who) {
    Connection connection = admission.connection(id);
    if (connection == null || connection.isRevoked) {
      return;
    }
    Permissions permissions = permissionsOf(who);
    if (watches.hasAny(id) && !permissions.covers(connection.permissions)) {
      revoke(connection);
    } else {
      connection.who = who;
      connection.permissions = permissions;
    }
  }

  private Permissions permissionsOf(Principal who) {
    if (table == null) {
      return who.user() == Principal.SERVER ? Permissions.ALL : Permissions.NONE;
    }
    return table.permissionsOf(who);
  }

  /** Applies a changed user table. Must run before any request is served under the new table. */
  @SuppressWarnings("ReferenceEquality") // a table never changes
  public void refresh() {
    if (users.table() != table) {
      table = users.table();
      LongMap<Permissions> byUser = new LongMap<>();
      admission.forEachClient(connection -> follow(connection, byUser));
    }
  }

  private void follow(Connection connection, LongMap<Permissions> byUser) {
    if (connection.isRevoked) {
      return;
    }
    Principal who = connection.who;
    long key = 3L * who.user() + (who.isMember() ? 1 : who.isGuest() ? 2 : 0);
    Permissions permissions =
        table != null && !table.knows(who) ? Permissions.NONE : byUser.get(key);
    if (permissions == null) {
      permissions = permissionsOf(who);
      byUser.put(key, permissions);
    }
    if (permissions.covers(connection.permissions)) {
      connection.permissions = permissions;
    } else {
      hasRevokedNeedlessly |= permissionsOf(who).covers(connection.permissions);
      revoke(connection);
    }
  }

  private void revoke(Connection connection) {
    connection.permissions = Permissions.NONE;
    connection.isRevoked = true;
    watches.closed(connection.id);
    order.close(connection.id);
  }

  /** Checks each connection's permissions against the user table. */
  @SuppressWarnings("ReferenceEquality") // a table never changes
  public void audit() {
    Check.that(!hasRevokedNeedlessly, "a connection is closed only if it loses a permission");
    Check.that(table == users.table(), "connections follow the newest user table");
    if (table != null) {
      table.audit();
    }
    admission.forEachClient(
        each -> {
          Permissions granted = each.isRevoked ? Permissions.NONE : permissionsOf(each.who);
          Check.that(
              granted.covers(each.permissions) && each.permissions.covers(granted),
              "a connection has the permissions of its user and secret",
              each.who.user());
        });
  }
}
