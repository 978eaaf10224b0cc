package io.apexkv.cli.node;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.ClusterStatus;
import io.apexkv.kernel.RepairReport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets the files of all corrupt servers aside for an {@code apex refound} before version 0.2.0. */
final class LegacyRefound {
  private static final Logger LOG = LoggerFactory.getLogger(LegacyRefound.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private LegacyRefound() {}

  /** Runs in the background, as a client of this node and its peers. */
  static Future<?> setAside(String localAddress) {
    FutureTask<?> task =
        new FutureTask<>(
            () -> {
              ClusterDiscovery cluster = new ClusterDiscovery(TIMEOUT);
              checkpoint(cluster.askSeeds(List.of(localAddress)).askMembers().answering());
              return null;
            });
    Thread.ofVirtual().name("set-aside").start(task);
    return task;
  }

  private static void checkpoint(Map<Integer, String> servers) throws IOException {
    if (servers.isEmpty()) {
      throw new IOException("this node can't reach itself to set its files aside; try again");
    }
    Instant time = Instant.now();
    Map<Integer, RepairReport> reports = new ClusterStatus(servers, TIMEOUT).repairs();
    for (var server : servers.entrySet()) {
      RepairReport report = reports.get(server.getKey());
      if (report == null || report.open() > 0) { // a node that is silent may have a bad disk
        checkpoint(server.getKey(), AdminClient.of(server.getValue(), TIMEOUT), time);
      }
    }
    servers.values().forEach(address -> AdminClient.of(address, TIMEOUT).allowRefound());
  }

  private static void checkpoint(int server, AdminClient node, Instant time) throws IOException {
    try {
      node.checkpoint(time);
    } catch (IOException failed) {
      String problem = "server " + server + " could not set its corrupt files aside";
      LOG.warn("{}: {}", problem, failed.getMessage());
      throw new IOException(problem + "; use 'apex refound' of version 0.2.0 or later", failed);
    }
  }
}
