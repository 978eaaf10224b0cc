package io.apexkv.etcd.link;

import io.apexkv.admin.ClusterClient;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.kernel.users.UserReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Asks a given node for its user table. It has its own thread and connection, because during an
 * outage the {@link LeaderPoller} waits for unreachable nodes. Thread-safe.
 */
final class ReplicaUserPoller implements AutoCloseable {

  /** A node's table, and the cluster that it belongs to. */
  record Report(ToldIdentity cluster, UserReport users) {}

  private final ClusterClient node;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("etcd-replica-poll").factory());

  ReplicaUserPoller(List<String> seeds) {
    node = new ClusterClient(seeds, LeaderPoller.RESPONSE_TIMEOUT, (_, _) -> true);
  }

  CompletableFuture<Report> ask(String address) {
    return CompletableFuture.supplyAsync(() -> reportOf(address), thread);
  }

  private Report reportOf(String address) {
    if (!address.equals(node.address())) {
      node.switchTo(address);
    }
    for (int attempt = 1; ; attempt++) {
      try {
        return new Report(ToldIdentity.of(node.describe()), node.connection().users());
      } catch (IOException failed) {
        node.close();
        if (attempt == 2) { // the first may have used a connection from an earlier outage
          throw new UncheckedIOException(failed);
        }
      }
    }
  }

  @Override
  public void close() {
    thread.close();
    node.close();
  }
}
