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
 * An immutable snapshot of the kernel's user table, taken after a batch.
 *
 * @param table null while the node must serve nobody
 * @param isCurrent false while the table may be stale, and is used only to let requests wait
 * @param usersBySecret the owner of each secret
 */
public record UserSnapshot(
    @Nullable UserTable table,
    boolean isCurrent,
    KeyspaceTable keyspaces,
    Map<Secret, UserRow> usersBySecret) {

  static UserSnapshot of(@Nullable UserTable table, boolean isCurrent, KeyspaceTable keyspaces) {
    Map<Secret, UserRow> usersBySecret = new HashMap<>();
    if (table != null) {
      table
          .users()
          .forEach(user -> user.secrets().forEach(secret -> usersBySecret.put(secret, user)));
    }
    return new UserSnapshot(table, isCurrent, keyspaces, usersBySecret);
  }

  /** Whether the table is current, and no user has credentials. */
  public boolean lacksLogins() {
    return isCurrent && table != null && !table.hasLogins();
  }

  /** Whether the table is current, and unauthenticated clients have no permissions. */
  public boolean isDefaultOff() {
    return isCurrent && table != null && table.permissionsOf(Principal.UNKNOWN).isEmpty();
  }
}
