package io.apexkv.http;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.WithheldServers;
import io.apexkv.client.AddressTranslator;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.tls.CertificateExpiry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * The node that an HTTP port belongs to.
 *
 * @param messages gives the newest messages of its log, the oldest of them first
 * @param routes pins the client for keys to this node and its peers
 */
public record ServedNode(
    NodeSettings settings,
    ClusterId cluster,
    NodeMeters meters,
    AuthState logins,
    Supplier<List<Said>> messages,
    AddressTranslator routes) {

  /** A node whose clients connect to the advertised addresses. */
  public ServedNode(
      NodeSettings settings,
      ClusterId cluster,
      NodeMeters meters,
      AuthState logins,
      Supplier<List<Said>> messages) {
    this(settings, cluster, meters, logins, messages, Optional::of);
  }

  /** One message of the log. */
  public record Said(long epochMillis, String level, String text) {}

  /** Where this process reaches the node. The address that others use may not work from here. */
  String localAddress() {
    return settings.localAddress();
  }

  /** How this process connects to its node, and to other servers. */
  NodeDialer dialer() {
    return NodeDialer.of(settings.tls());
  }

  /** The certificates on which clients of this node and of its etcd endpoints depend. */
  List<CertificateExpiry> certificates() {
    return meters.endpoints().withOwn(settings.tls(), Instant.now());
  }

  /** A new JSON object that says which node answers. */
  ObjectNode identity() {
    return HttpCall.JSON
        .createObjectNode()
        .put("cluster", cluster.toString())
        .put("node", settings.node());
  }

  /** A client of this node or a peer, with this node's credentials. */
  AdminClient admin(String address) {
    return new AdminClient(dialer(), address, ClusterSurvey.PATIENCE);
  }

  /** The ids of the described members, and of the withheld ones if the node reports its map. */
  List<Integer> memberIds(ClusterDescription own) {
    var withheld = admin(localAddress()).tryCall(node -> WithheldServers.of(own, node));
    return Stream.concat(own.members().stream(), withheld.orElse(List.of()).stream())
        .map(ClusterDescription.Member::node)
        .toList();
  }

  /** Where this process reaches these servers, by id. */
  Map<Integer, String> addresses(List<Member> servers) {
    Map<Integer, String> addresses = new TreeMap<>();
    servers.forEach(server -> addresses.put(server.node(), server.address()));
    addresses.replace(settings.node(), localAddress());
    return addresses;
  }
}
