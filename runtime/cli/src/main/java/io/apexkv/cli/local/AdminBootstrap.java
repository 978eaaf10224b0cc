package io.apexkv.cli.local;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalTls;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.cli.users.UserClient;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import java.util.List;

/** Gives a newly secure local cluster the user {@code admin}, and turns the default user off. */
final class AdminBootstrap {

  private static final String NAME = "admin";

  private AdminBootstrap() {}

  /**
   * Leaves the users of a cluster that was secure before as they are.
   *
   * @param isNewlySecure whether this command has turned {@code --secure} on
   */
  static void addIfMissing(
      ClusterFiles files, LocalCluster cluster, boolean isNewlySecure, List<String> answering)
      throws IOException {
    if (!cluster.isSecure()) {
      return;
    }
    UserClient users = new UserClient(answering);
    UserReport found = users.newest();
    if (found.version() == 0 || (isNewlySecure && found.table().isDefaultAdmin())) {
      Secret token = Secrets.ofToken(LocalTls.createAdminToken(files));
      users.change(table -> table.isDefaultAdmin() ? withAdmin(table, token) : table);
    }
  }

  /** A name or certificate that is taken stays with its user. */
  private static UserTable withAdmin(UserTable table, Secret token) {
    String name = table.userNamed(NAME) == null ? NAME : NAME + (table.highestUser() + 1);
    Secret certificate = Secrets.ofCertificate(CertFolder.CLIENT);
    boolean isTaken =
        table.users().stream()
            .flatMap(user -> user.secrets().stream())
            .anyMatch(each -> each.id() == certificate.id());
    UserRow admin =
        table
            .newUser(name)
            .withRoles(List.of(UserTable.ADMIN.name()))
            .withSecrets(isTaken ? List.of(token) : List.of(certificate, token));
    return table.with(admin).withDefaultOff();
  }
}
