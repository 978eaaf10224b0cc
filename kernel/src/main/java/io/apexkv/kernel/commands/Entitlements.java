package io.apexkv.kernel.commands;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.AnswerOrder;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.users.Rights;
import io.apexkv.kernel.users.UserTable;

/**
 * Keeps the rights of each connection as the table of users has them. A connection that loses any
 * is closed, with its watches and with the requests that still wait for a leader.
 */
public final class Entitlements {

  private final UserService users;
  private final Admission admission;
  private final AnswerOrder order;
  private final WatchService watches;

  /** The table by which all connections have their rights. */
  private @Nullable UserTable table = UserTable.OPEN;

  public Entitlements(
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
    Rights rights = rightsOf(who);
    if (watches.hasAny(id) && !rights.covers(connection.rights)) {
      revoke(connection);
    } else {
      connection.who = who;
      connection.rights = rights;
    }
  }

  private Rights rightsOf(Principal who) {
    if (table == null) {
      return who.user() == Principal.SERVER ? Rights.ALL : Rights.NONE;
    }
    return table.rightsOf(who);
  }

  /** Follows the table. It must come before anything is served by the new one. */
  @SuppressWarnings("ReferenceEquality") // a table never changes
  public void refresh() {
    if (users.table() != table) {
      table = users.table();
      LongMap<Rights> byUser = new LongMap<>();
      admission.forEachClient(connection -> follow(connection, byUser));
    }
  }

  private void follow(Connection connection, LongMap<Rights> byUser) {
    if (connection.isRevoked) {
      return;
    }
    Principal who = connection.who;
    Rights rights = table != null && !table.knows(who) ? Rights.NONE : byUser.get(who.user());
    if (rights == null) {
      rights = rightsOf(who);
      byUser.put(who.user(), rights);
    }
    if (rights.covers(connection.rights)) {
      connection.rights = rights;
    } else {
      revoke(connection);
    }
  }

  private void revoke(Connection connection) {
    connection.rights = Rights.NONE;
    connection.isRevoked = true;
    watches.closed(connection.id);
    order.close(connection.id);
  }
}
