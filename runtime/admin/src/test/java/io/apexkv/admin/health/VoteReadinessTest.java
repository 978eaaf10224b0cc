package io.apexkv.admin.health;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.MapRules;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.ring.Rebalancer;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the real rebalancer, and judges the newest server at each step. */
class VoteReadinessTest {

  @ParameterizedTest
  @CsvSource({
    "3,1,1,3", "5,2,1,4", "5,2,2,5", "1,0,2,3", "1,0,1,1", "3,0,1,3", "3,0,2,3", "3,1,3,3"
  })
  void aNewServerIsReadyOnlyWhenItsGroupsDoNotLackItsVote(
      int founders, int lost, int joined, int voters) {
    ClusterMap map = changed(founders, lost, joined);
    int node = founders + joined;
    for (ClusterMap before = null; !map.equals(before); ) {
      before = map;
      ClusterMap planned = Rebalancer.next(map, id -> id <= lost ? Liveness.DEAD : Liveness.READY);
      for (ClusterMap state : List.of(map, planned)) {
        for (Assignment group : state.assignments()) {
          List<Integer> voting =
              group.reported().rows().stream()
                  .filter(Row::votes)
                  .map(Row::server)
                  .filter(id -> id > lost)
                  .toList();
          assertTrue(
              !isReady(state, node) || voting.contains(node) || voting.size() >= voters,
              state::toString);
        }
      }
      map = planned;
      for (Assignment group : planned.assignments()) {
        List<Row> rows =
            group.target().stream().sorted(Comparator.comparingInt(Row::server)).toList();
        map = map.with(group.withReported(new Configuration(1, rows)));
      }
    }
    assertTrue(isReady(map, node), "a settled cluster leaves no server waiting");
  }

  @Test
  void aJointConfigurationStillNeedsTheLostServer() {
    ClusterMap map = changed(3, 1, 1);
    List<Row> joint =
        IntStream.rangeClosed(1, 4).mapToObj(id -> new Row(id, id, id > 1, id < 4)).toList();
    for (Assignment group : map.assignments()) {
      map = map.with(group.withReported(new Configuration(1, joint)));
    }
    assertFalse(isReady(map, 4));
    assertTrue(isReady(map, 2));
  }

  @Test
  void aServerThatOnlyAddsCapacityWaitsForNoMove() {
    assertTrue(isReady(changed(3, 0, 1), 4));
    assertFalse(isReady(ClusterMap.UNKNOWN, 4));
  }

  private static ClusterMap changed(int founders, int lost, int joined) {
    ClusterMap map =
        ClusterMap.ofFounders(
            IntStream.rangeClosed(1, founders)
                .mapToObj(id -> new Member(id, "f" + id + ":1"))
                .toList(),
            4);
    for (int id = 1; id <= lost; id++) {
      map = MapRules.apply(map, new MapChange.Replace(id), _ -> Liveness.DEAD).map();
    }
    for (int token = 1; token <= joined; token++) {
      map =
          MapRules.apply(
                  map, new MapChange.Join("j" + token + ":1", "", 150, token), _ -> Liveness.READY)
              .map();
    }
    return map;
  }

  private static boolean isReady(ClusterMap map, int node) {
    List<Integer> live =
        map.servers().stream().filter(ServerRow::isMember).map(ServerRow::id).toList();
    return new VoteReadiness(node, true, new MapReport(1, 0, live, map, List.of(), 0))
        .missingVote()
        .isEmpty();
  }
}
