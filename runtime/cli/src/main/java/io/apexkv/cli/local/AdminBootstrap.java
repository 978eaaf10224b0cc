package io.apexkv.cli.local;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalTls;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.cli.users.UserClient;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import java.util.List;

/** Gives a new secure local cluster the user {@code admin}, and turns the default user off. */
final class AdminBootstrap {

  private static final String NAME = "admin";

  private AdminBootstrap() {}

  /** Does nothing if the cluster has users. */
  static void addIfMissing(ClusterFiles files, LocalCluster cluster, List<String> answering)
      throws IOException {
    if (!cluster.isSecure()) {
      return;
    }
    UserClient users = new UserClient(answering);
    if (users.newest().version() == 0) {
      Secret token = Secrets.ofToken(LocalTls.createAdminToken(files));
      users.change(table -> table.hasLogins() ? table : withAdmin(table, token));
    }
  }

  private static UserTable withAdmin(UserTable table, Secret token) {
    UserRow admin =
        table
            .newUser(NAME)
            .withRoles(List.of(UserTable.ADMIN.name()))
            .withSecrets(List.of(Secrets.ofCertificate(CertFolder.CLIENT), token));
    return table.with(admin).withDefaultOff();
  }
}
