package io.apexkv.cli.backup;

import io.apexkv.cli.status.Reachable;
import io.apexkv.cli.users.UserClient;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes the user table for a backup. Without it, a restored cluster would be open to all. */
final class UserTableBackup {

  private UserTableBackup() {}

  /**
   * The latest user table, encoded; empty if the cluster never had users.
   *
   * @param saved the backup's quorum keyspaces, which are renumbered from 1. Grants for other
   *     quorum keyspaces are dropped. Keyspaces with history keep their ids
   */
  static ByteBuffer of(Reachable nodes, List<Keyspace> saved) {
    UserReport report = new UserClient(nodes.addresses()).newest();
    return report.version() == 0 && !report.isMissing()
        ? ByteBuffer.allocate(0)
        : UserCodec.encode(renumbered(report.table(), saved.stream().map(Keyspace::id).toList()));
  }

  static UserTable renumbered(UserTable table, List<Integer> savedIds) {
    List<RoleRow> roles = new ArrayList<>();
    for (RoleRow role : table.roles()) {
      List<Grant> grants = new ArrayList<>();
      for (Grant grant : role.grants()) {
        if (grant.keyspace() <= Grant.DEFAULT_KEYSPACE
            || grant.keyspace() >= RevisionRequest.FIRST_KEYSPACE) {
          grants.add(grant);
        } else if (savedIds.contains(grant.keyspace())) {
          grants.add(
              new Grant(
                  grant.permission(), savedIds.indexOf(grant.keyspace()) + 1, grant.prefix()));
        }
      }
      roles.add(role.withGrants(grants));
    }
    return new UserTable(table.highestUser(), table.users(), roles);
  }
}
