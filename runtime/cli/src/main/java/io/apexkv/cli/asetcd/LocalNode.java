package io.apexkv.cli.asetcd;

import io.apexkv.admin.NodeConnector;
import io.apexkv.cli.users.UserClient;
import io.apexkv.client.ApexClient;
import io.apexkv.client.history.HistoryName;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.copy.EtcdCopier;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.link.OutageLogger;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A member's own node, while its endpoint does not serve yet. */
record LocalNode(String address) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  interface Task {
    void run() throws IOException;
  }

  /**
   * Repeats a task until the cluster lets it succeed. Only a usage error ends the attempts.
   *
   * @param waiting begins the log message of a failed attempt
   */
  static void retry(String waiting, Task task) throws InterruptedException {
    OutageLogger waits = new OutageLogger();
    while (true) {
      try {
        task.run();
        return;
      } catch (IOException | UserMistake failed) {
        if (failed instanceof UserMistake mistake && mistake.exitCode() == ExitCodes.WRONG_USE) {
          throw mistake;
        }
        waits.note(waiting + ": " + failed.getMessage());
        Thread.sleep(ClusterLink.POLL_INTERVAL);
      }
    }
  }

  List<HistoryName> keyspaces() throws IOException {
    try (ApexClient client = NodeConnector.client(List.of(address)).timeout(TIMEOUT).build()) {
      return EtcdCopier.list(client::submit);
    }
  }

  UserClient users() {
    return new UserClient(List.of(address));
  }
}
