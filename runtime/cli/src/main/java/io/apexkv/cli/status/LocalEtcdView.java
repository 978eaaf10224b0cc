package io.apexkv.cli.status;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.EtcdPorts;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The status of a local cluster's etcd endpoint.
 *
 * @param state listening, starting, paused or down
 * @param urls the gRPC URL, then the gateway's if there is one
 * @param pid 0 if the endpoint is down
 */
record LocalEtcdView(String state, List<String> urls, long pid) {

  private static final String LISTENING = "listening";

  /** Empty if no endpoint is configured. */
  static Optional<LocalEtcdView> of(ClusterFiles files) throws IOException {
    LocalEtcd endpoint = new LocalEtcd(files);
    LocalCluster cluster = LocalCluster.read(files);
    NodeProcess process = endpoint.process();
    return endpoint
        .saved()
        .map(
            ports ->
                new LocalEtcdView(
                    stateOf(process, ports),
                    ports.all().stream().map(port -> EtcdPorts.url(cluster, port)).toList(),
                    process == null ? 0 : process.pid()));
  }

  private static String stateOf(@Nullable NodeProcess process, EtcdPorts ports) {
    if (process == null) {
      return "down";
    }
    if (process.state() == NodeProcess.State.PAUSED) {
      return "paused";
    }
    return ports.areOpen() ? LISTENING : "starting";
  }

  boolean isListening() {
    return state.equals(LISTENING);
  }

  String sentence(DirOption dir) {
    return isListening()
        ? "etcd endpoint: " + String.join(", JSON at ", urls) + " (process " + pid + ")"
        : "The etcd endpoint is "
            + state
            + ". To start it: "
            + ShellLine.apex("up")
            + dir.toPaste();
  }

  Facts facts() {
    return new Facts().add("state", state).add("urls", urls).add("pid", pid);
  }
}
