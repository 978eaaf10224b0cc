package io.apexkv.cli.node;

import io.apexkv.admin.bootstrap.NodeLauncher;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.NodeEndpoint;
import io.apexkv.server.node.Node;
import java.util.Optional;

/**
 * Starts and stops a node's etcd endpoint. picocli loads every type in a command's signatures, so
 * this class keeps the etcd module out of them: a node without an endpoint does not need its jars.
 */
public final class EndpointLauncher {
  private final NodeEndpoint.Settings settings;
  private volatile Optional<NodeEndpoint> started = Optional.empty();

  public EndpointLauncher(NodeEndpoint.Settings settings) {
    this.settings = settings;
  }

  void start(NodeLauncher launcher, Node node) {
    started = Optional.of(new NodeEndpoint(settings, launcher, node));
  }

  void stop() {
    started.ifPresent(NodeEndpoint::stop);
  }

  Optional<UserMistake> failure() {
    return started.flatMap(NodeEndpoint::failure);
  }
}
