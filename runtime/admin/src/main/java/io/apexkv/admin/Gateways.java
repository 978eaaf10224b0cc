package io.apexkv.admin;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.Member;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.kernel.wire.FeatureGate;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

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
   * @return whether a running server stays unreachable, because the level is too low to forward
   */
  public static boolean use(List<String> gateways, Duration timeout) {
    NodeDialer dialer = NodeConnector.dialer(gateways.getFirst());
    AdminClient gateway =
        new AdminClient(
            dialer.via(gateways, 0), gateways.getFirst(), ClusterClient.RESPONSE_TIMEOUT);
    ClusterDescription cluster = gateway.tryCall(NodeConnection::describe).orElse(null);
    if (cluster == null) {
      return false;
    }
    List<Member> members = cluster.members();
    boolean hasLogin = dialer.login().length > 0;
    List<Member> foreign = select(members, one -> hasLogin && isForeign(cluster, one, timeout));
    Predicate<Member> isDirect =
        one -> answers(cluster, one, NodeConnector.dialer(one.address()), timeout);
    List<Member> others = select(members, one -> foreign.contains(one) || !isDirect.test(one));
    boolean isTunneled = others.equals(members);
    Duration limit = isTunneled ? ClusterClient.RESPONSE_TIMEOUT : timeout;
    List<Member> indirect =
        select(others, one -> answers(cluster, one, dialer.via(gateways, one.node()), limit));
    Map<String, NodeDialer> dialers = new HashMap<>();
    for (Member member : others) {
      // If no address works, a server that is down now will need a gateway when it returns.
      boolean mayReturn = isTunneled && indirect.size() > 1 && !gateways.contains(member.address());
      if (mayReturn || indirect.contains(member) || foreign.contains(member)) {
        dialers.put(member.address(), dialer.via(gateways, member.node()));
      }
    }
    NodeConnector.override(dialers);
    var report = others.isEmpty() ? null : gateway.tryCall(NodeConnection::map).orElse(null);
    return report != null
        && !report.map().allows(FeatureGate.DIRECTED_REQUESTS)
        && others.stream().map(Member::node).anyMatch(report.connected()::contains);
  }

  /** Asks without the login, which another cluster must not get. False if the node refuses. */
  private static boolean isForeign(ClusterDescription cluster, Member member, Duration timeout) {
    NodeDialer dialer = NodeConnector.dialer(member.address());
    try (var node = new NodeConnection(dialer.socket(member.address(), timeout), new byte[0], 0)) {
      return !ToldIdentity.of(cluster).agreesWith(ToldIdentity.of(node.describe()));
    } catch (IOException unknown) {
      return false;
    }
  }

  private static boolean answers(
      ClusterDescription cluster, Member member, NodeDialer dialer, Duration timeout) {
    return new AdminClient(dialer, member.address(), timeout)
        .tryCall(NodeConnection::describe)
        .filter(node -> node.node() == member.node())
        .filter(node -> ToldIdentity.of(cluster).agreesWith(ToldIdentity.of(node)))
        .isPresent();
  }

  private static List<Member> select(List<Member> members, Predicate<Member> probe) {
    List<Boolean> passed = AdminClient.fanOut(members, probe::test);
    return members.stream().filter(member -> passed.get(members.indexOf(member))).toList();
  }
}
