package io.apexkv.kernel.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapRules;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A map, its rebalancer, and groups that follow it one configuration at a time. A group can be one
 * configuration ahead of its report. Each step of the rebalancer is checked against its rules.
 */
final class MapModel implements Liveness.Seen {

  ClusterMap map;

  /** Replicas of partitions that were made, and changes of targets in all. */
  int moves;

  int plans;

  private final Map<Integer, Liveness> liveness = new HashMap<>();
  private final List<Configuration> configurations = new ArrayList<>();

  MapModel(int founders, int partitions) {
    List<Member> members =
        IntStream.rangeClosed(1, founders).mapToObj(id -> new Member(id, "host:" + id)).toList();
    map = ClusterMap.ofFounders(members, partitions);
    map.assignments().forEach(assignment -> configurations.add(assignment.reported()));
  }

  @Override
  public Liveness of(int server) {
    return liveness.getOrDefault(server, Liveness.READY);
  }

  void seems(int server, Liveness now) {
    liveness.put(server, now);
  }

  /** Asks for a change, and tells whether it was granted. */
  boolean ask(MapChange change) {
    MapRules.Verdict verdict = MapRules.apply(map, change, this);
    map = verdict.map();
    return verdict.refusal().isEmpty();
  }

  int join(String zone, int virtualNodes) {
    int id = map.highestServer() + 1;
    assertTrue(ask(new MapChange.Join("host:" + id, zone, virtualNodes, id)));
    return id;
  }

  int join() {
    return join("", ServerRow.DEFAULT_VIRTUAL_NODES);
  }

  void copies(int copies) {
    assertTrue(ask(new MapChange.SetPolicy(new ClusterMap.Policy(copies, 1000))));
  }

  /** Runs until nothing happens any more, and tells how many replicas moved. */
  int rest() {
    int before = moves;
    for (int round = 0; ; round++) {
      assertTrue(round < 100 * configurations.size(), "the map comes to rest");
      boolean hasChanged = plan();
      for (int group = 0; group < configurations.size(); group++) {
        hasChanged |= follow(group);
      }
      if (!hasChanged) {
        return moves - before;
      }
    }
  }

  int replicas(int server) {
    return count(partition -> Configuration.onServer(partition.target(), server) != null);
  }

  int leads(int server) {
    return count(partition -> partition.target().getFirst().server() == server);
  }

  int count(Predicate<Assignment> test) {
    return (int) map.partitions().stream().filter(test).count();
  }

  List<Integer> voters(int group) {
    return servers(map.assignment(group).target(), Row::votes);
  }

  static List<Integer> servers(List<Row> rows, Predicate<Row> test) {
    return rows.stream().filter(test).map(Row::server).sorted().toList();
  }

  // The rebalancer.

  /** Takes one step of the rebalancer, and tells whether it changed the map. */
  boolean plan() {
    ClusterMap old = map;
    map = Rebalancer.next(old, this);
    for (Assignment before : old.assignments()) {
      Assignment after = map.assignment(before.group());
      if (!after.equals(before)) {
        plans++;
        checkTarget(after.target());
        checkChange(old, before, after);
      }
    }
    for (ServerRow server : old.servers()) {
      if (map.isGone(server.id())) {
        assertFalse(server.isMember());
        configurations.forEach(
            now -> assertFalse(servers(now.rows(), row -> !row.isLearner()).contains(server.id())));
      }
    }
    return !map.equals(old);
  }

  private void checkTarget(List<Row> target) {
    assertTrue(hasMajority(target, Row::votes), "most voters answer");
    assertTrue(target.getFirst().votes(), "the first one votes");
    assertEquals(target.size(), target.stream().map(Row::server).distinct().count());
  }

  private void checkChange(ClusterMap old, Assignment before, Assignment after) {
    assertEquals(before.reported(), after.reported());
    List<Row> come = without(after.target(), before.target());
    List<Row> left = without(before.target(), after.target());
    if (before.group() == ClusterMap.GROUP) {
      assertEquals(List.of(), come);
      left.forEach(row -> assertFalse(old.hasPartitionOn(row.server())));
      int voters = voters(0).size();
      assertTrue(voters <= 5 && (voters % 2 == 1 || voters <= map.policy().allVoteUpTo()));
      return;
    }
    assertTrue(come.size() <= 1 && left.size() <= 1);
    assertTrue(before.isSettled() || (left.size() == 1 && isGoing(left.getFirst().server())));
    if (before.isSettled() && after.target().size() < before.target().size()) {
      assertTrue(after.target().size() >= map.policy().copies(), "no copy is given up");
    }
    for (Row row : come) {
      Row reported = Configuration.ofReplica(before.reported().rows(), row.replica());
      if (reported != null && reported.votes()) {
        continue; // it stays after all
      }
      moves++;
      assertEquals(old.highestReplica() + 1, row.replica());
      assertEquals(Liveness.READY, of(row.server()));
      assertFalse(before.hasServer(row.server()) || isGoing(row.server()));
      assertFalse(isUnderWay(old, row.server(), true), "one replica at a time comes");
    }
    for (Row row : left) {
      assertTrue(isGoing(row.server()) || of(row.server()).answers(), "a silent one loses none");
      assertFalse(
          before.isSettled() && isUnderWay(old, row.server(), false), "one at a time leaves");
    }
  }

  private boolean isUnderWay(ClusterMap old, int server, boolean toIt) {
    for (Assignment partition : old.partitions()) {
      List<Row> target = partition.target();
      List<Row> reported = partition.reported().rows();
      List<Row> rows = toIt ? without(target, reported) : without(reported, target);
      if (Configuration.onServer(rows, server) != null
          && canCommit(partition.reported())
          && hasMajority(target, Row::votes)) {
        return true;
      }
    }
    return false;
  }

  boolean isGoing(int server) {
    ServerRow row = map.server(server);
    return row == null || !row.isMember() || of(server) == Liveness.DEAD;
  }

  private static List<Row> without(List<Row> rows, List<Row> others) {
    return rows.stream()
        .filter(row -> Configuration.ofReplica(others, row.replica()) == null)
        .toList();
  }

  // The groups.

  /** Lets a group report, or append its next configuration. Tells whether it did either. */
  boolean follow(int group) {
    Configuration now = configurations.get(group);
    Assignment assignment = map.assignment(group);
    if (!canCommit(now)) {
      return false;
    }
    if (!now.equals(assignment.reported())) {
      map = map.with(assignment.withReported(now));
      return true;
    }
    List<Row> rows = new ArrayList<>(nextRows(now, assignment.target()));
    rows.sort(Comparator.comparingInt(Row::server));
    if (rows.equals(now.rows())) {
      return false;
    }
    Configuration next = new Configuration(now.index() + 1, rows);
    assertTrue(next.mayFollow(now));
    configurations.set(group, next);
    return true;
  }

  private List<Row> nextRows(Configuration now, List<Row> target) {
    if (now.isJoint()) {
      return now.rows().stream().map(row -> row.with(row.votes(), false)).toList();
    }
    List<Row> rows = new ArrayList<>(now.rows());
    if (rows.removeAll(without(rows, target).stream().filter(Row::isLearner).toList())) {
      return rows;
    }
    if (rows.addAll(without(target, rows).stream().map(row -> row.with(false, false)).toList())) {
      return rows;
    }
    List<Row> joint = new ArrayList<>();
    for (Row row : rows) {
      Row wanted = Configuration.ofReplica(target, row.replica());
      boolean votes = wanted != null && wanted.votes();
      if (votes && !row.votes() && !of(row.server()).answers()) {
        return rows;
      }
      joint.add(row.with(votes, row.votes()));
    }
    return joint.stream().allMatch(row -> row.votes() == row.votedBefore()) ? rows : joint;
  }

  private boolean canCommit(Configuration now) {
    return hasMajority(now.rows(), Row::votes)
        && (!now.isJoint() || hasMajority(now.rows(), Row::votedBefore));
  }

  private boolean hasMajority(List<Row> rows, Predicate<Row> votes) {
    List<Integer> voters = servers(rows, votes);
    return 2 * voters.stream().filter(server -> of(server).answers()).count() > voters.size();
  }
}
