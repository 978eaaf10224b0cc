package io.apexkv.cli.etcd;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.ClusterKeyFile;
import io.apexkv.etcd.EtcdEndpoint;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsMode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** A node and its endpoint in this process. */
final class NodeWithEndpoint implements AutoCloseable {

  final String address;
  final ClusterLink link;
  final EtcdEndpoint endpoint;

  private final NodeSettings settings;
  private RunningNode node;

  /** The endpoint has the cluster key, and these options of {@code apex etcd}. */
  NodeWithEndpoint(Path directory, String... options) throws Exception {
    this(directory, true, options);
  }

  /** Without TLS to the node, which manages only a few MB/s under the tests' JIT settings. */
  static NodeWithEndpoint plain(Path directory, String... options) throws Exception {
    return new NodeWithEndpoint(directory, false, options);
  }

  private NodeWithEndpoint(Path directory, boolean hasTls, String[] options) throws Exception {
    var members = RunningNode.members(1);
    address = members.getFirst().address();
    ClusterKeys keys = ClusterKeys.parse(ClusterKeys.generate());
    ServerTls tls =
        new ServerTls(TlsMode.REQUIRE, ClusterKeyFile.identity(keys), TlsMode.OFF, null);
    NodeSettings plain = RunningNode.formatted(directory.resolve("data"), 1, members, 1);
    settings = hasTls ? plain.withKeys(keys).withTls(tls) : plain;
    node = RunningNode.start(settings);
    NodeConnector.configure(_ -> NodeDialer.of(settings.tls()));
    link = ClusterLink.await(List.of(address), "etcd");
    endpoint = anotherEndpoint(options);
  }

  EtcdEndpoint anotherEndpoint(String... options) {
    return new EtcdEndpoint(link, settingsOf(options));
  }

  /** Like {@link #anotherEndpoint}, with other rules for etcd's users. */
  EtcdEndpoint anotherEndpoint(AuthSettings auth, String... options) {
    EtcdEndpoint.Settings usual = settingsOf(options);
    EtcdServices.Settings old = usual.services();
    var services =
        new EtcdServices.Settings(
            old.urls(),
            old.progressInterval(),
            old.memoryBytes(),
            old.retention(),
            old.allowsStaleReads(),
            old.maxTxnOps(),
            auth);
    return new EtcdEndpoint(
        link, new EtcdEndpoint.Settings(usual.address(), usual.tls(), services, null));
  }

  static EtcdEndpoint.Settings settingsOf(String... options) {
    String[] all = Stream.concat(Stream.of("--port=0"), Stream.of(options)).toArray(String[]::new);
    return CommandLine.populateCommand(new EtcdCommand(), all).settings();
  }

  void stopNode() throws Exception {
    node.close();
  }

  /** A node of another cluster takes its address. */
  void startNode(Path data) throws Exception {
    node =
        RunningNode.start(
            RunningNode.settings(1, settings.members(), data)
                .withKeys(settings.keys())
                .withTls(settings.tls()));
  }

  void startNode() throws Exception {
    node = RunningNode.start(settings);
  }

  @Override
  public void close() throws Exception {
    endpoint.close();
    link.close();
    node.close();
    NodeConnector.configure(_ -> NodeDialer.PLAIN);
  }
}
