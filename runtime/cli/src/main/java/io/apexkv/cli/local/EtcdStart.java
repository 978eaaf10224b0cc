package io.apexkv.cli.local;

import io.apexkv.cli.process.EtcdPorts;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.wire.ClusterLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Makes the etcd endpoint of a local cluster run as wanted.
 *
 * @param wanted empty for no endpoint
 */
record EtcdStart(LocalEtcd endpoint, Optional<EtcdPorts> wanted) {

  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  /** Refuses what can be known before anything starts or stops. */
  void requirePossible(LocalCluster cluster) throws IOException {
    if (wanted.isEmpty()) {
      return;
    }
    if (cluster.holdsLevelBelow(ClusterLevel.TWO)) {
      throw new UserMistake(
          "the etcd endpoint needs level 2, but --hold-level is lower.",
          "Give --hold-level 2, or --no-etcd.");
    }
    List<Integer> own =
        endpoint.process() == null
            ? List.of()
            : endpoint.saved().map(EtcdPorts::all).orElse(List.of());
    for (int port : wanted.get().all()) {
      boolean isOfNode = cluster.ids().stream().anyMatch(node -> cluster.port(node) == port);
      if (isOfNode || !(own.contains(port) || Ports.isFree(port))) {
        String option = port == wanted.get().grpc() ? "--etcd-port" : "--etcd-gateway-port";
        throw new UserMistake(
            "port " + port + ", meant for the etcd endpoint, is in use or forbidden.",
            "Give 'apex up' a free one, such as " + option + " " + Ports.oneFree() + ".");
      }
    }
  }

  /** Leaves an endpoint alone that runs as wanted. */
  void run(LocalCluster cluster, Duration limit, Screen screen) throws IOException {
    NodeProcess process = endpoint.process();
    boolean runs = process != null && process.state() != NodeProcess.State.PAUSED;
    if (!runs || !endpoint.saved().equals(wanted) || wanted.filter(EtcdPorts::areOpen).isEmpty()) {
      restart(cluster, limit, screen);
    }
  }

  /** New ports are saved only when they have worked. */
  void restart(LocalCluster cluster, Duration limit, Screen screen) throws IOException {
    stop();
    if (wanted.isEmpty()) {
      endpoint.forget();
      return;
    }
    requirePossible(cluster); // by now the nodes have taken their HTTP ports
    try (ProgressLine line = new ProgressLine(screen)) {
      line.show("waiting for the etcd endpoint");
      endpoint.start(cluster, wanted.get(), limit);
    }
    if (!endpoint.saved().equals(wanted)) {
      endpoint.save(wanted.get());
    }
  }

  void stop() throws IOException {
    endpoint.stop(STOP_LIMIT);
  }
}
