package io.apexkv.server.access;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import java.util.HashMap;
import java.util.Map;

/**
 * What a node's kernel knew of users after one of its flushes. It never changes.
 *
 * @param table null while the node must serve nobody
 * @param isSure false while the table may be an older one that only lets requests wait
 * @param owners by secret
 */
public record KnownUsers(
    @Nullable UserTable table,
    boolean isSure,
    KeyspaceTable keyspaces,
    Map<Secret, UserRow> owners) {

  static KnownUsers of(@Nullable UserTable table, boolean isSure, KeyspaceTable keyspaces) {
    Map<Secret, UserRow> owners = new HashMap<>();
    if (table != null) {
      table.users().forEach(user -> user.secrets().forEach(secret -> owners.put(secret, user)));
    }
    return new KnownUsers(table, isSure, keyspaces, owners);
  }

  /** Whether it is sure that nobody can log in. */
  public boolean lacksLogins() {
    return isSure && table != null && !table.hasLogins();
  }

  /** Whether it is sure that whoever has not logged in may do nothing. */
  public boolean isDefaultOff() {
    return isSure && table != null && table.rightsOf(Principal.UNKNOWN).isEmpty();
  }
}
