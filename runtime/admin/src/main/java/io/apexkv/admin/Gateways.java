package io.apexkv.admin;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.Member;
import io.apexkv.client.core.ToldIdentity;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lets a command ask every server although it reaches only some, as through a forwarded port. The
 * reachable nodes are its <i>gateways</i>: they forward its requests.
 */
public final class Gateways {
  private Gateways() {}

  /**
   * Tries each server's advertised address. Where that fails but a gateway succeeds, {@link
   * NodeConnector} uses the gateways from now on.
   *
   * @param gateways nodes of one cluster that answer
   */
  public static void use(List<String> gateways, Duration timeout) {
    NodeDialer dialer = NodeConnector.dialer(gateways.getFirst());
    ClusterDescription cluster =
        new AdminClient(
                dialer.via(gateways, 0), gateways.getFirst(), ClusterClient.RESPONSE_TIMEOUT)
            .tryCall(NodeConnection::describe)
            .orElse(null);
    if (cluster == null) {
      return;
    }
    Function<Member, NodeDialer> via = member -> dialer.via(gateways, member.node());
    List<Member> direct =
        answering(cluster, cluster.members(), one -> NodeConnector.dialer(one.address()), timeout);
    List<Member> others = cluster.members().stream().filter(one -> !direct.contains(one)).toList();
    List<Member> indirect =
        answering(
            cluster, others, via, direct.isEmpty() ? ClusterClient.RESPONSE_TIMEOUT : timeout);
    Map<String, NodeDialer> dialers = new HashMap<>();
    // If no address works, a server that is down now will need a gateway when it returns.
    for (Member member : direct.isEmpty() && indirect.size() > 1 ? others : indirect) {
      dialers.put(member.address(), via.apply(member));
    }
    NodeConnector.override(dialers);
  }

  private static List<Member> answering(
      ClusterDescription cluster,
      List<Member> members,
      Function<Member, NodeDialer> dialers,
      Duration timeout) {
    Function<Member, Optional<Member>> probe =
        member ->
            new AdminClient(dialers.apply(member), member.address(), timeout)
                .tryCall(NodeConnection::describe)
                .filter(node -> node.node() == member.node())
                .filter(node -> ToldIdentity.of(cluster).agreesWith(ToldIdentity.of(node)))
                .map(_ -> member);
    return AdminClient.fanOut(members, probe).stream().flatMap(Optional::stream).toList();
  }
}
