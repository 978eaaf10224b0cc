package io.apexkv.client.core;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Placement;
import java.util.ArrayList;
import java.util.List;

/**
 * Where requests go: the placement that a node described, and the last known leader of each group.
 * A wrong leader costs a REDIRECT.
 *
 * <p>A client may be unable to reach the addresses that nodes call each other by: in containers,
 * behind a forwarded port. Then requests go <em>through</em> a node that answers, which forwards
 * them.
 */
final class Topology {

  /** Where the requests of one group go. */
  private static final class Route {
    @Nullable NodeLink leader;

    /** The place among the members to try while no leader is known. */
    int candidate;

    /** While a placement is taken over: whether it has the group. */
    boolean isPlaced;
  }

  private final NodeLinks links;

  /** Other threads may read it. */
  private volatile @Nullable Placement placement;

  /** Whether the node that described the cluster calls itself by the address that was used. */
  private boolean tellsAddresses;

  /** The node through which requests go whose leader is out of reach. */
  private @Nullable NodeLink through;

  private List<NodeLink> members = List.of();

  /** The highest id that was described. A server that joins gets a higher one. */
  private int newestNode;

  /** By node. */
  private final LongMap<NodeLink> byNode = new LongMap<>();

  /** By group. */
  private final LongMap<Route> routes = new LongMap<>();

  Topology(NodeLinks links) {
    this.links = links;
  }

  /** Whether a node has described the cluster. */
  boolean isKnown() {
    return !members.isEmpty();
  }

  /** Whether it is known which group has which key. */
  boolean isPlaced() {
    return placement != null;
  }

  /** Null while it is not known. */
  @Nullable
  Placement placement() {
    return placement;
  }

  /** A node said that a key is in another group: requests wait for the next description. */
  void misplaced() {
    placement = null;
  }

  /** The group that has the operation's key; 0 while that is not known. */
  long groupOf(ClientRequest operation) {
    return placement == null ? 0 : operation.groupIn(placement);
  }

  /** Whether a call is under way to a group that, as is known by now, has not got its key. */
  boolean isMisplaced(Call call) {
    if (placement == null || call.group == 0) {
      return false;
    }
    return (call.request.isOperation() && !call.request.namesGroup())
        ? groupOf(call.request) != call.group
        : routes.get(call.group) == null;
  }

  /** Takes over what a node described; leaders only where none is known. */
  void learn(ClusterDescription description, NodeLink from) {
    tellsAddresses = from.trusted && from.address.equals(description.addressOf(description.node()));
    List<NodeLink> named = new ArrayList<>();
    for (ClusterDescription.Member member : description.members()) {
      NodeLink link = toldOf(member.address());
      if (link != null) {
        link.trusted |= tellsAddresses;
        byNode.put(member.node(), link);
        named.add(link);
      }
    }
    if (named.isEmpty()) {
      return;
    }
    if (members.size() != named.size()) {
      routes.clear();
    }
    members = named;
    newestNode = newestNodeOf(description);
    place(description.placement());
    for (ClusterDescription.GroupStatus status : description.groups()) {
      String address = description.addressOf(status.leader());
      Route route = routes.get(status.group());
      if (route != null && address != null && route.leader == null) {
        route.leader = toldOf(address);
      }
    }
  }

  /** Whether it is taken for the leader of a group, and there are other members. */
  boolean isReplaceableLeader(NodeLink link) {
    for (int at = routes.first(); at >= 0 && members.size() > 1; at = routes.next(at)) {
      if (routes.valueAt(at).leader == link) {
        return true;
      }
    }
    return false;
  }

  /** Takes the leaders of a description in place of silent ones, and returns those. */
  List<NodeLink> replaceSilentLeaders(ClusterDescription description) {
    List<NodeLink> deposed = new ArrayList<>();
    for (ClusterDescription.GroupStatus status : description.groups()) {
      Route route = routes.get(status.group());
      NodeLink old = route == null ? null : route.leader;
      NodeLink named = byNode.get(status.leader());
      if (route != null && old != null && old.isSilent() && named != null && named != old) {
        route.leader = named;
        deposed.add(old);
      }
    }
    return deposed;
  }

  /** Takes over a placement: its groups have routes, and no others. */
  private void place(Placement described) {
    placement = described;
    for (int partition = 0; partition < described.partitions(); partition++) {
      long group = described.groupAt(partition);
      Route route = routes.get(group);
      if (route == null) {
        route = new Route();
        routes.put(group, route);
      }
      route.isPlaced = true;
    }
    for (int at = routes.first(); at >= 0; at = routes.next(at)) {
      Route route = routes.valueAt(at);
      if (!route.isPlaced) {
        routes.remove(routes.keyAt(at));
      }
      route.isPlaced = false;
    }
  }

  /** The link to an address that a node told; null if too many were heard of already. */
  @Nullable
  NodeLink toldOf(String address) {
    return links.to(address, tellsAddresses);
  }

  boolean isMember(NodeLink link) {
    return members.contains(link);
  }

  /**
   * A node of this cluster described itself on a new connection. Its placement counts, and so do
   * its members if it knows of a new server.
   */
  void greeted(NodeLink link, ClusterDescription description) {
    if (!link.trusted && members.size() == 1) {
      return; // a second address of the only node gains nothing, and may lead to a copy's original
    }
    link.trusted |= link.address.equals(description.addressOf(description.node()));
    if (!isKnown()) {
      return;
    }
    if (newestNodeOf(description) > newestNode) {
      learn(description, link);
    } else {
      place(description.placement());
    }
  }

  /**
   * A node knows no leader. It may have left the cluster unawares, and all members that it has
   * described too. So the other seeds are asked: their greetings may tell of newer servers. Members
   * that were out of reach get another chance, or requests would go to that node for ever.
   */
  void lookElsewhere(long nowNanos) {
    List<NodeLink> inTurn = new ArrayList<>(members);
    inTurn.removeIf(NodeLink::isOutOfReach);
    links.connectSeedsBut(inTurn, nowNanos);
    for (NodeLink member : members) {
      if (member.trusted) {
        links.probe(member, nowNanos);
      }
    }
  }

  /** Forgets the cluster. */
  void forget() {
    placement = null;
    through = null;
    members = List.of();
    byNode.clear();
    routes.clear();
  }

  /** The node to send a call to; null if none can take it now. */
  @Nullable
  NodeLink choose(Call call, long nowNanos) {
    if (call.group != 0 && call.request.address() == null) {
      boolean isFirstTry = call.pauses == 0 && call.redirects == 0;
      NodeLink seed =
          isFirstTry && call.request.isForAnyReplica() ? links.nextSeed(nowNanos) : null;
      return seed != null ? seed : choose(call.group, nowNanos);
    }
    String address = call.request.address();
    if (address == null) {
      return links.any(nowNanos);
    }
    NodeLink link = links.to(address, false);
    if (link != null && !link.isSeed && !isKnown()) { // only a seed can tell the right cluster
      links.connectSeedsBut(members, nowNanos);
      return null;
    }
    return link != null && link.isUsable(nowNanos) ? link : null;
  }

  /** The node to send a group's request to: its leader, or who may know; null if all rest. */
  private @Nullable NodeLink choose(long group, long nowNanos) {
    Route route = routes.get(group);
    if (route == null) {
      return null;
    }
    NodeLink leader = route.leader;
    if (leader != null && leader.isOutOfReach()) {
      return through(nowNanos);
    }
    if (leader != null && leader.isUsable(nowNanos)) {
      return leader;
    }
    for (int i = 0; i < members.size(); i++) {
      int place = (route.candidate + i) % members.size();
      NodeLink member = members.get(place);
      if (member.isUsable(nowNanos) && !member.isOutOfReach()) {
        route.candidate = place;
        return member;
      }
    }
    return through(nowNanos);
  }

  private @Nullable NodeLink through(long nowNanos) {
    NodeLink link = through;
    if (link == null || !link.isUsable(nowNanos)) {
      link = links.any(nowNanos);
      through = link;
    }
    return link;
  }

  /** Whether a node that was chosen has to forward: it need not lead the group. */
  boolean isThrough(long group, NodeLink link) {
    return link == through && link != leader(group);
  }

  /** The link to a node, or null if nobody has named it. */
  @Nullable
  NodeLink member(int node) {
    return byNode.get(node);
  }

  /** The leader of a group if it is known. */
  @Nullable
  NodeLink leader(long group) {
    Route route = routes.get(group);
    return route == null ? null : route.leader;
  }

  /** A node answered as only the leader does, or was named as the leader. */
  void leads(long group, NodeLink link) {
    Route route = routes.get(group);
    if (route != null) {
      route.leader = link;
    }
  }

  /**
   * A node said or showed that it doesn't lead.
   *
   * @return whether every member was tried since the last true
   */
  boolean leadsNot(long group, NodeLink link) {
    Route route = routes.get(group);
    if (route == null) {
      return true;
    }
    if (link == through) {
      through = null;
    }
    return leadsNot(route, link);
  }

  private boolean leadsNot(Route route, NodeLink link) {
    if (route.leader == link) {
      route.leader = null;
    }
    if (members.get(route.candidate) != link) {
      return false;
    }
    route.candidate = (route.candidate + 1) % members.size();
    return route.candidate == 0;
  }

  /**
   * A node can't be reached now: it leads nothing as far as this client is concerned.
   *
   * @return whether every member was tried in vain for some group
   */
  boolean down(NodeLink link) {
    boolean allTried = false;
    if (link == through) {
      through = null;
    }
    for (int at = routes.first(); at >= 0; at = routes.next(at)) {
      allTried |= leadsNot(routes.valueAt(at), link);
    }
    return allTried;
  }

  private static int newestNodeOf(ClusterDescription description) {
    return description.members().get(description.members().size() - 1).node();
  }
}
