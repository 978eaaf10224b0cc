package io.apexkv.bench;

import io.apexkv.admin.NodeAccess;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.users.UserClient;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A cluster of a benchmark with TLS everywhere, whose load comes from a user with a token. */
final class SecureBench {
  private SecureBench() {}

  /** From now on this process reaches that cluster as that user, and all others in plain text. */
  static BenchRun start(Path directory, int nodes, long memoryBytes, Consumer<String> progress)
      throws IOException {
    BenchRun run =
        BenchRun.onNewCluster(
            directory,
            nodes,
            Map.of("memory", Long.toString(memoryBytes), "secure", "true"),
            LoadProtocol.BINARY,
            progress);
    String token = Secrets.newToken();
    List<String> servers = run.servers();
    new UserClient(servers)
        .change(
            table ->
                table.hasLogins()
                    ? table
                    : table.with(
                        table
                            .newUser("bench")
                            .withRoles(List.of("monitor", "writer"))
                            .withSecrets(List.of(Secrets.ofToken(token)))));
    NodeDialer user =
        new ClusterFiles(run.ownCluster().directory()).certificates().dialer().as("", token);
    NodeAccess.choose(address -> servers.contains(address) ? user : NodeDialer.PLAIN);
    return run;
  }
}
