package io.apexkv.cli.local;

import io.apexkv.cli.process.EtcdPorts;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Starts, restarts or stops a local cluster's etcd endpoint to match the desired ports.
 *
 * @param desired empty for no endpoint
 */
record EtcdReconciler(LocalEtcd endpoint, Optional<EtcdPorts> desired) {

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  /** Checks the ports before anything starts or stops. */
  void validate(LocalCluster cluster) throws IOException {
    if (desired.isEmpty()) {
      return;
    }
    List<Integer> own =
        endpoint.process() == null
            ? List.of()
            : endpoint.saved().map(EtcdPorts::all).orElse(List.of());
    for (int port : desired.get().all()) {
      boolean isOfNode = cluster.ids().stream().anyMatch(node -> cluster.port(node) == port);
      if (isOfNode || !(own.contains(port) || Ports.isFree(port))) {
        String option = port == desired.get().grpc() ? "--etcd-port" : "--etcd-gateway-port";
        throw new UserMistake(
            "port " + port + ", meant for the etcd endpoint, is in use or forbidden.",
            "Give 'apex up' a free one, such as " + option + " " + Ports.freeFrom(12_379, 1) + ".");
      }
    }
  }

  /** Restarts the endpoint, unless it already runs on the desired ports. */
  void run(LocalCluster cluster, Duration timeout, Screen screen) throws IOException {
    NodeProcess process = endpoint.process();
    boolean runs = process != null && process.state() != NodeProcess.State.PAUSED;
    if (!runs
        || !endpoint.saved().equals(desired)
        || desired.filter(EtcdPorts::areOpen).isEmpty()) {
      restart(cluster, timeout, screen);
    }
  }

  /** New ports are saved only when they have worked. */
  void restart(LocalCluster cluster, Duration timeout, Screen screen) throws IOException {
    stop();
    if (desired.isEmpty()) {
      endpoint.forget();
      return;
    }
    validate(cluster); // by now the nodes have taken their HTTP ports
    try (ProgressLine line = new ProgressLine(screen)) {
      line.show("waiting for the etcd endpoint");
      endpoint.start(cluster, desired.get(), timeout);
    }
    if (!endpoint.saved().equals(desired)) {
      endpoint.save(desired.get());
    }
  }

  void stop() throws IOException {
    endpoint.stop(STOP_TIMEOUT);
  }
}
