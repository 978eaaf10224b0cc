package io.apexkv.bench;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.users.UserClient;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Starts a benchmark cluster with TLS on all connections and token authentication. */
public final class SecureBench {
  private SecureBench() {}

  /** Starts the cluster. This process then logs in to it, and uses plaintext for other clusters. */
  public static BenchRun start(
      Path directory, int nodes, long memoryBytes, Consumer<String> progress) throws IOException {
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
    NodeConnector.configure(address -> servers.contains(address) ? user : NodeDialer.PLAIN);
    return run;
  }
}
