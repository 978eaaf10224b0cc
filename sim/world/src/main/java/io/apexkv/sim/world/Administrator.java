package io.apexkv.sim.world;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.plan.FaultKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Changes the cluster as a person would: through a client's connection, one change after another.
 * It formats and starts the servers that join. Changes that are late go on in the liveness phase.
 *
 * <p>It destroys a majority only if it is told to. Otherwise a server dies for good only while each
 * group has three voters or more, and no other dead server is in the map. Until that server is
 * gone, the administrator leaves out changes that would lead to fewer voters. A node with
 * repairable corruption counts as dead until it is repaired.
 */
public final class Administrator {
  private static final long MILLI = 1_000_000L;
  private static final long LOOK_NANOS = 50 * MILLI;

  /** How long it waits until the cluster can spare a server. */
  private static final long PATIENCE_NANOS = 2_000 * MILLI;

  private static final int SAFE_VOTERS = 3;

  /**
   * What is to be done; the node is 0 if it is about the whole cluster, and a bit each for REFOUND.
   */
  private record Order(FaultKind kind, int node, int magnitude) {}

  private final World world;
  private final Agenda agenda;
  private final AdministratorLink client;
  private final ArrayDeque<Order> orders = new ArrayDeque<>();
  private final List<Integer> destroyed = new ArrayList<>();

  /** By node: the zone and the points that were asked for last. */
  private final int[] zones;

  private final int[] weights;
  private ClusterMap.Policy policy;
  private int highestServer;
  private List<Integer> lostForGood = List.of();
  private boolean isBusy;
  private String refusal = "";

  /** The most voters that a group has after the change in flight. */
  private int votersAfterChange = Integer.MAX_VALUE;

  Administrator(World world, Agenda agenda) {
    this.world = world;
    this.agenda = agenda;
    client = new AdministratorLink(world);
    zones = new int[world.size() + 1];
    weights = new int[zones.length];
    Arrays.fill(weights, ServerRow.DEFAULT_VIRTUAL_NODES);
    policy = world.newestMap().policy();
    highestServer = world.plan().cluster().founders();
  }

  /** Whether every change so far was granted, refused or left out. */
  public boolean isIdle() {
    return !isBusy;
  }

  /** Why the last change did not happen; empty if it did. */
  public String refusal() {
    return refusal;
  }

  /** Goes on without some servers that were a majority. The administrator is idle. */
  public void refound(List<Integer> lost) {
    isBusy = true;
    lostForGood = List.copyOf(lost);
    new Refounding(world, client, lost, false, this::next).begin();
  }

  /** Whether the last refounding goes on without this server. */
  public boolean isLost(int server) {
    return lostForGood.contains(server);
  }

  /** Destroys some servers at once, a bit each, and refounds the others after some time. */
  void loseMajority(int nodes, long outageNanos) {
    order(FaultKind.REFOUND, nodes, (int) Math.min(outageNanos / MILLI, Integer.MAX_VALUE));
  }

  void order(FaultKind kind, int node, int magnitude) {
    orders.addLast(new Order(kind, node, magnitude));
    if (!isBusy) {
      next("");
    }
  }

  /** The cluster is told of all servers that will not come back. */
  void endSafety() {
    destroyed.forEach(node -> order(FaultKind.REPLACE, node, 0));
  }

  private void next(String refusalOfLast) {
    refusal = refusalOfLast;
    votersAfterChange = Integer.MAX_VALUE;
    Order order = orders.pollFirst();
    isBusy = order != null;
    if (order != null) {
      begin(order);
    }
  }

  private void begin(Order order) {
    int node = order.node;
    if (order.kind == FaultKind.REFOUND) {
      destroyMajority(order);
      return;
    }
    if (order.kind != FaultKind.JOIN && node > highestServer) {
      next("node " + node + " has not joined");
      return;
    }
    switch (order.kind) {
      case JOIN -> joinUpTo(node, order.magnitude);
      case LEAVE -> changeIfSafe(new MapChange.Leave(node), livingMembersBut(node));
      case DESTROY, REPLACE, WIPE -> destroy(order, world.nowNanos() + PATIENCE_NANOS);
      case ZONE -> {
        zones[node] = order.magnitude;
        relabel(node);
      }
      case WEIGHT -> {
        weights[node] = order.magnitude;
        relabel(node);
      }
      case COPIES -> setPolicy(order.magnitude, policy.deadAfterMillis());
      case DEAD_AFTER -> setPolicy(policy.copies(), order.magnitude);
      default -> throw new IllegalArgumentException(order.kind + " is no change of a cluster");
    }
  }

  private void relabel(int node) {
    client.change(new MapChange.Relabel(node, zone(zones[node]), weights[node]), this::next);
  }

  private void setPolicy(int copies, long deadAfterMillis) {
    boolean allVote = world.plan().seed() % 2 == 1;
    policy = new ClusterMap.Policy(copies, deadAfterMillis, allVote ? copies : 0);
    if (world.plan().seed() % 4 == 2) {
      List<Integer> voters = IntStream.rangeClosed(1, SAFE_VOTERS).boxed().toList();
      policy = new ClusterMap.Policy(copies, deadAfterMillis, SAFE_VOTERS, 0, voters);
    }
    changeIfSafe(new MapChange.SetPolicy(policy), copies);
  }

  private void changeIfSafe(MapChange change, int votersThen) {
    if (votersThen < SAFE_VOTERS && (hasDeadServer() || world.wounds().needsPeers())) {
      next("a dead server may be needed for a majority then");
    } else {
      votersAfterChange = votersThen;
      client.change(change, this::next);
    }
  }

  /** The name of a zone; empty for 0. */
  public static String zone(int number) {
    return number == 0 ? "" : "z" + number;
  }

  private void joinUpTo(int node, int zone) {
    if (highestServer < node) {
      join(World.address(highestServer + 1), zone, () -> joinUpTo(node, zone));
    } else {
      next("");
    }
  }

  /**
   * Joins and starts the next spare server. No other join may be in flight.
   *
   * @param zone 0 for none
   */
  public void join(String address, int zone, Runnable then) {
    long token = world.luck().draw(Purpose.MEMBERSHIP, 2, highestServer, 0) | 1;
    int id = highestServer + 1;
    client.change(
        new MapChange.Join(address, zone(zone), ServerRow.DEFAULT_VIRTUAL_NODES, token),
        refused -> {
          if (!refused.isEmpty()) {
            throw new Violation("client-protocol", "node " + id + " could not join: " + refused);
          }
          client.awaitMap(
              map -> map.highestServer() >= id,
              map -> {
                start(map, id, token);
                zones[id] = zone;
                then.run();
              });
        });
  }

  private void start(ClusterMap map, int id, long token) {
    ServerRow row = map.server(id);
    if (row == null || row.token() != token || map.highestServer() != id) {
      throw new Violation(
          "client-protocol",
          "one join must add server " + id + " alone, but the map has " + map.servers());
    }
    highestServer = id;
    world
        .node(id)
        .format(
            map.servers().stream().map(each -> new Member(each.id(), each.address())).toList(),
            map.identity());
    world.node(id).boot();
  }

  private void destroy(Order order, long latestNanos) {
    SimNode node = world.node(order.node);
    if (!destroyed.contains(order.node)) {
      if (agenda.isSafetyOver() || world.nowNanos() >= latestNanos) {
        next("the cluster cannot spare node " + order.node);
        return;
      }
      if (!canSpareOne() || world.wounds().needsPeers()) {
        agenda.at(world.nowNanos() + LOOK_NANOS, () -> destroy(order, latestNanos));
        return;
      }
      destroyed.add(order.node);
      node.destroy();
    }
    if (order.kind == FaultKind.DESTROY) {
      next("");
    } else {
      replace(order);
    }
  }

  private void destroyMajority(Order order) {
    List<Integer> lost =
        world.newestMap().servers().stream()
            .map(ServerRow::id)
            .filter(id -> (order.node & 1 << (id - 1)) != 0 || destroyed.contains(id))
            .toList();
    Refounding refounding = new Refounding(world, client, lost, true, this::next);
    if (agenda.isSafetyOver()) {
      next("no survivor had the newest map, or one was corrupt");
    } else if (!refounding.keepsTheMap() || world.wounds().survivorNeedsPeers(lost)) {
      agenda.at(world.nowNanos() + LOOK_NANOS, () -> destroyMajority(order));
    } else {
      lostForGood = lost;
      for (int id : lost) {
        world.node(id).destroy();
      }
      long endNanos = world.nowNanos() + order.magnitude * MILLI;
      agenda.at(Math.min(endNanos, world.plan().safetyNanos()), refounding::begin);
    }
  }

  /** The cluster refuses it as long as the server seems alive. */
  private void replace(Order order) {
    ServerRow row = world.newestMap().server(order.node);
    if (row == null || row.state() == ServerRow.State.LOST) {
      if (order.kind == FaultKind.WIPE && highestServer < world.size()) {
        join(addressOf(order.node), zones[order.node], () -> next(""));
      } else {
        next("");
      }
    } else {
      client.change(new MapChange.Replace(order.node), answer -> replace(order));
    }
  }

  private String addressOf(int node) {
    return world.node(node).members().stream()
        .filter(member -> member.node() == node)
        .findFirst()
        .orElseThrow()
        .address();
  }

  /** After a refounding, the map does not know the voters of a group until that has reported. */
  boolean canSpareOne() {
    ClusterMap map = world.newestMap();
    boolean can =
        !world.plan().cluster().isUnsafe()
            && !hasDeadServer()
            && Math.min(map.policy().copies(), votersAfterChange) >= SAFE_VOTERS
            && livingMembersBut(0) >= SAFE_VOTERS;
    for (Assignment group : map.assignments()) {
      List<Row> reported = group.reported().rows();
      can &=
          reported.stream().noneMatch(row -> lostForGood.contains(row.server()))
              && hasEnough(group.target(), Row::votes)
              && hasEnough(reported, Row::votes)
              && (!group.reported().isJoint() || hasEnough(reported, Row::votedBefore));
    }
    return can;
  }

  private static boolean hasEnough(List<Row> rows, Predicate<Row> votes) {
    return rows.stream().filter(votes).count() >= SAFE_VOTERS;
  }

  private boolean hasDeadServer() {
    return destroyed.stream().anyMatch(node -> !world.newestMap().isGone(node));
  }

  private int livingMembersBut(int node) {
    return (int)
        world.newestMap().servers().stream()
            .filter(row -> row.isMember() && row.id() != node && !destroyed.contains(row.id()))
            .count();
  }
}
