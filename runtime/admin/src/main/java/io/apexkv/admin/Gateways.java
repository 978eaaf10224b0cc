package io.apexkv.admin;

import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.Member;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.kernel.wire.FeatureGate;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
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

  /** Who answers at a member's advertised address. */
  private enum Responder {
    MEMBER,
    OTHER_CLUSTER,
    /** A node that does not describe itself to an anonymous caller. */
    UNKNOWN,
    NOBODY
  }

  private Gateways() {}

  /**
   * Behind a forwarded port, an advertised loopback address may belong to another cluster. So this
   * process no longer connects to one with its login, unless the node there confirms its identity.
   *
   * @param given the user's addresses, whose nodes gave these answers
   */
  public static void protectLogin(
      List<String> given, List<NodeProbe.Answer> answers, Duration timeout) {
    for (int i = 0; i < given.size(); i++) {
      NodeDialer dialer = NodeConnector.dialer(given.get(i));
      if (answers.get(i) instanceof NodeProbe.Answer.Described(ClusterDescription cluster)
          && dialer.login().length > 0) {
        InetSocketAddress gateway = resolve(given.get(i));
        List<Member> local = select(cluster.members(), one -> isLoopback(one.address()));
        if (local.stream().noneMatch(one -> resolve(one.address()).equals(gateway))) {
          Predicate<Member> isConfirmed =
              one -> ask(cluster, one, dialer.as("", ""), timeout) == Responder.MEMBER;
          avoid(select(local, one -> !given.contains(one.address()) && !isConfirmed.test(one)));
          return;
        }
      }
    }
  }

  private static InetSocketAddress resolve(String address) {
    Address parsed = Address.parse(address);
    return new InetSocketAddress(parsed.host(), parsed.port());
  }

  private static boolean isLoopback(String address) {
    InetAddress host = Address.problem(address) == null ? resolve(address).getAddress() : null;
    return host != null && (host.isLoopbackAddress() || host.isAnyLocalAddress());
  }

  private static void avoid(List<Member> members) {
    List<String> addresses = members.stream().map(Member::address).toList();
    NodeConnector.adapt((_, dialer) -> dialer.avoiding(addresses));
  }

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
    List<Responder> responders = AdminClient.fanOut(members, one -> ask(cluster, one, timeout));
    List<Member> others =
        select(members, one -> responders.get(members.indexOf(one)) != Responder.MEMBER);
    List<Member> foreign =
        select(
            others,
            one -> hasLogin && responders.get(members.indexOf(one)) == Responder.OTHER_CLUSTER);
    boolean isTunneled = others.equals(members);
    Duration limit = isTunneled ? ClusterClient.RESPONSE_TIMEOUT : timeout;
    List<Member> indirect =
        select(
            others,
            one -> ask(cluster, one, dialer.via(gateways, one.node()), limit) == Responder.MEMBER);
    Map<String, Integer> servers = new HashMap<>();
    for (Member member : others) {
      // If no address works, a server that is down now will need a gateway when it returns.
      boolean mayReturn = isTunneled && indirect.size() > 1 && !gateways.contains(member.address());
      if (mayReturn || indirect.contains(member) || foreign.contains(member)) {
        servers.put(member.address(), member.node());
      }
    }
    avoid(foreign);
    NodeConnector.adapt(
        (at, own) -> servers.containsKey(at) ? dialer.via(gateways, servers.get(at)) : own);
    var report = others.isEmpty() ? null : gateway.tryCall(NodeConnection::map).orElse(null);
    return report != null
        && !report.map().allows(FeatureGate.DIRECTED_REQUESTS)
        && others.stream().map(Member::node).anyMatch(report.connected()::contains);
  }

  /** Sends the login only to a node that refuses an anonymous caller. */
  private static Responder ask(ClusterDescription cluster, Member member, Duration timeout) {
    NodeDialer dialer = NodeConnector.dialer(member.address());
    if (dialer.isLoopbackOnly() && !isLoopback(member.address())) {
      return Responder.NOBODY; // the login must not go there
    }
    Responder found = ask(cluster, member, dialer.as("", ""), timeout);
    boolean needsLogin = found == Responder.UNKNOWN && dialer.login().length > 0;
    return needsLogin ? ask(cluster, member, dialer, timeout) : found;
  }

  private static Responder ask(
      ClusterDescription cluster, Member member, NodeDialer dialer, Duration timeout) {
    try {
      var node = new AdminClient(dialer, member.address(), timeout).call(NodeConnection::describe);
      if (!ToldIdentity.of(cluster).agreesWith(ToldIdentity.of(node))) {
        return Responder.OTHER_CLUSTER;
      }
      return node.node() == member.node() ? Responder.MEMBER : Responder.NOBODY;
    } catch (ConnectException | SocketTimeoutException unreachable) {
      return Responder.NOBODY;
    } catch (IOException refused) {
      return Responder.UNKNOWN;
    }
  }

  private static List<Member> select(List<Member> members, Predicate<Member> probe) {
    List<Boolean> passed = AdminClient.fanOut(members, probe::test);
    return members.stream().filter(member -> passed.get(members.indexOf(member))).toList();
  }
}
