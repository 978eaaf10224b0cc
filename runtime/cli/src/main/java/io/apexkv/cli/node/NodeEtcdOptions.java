package io.apexkv.cli.node;

import io.apexkv.admin.bootstrap.AddressAnnouncer;
import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.cli.etcd.AutoCompactionFlags;
import io.apexkv.cli.etcd.AutoCompactionOptions;
import io.apexkv.cli.tls.NodeTlsOptions;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.Listener;
import io.apexkv.etcd.NodeEndpoint;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.node.NodeSettings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code node} for an etcd endpoint in its process. */
final class NodeEtcdOptions {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  @Option(
      names = "--etcd-port",
      paramLabel = "PORT",
      description =
          "Serves the keyspace 'etcd' in etcd's protocol on this port, with the node's --bind and"
              + " TLS files. Default: none.")
  private @Nullable Integer port;

  @Option(
      names = "--etcd-keyspace",
      paramLabel = "NAME",
      description = "Serves this history keyspace in place of 'etcd'. Default: etcd.")
  private String keyspace = "etcd";

  @Mixin private AutoCompactionOptions compaction = new AutoCompactionOptions();

  void requireValid() {
    if (!keyspace.matches("[\\w-]{1,32}")) {
      throw new UserMistake(
          "--etcd-keyspace is '" + keyspace + "', expected 1 to 32 letters, digits, '-' and '_'.",
          "Choose another name.");
    }
  }

  String keyspace() {
    return keyspace;
  }

  /** Null without an endpoint. */
  @Nullable
  EndpointLauncher launcher(NodeSettings node, NodeTlsOptions tlsOptions) {
    if (port == null) {
      if (!compaction.flags().equals(AutoCompactionFlags.DEFAULT)) {
        throw new UserMistake(
            "automatic compaction needs an etcd endpoint.", "Give --etcd-port too.");
      }
      return null;
    }
    OptionRange.require("--etcd-port", port, 1, 65_535);
    EndpointTls tls = tlsOptions.openForEndpoint();
    String url =
        (tls == null ? "http://" : "https://")
            + AddressAnnouncer.listed(node).replaceFirst("\\d+$", port.toString());
    return new EndpointLauncher(
        new NodeEndpoint.Settings(
            "node-" + node.node(),
            List.of(url),
            List.of(new Listener("--etcd-port", new InetSocketAddress(node.bind(), port), tls)),
            PROGRESS_INTERVAL,
            compaction.flags().retention(),
            EtcdServices.MAX_REQUEST_BYTES,
            EtcdServices.DEFAULT_MAX_TXN_OPS,
            AuthSettings.LIKE_ETCD,
            /* ownsCluster= */ false));
  }
}
