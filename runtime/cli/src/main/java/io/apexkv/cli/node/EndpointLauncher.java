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
  private final NodeEndpoint endpoint;

  public EndpointLauncher(NodeEndpoint.Settings settings) {
    endpoint = new NodeEndpoint(settings);
  }

  /** See {@link NodeEndpoint#beforeConnecting}. */
  public EndpointLauncher beforeConnecting(NodeEndpoint.Recovery recovery) {
    endpoint.beforeConnecting(recovery);
    return this;
  }

  /** See {@link NodeEndpoint#beforeServing}. */
  public EndpointLauncher beforeServing(Runnable action) {
    endpoint.beforeServing(action);
    return this;
  }

  /** See {@link NodeEndpoint#refuseAnonymous}. */
  public EndpointLauncher refuseAnonymous(boolean refuses) {
    endpoint.refuseAnonymous(refuses);
    return this;
  }

  /** See {@link NodeEndpoint#trustMembers}. */
  public EndpointLauncher trustMembers(boolean trusts) {
    endpoint.trustMembers(trusts);
    return this;
  }

  void listen() {
    endpoint.listen();
  }

  void start(NodeLauncher launcher, Node node, String keyspace) {
    endpoint.start(launcher, node, keyspace);
  }

  boolean isServing() {
    return endpoint.isServing();
  }

  void stop() {
    endpoint.stop();
  }

  Optional<UserMistake> failure() {
    return endpoint.failure();
  }
}
