package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.ring.Rebalancer;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.List;

/**
 * After healing, the map settles. Each group has the configuration that its target asks for, and
 * nothing is left to move. Partitions have their copies, in as many zones as possible, and servers
 * of equal weight have equal shares. Servers that left or were lost are gone, unless there are too
 * few others. A gone server has halted, unless nobody has a connection with it to tell it.
 *
 * <p>At no time does a partition lose a voter that it needs for its copies, unless another one
 * takes its place. A policy that lists its voters needs only its minimum of voters.
 */
public final class SettledPlacement extends Oracle {
  /** By partition: the fewest voters that its target may have now. */
  private final LongLongMap leastVoters = new LongLongMap(-1);

  private long version;
  private ClusterMap previous = ClusterMap.UNKNOWN;

  public SettledPlacement() {
    super("placement");
  }

  /** Judges a map if it is the newest so far: no partition has shrunk below its copies. */
  void shows(long newVersion, ClusterMap map) {
    if (newVersion <= version) {
      return;
    }
    version = newVersion;
    ClusterMap.Policy policy = map.policy();
    long wanted =
        odd(
            policy.voters().isEmpty()
                ? policy.copies()
                : Math.min(policy.copies(), policy.minVoters()));
    for (Assignment group : map.partitions()) {
      long voters = group.target().stream().filter(Configuration.Row::votes).count();
      long least = wasGivenUp(group, map) ? 0 : Math.min(leastVoters.get(group.group()), wanted);
      if (voters < least) {
        throw violation(
            "map "
                + version
                + " leaves group "
                + group.group()
                + " with "
                + voters
                + " of "
                + least
                + " voters, before it has a successor");
      }
      leastVoters.put(
          group.group(), Math.max(0, group.isSettled() ? Math.min(odd(voters), wanted) : least));
    }
    previous = map;
  }

  /** Of an even number of replicas, one may only learn. */
  private static long odd(long replicas) {
    return replicas - (1 - replicas % 2);
  }

  /** Whether a server went while the group still wanted it, as it does when a majority is lost. */
  private boolean wasGivenUp(Assignment group, ClusterMap map) {
    return !previous.partitions().isEmpty()
        && previous.assignment(group.group()).target().stream()
            .anyMatch(row -> map.isGone(row.server()));
  }

  /** What is not yet as it must be in the end, also by the other check; null if nothing is. */
  public @Nullable Violation objection(World world, ReplicaLives lives) {
    ClusterMap map = world.newestMap();
    String what = "the cluster has neither granted nor refused a change";
    if (world.administrator().isIdle()) {
      what =
          world.newestMapVersion() == 0
              ? ""
              : objection(map); // nothing moves before group 0 begins
    }
    for (int id = 1; id <= world.size() && what.isEmpty(); id++) {
      SimNode node = world.node(id);
      Subject subject = node.subject();
      if (subject == null) {
        continue;
      }
      if (map.isGone(id)) {
        what = isToldOfIt(world, id) ? "node " + id + " is gone, but has not halted" : "";
      } else if (subject.bootId() == 0 || !subject.map().equals(map)) {
        what = "node " + id + " does not have the newest map";
      } else {
        String wrong = lives.objection(node, subject, map);
        if (!wrong.isEmpty()) {
          return lives.violation(wrong);
        }
      }
    }
    return what.isEmpty() ? null : violation(what);
  }

  private static boolean isToldOfIt(World world, int gone) {
    return world.newestMap().servers().stream().anyMatch(row -> world.areConnected(gone, row.id()));
  }

  /** What is wrong with a map whose members all answer; empty if nothing is. */
  static String objection(ClusterMap map) {
    for (Assignment group : map.assignments()) {
      if (!group.isSettled()) {
        return "group " + group.group() + " has not reached its target: " + group;
      }
    }
    List<ServerRow> members = map.servers().stream().filter(ServerRow::isMember).toList();
    Liveness.Seen seen = id -> members.contains(map.server(id)) ? Liveness.READY : Liveness.DEAD;
    if (members.size() < map.servers().size()) {
      return members.size() < map.policy().copies()
          ? ""
          : "not all servers that leave or are lost are gone: " + map.servers();
    }
    int copies = Math.min(map.policy().copies(), members.size());
    int zones = Math.min(copies, zones(members));
    for (Assignment group : map.partitions()) {
      List<ServerRow> holders = members.stream().filter(row -> group.hasServer(row.id())).toList();
      if (holders.size() != copies || group.target().size() != copies || zones(holders) != zones) {
        return "group "
            + group.group()
            + " must have "
            + copies
            + " copies in "
            + zones
            + " zones, but is on "
            + holders;
      }
    }
    String unfair = unfairShare(map, copies);
    return !unfair.isEmpty() || Rebalancer.next(map, seen).equals(map)
        ? unfair
        : "the map's leader has not made the next move";
  }

  /** A server without a zone is a zone of its own. */
  private static int zones(List<ServerRow> servers) {
    return (int)
        servers.stream()
            .map(row -> row.zone().isEmpty() ? " " + row.id() : row.zone())
            .distinct()
            .count();
  }

  /** Only where neither zones nor weights decide. */
  private static String unfairShare(ClusterMap map, int copies) {
    List<ServerRow> servers = map.servers();
    if (zones(servers) < servers.size()
        || servers.stream().map(ServerRow::virtualNodes).distinct().count() > 1) {
      return "";
    }
    int all = copies * map.partitions().size();
    for (ServerRow server : servers) {
      long has = map.partitions().stream().filter(group -> group.hasServer(server.id())).count();
      if (Math.abs(has * servers.size() - all) > servers.size()) {
        return "server "
            + server.id()
            + " has "
            + has
            + " of "
            + all
            + " replicas, which is not within one of its share";
      }
    }
    return "";
  }
}
