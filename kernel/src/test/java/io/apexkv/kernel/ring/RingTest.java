package io.apexkv.kernel.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order that the ring gives, and the shares. */
class RingTest {

  private static ServerRow server(int id, String zone, int virtualNodes) {
    return new ServerRow(id, "h:" + id, zone, virtualNodes, ServerRow.State.MEMBER, 0);
  }

  /** A cluster with 16 partitions, and a server for each "zone weight". */
  private static List<Long> shares(int copies, String... servers) {
    MapModel model = new MapModel(servers.length, 16);
    model.copies(copies);
    for (int i = 0; i < servers.length; i++) {
      String[] words = servers[i].split(" ", -1);
      model.ask(new MapChange.Relabel(i + 1, words[0], Integer.parseInt(words[1])));
    }
    Shares shares = Shares.of(model.map, server -> Liveness.READY);
    return IntStream.rangeClosed(1, servers.length).mapToObj(shares::ofServer).toList();
  }

  @Test
  void theFirstServerOfAPartitionHasTheNextPointClockwise() {
    List<ServerRow> servers = List.of(server(1, "", 2), server(2, "", 1), server(9, "", 3));
    Ring ring = new Ring(servers);
    for (long group = 1; group <= 100; group++) {
      long position = Ring.position(group);
      long[] all =
          servers.stream().map(Ring::points).flatMapToLong(Arrays::stream).sorted().toArray();
      long next = Arrays.stream(all).filter(point -> point >= position).findFirst().orElse(all[0]);
      assertTrue(Arrays.binarySearch(Ring.points(ring.order(group).getFirst()), next) >= 0);
    }
  }

  @Test
  void serversOfNewZonesComeFirst() {
    Ring ring =
        new Ring(IntStream.range(0, 6).mapToObj(i -> server(i + 1, "z" + i % 3, 150)).toList());
    for (long group = 1; group <= 20; group++) {
      assertEquals(3, ring.order(group).stream().limit(3).map(ServerRow::zone).distinct().count());
    }
  }

  @Test
  void aNewServerGetsThePartitionsThatAreNearestToItsPoints() {
    MapModel model = new MapModel(1, 16);
    model.copies(1);
    model.join();
    model.rest();
    Ring ring = new Ring(model.map.servers());
    long farthestTaken =
        model.map.partitions().stream()
            .filter(partition -> partition.hasServer(2))
            .mapToLong(partition -> ring.distance(partition.group(), 1))
            .max()
            .orElseThrow();
    assertEquals(8, model.count(one -> ring.distance(one.group(), 1) <= farthestTaken));
  }

  @Test
  void sharesFollowTheWeightsUpToOneReplicaOfEachPartition() {
    assertEquals(
        List.of(9600L, 9600L, 9600L, 9600L, 9600L), shares(3, " 1", " 1", " 1", " 1", " 1"));
    assertEquals(List.of(8000L, 4000L, 4000L), shares(1, " 300", " 150", " 150"));
    assertEquals(List.of(16_000L, 10_667L, 10_667L, 10_667L), shares(3, " 1500", " 1", " 1", " 1"));
    assertEquals(List.of(16_000L, 16_000L), shares(3, " 1500", " 1"));
  }

  @Test
  void zonesComeBeforeWeights() {
    assertEquals(List.of(8000L, 8000L, 16_000L, 16_000L), shares(3, "a 9", "a 9", "b 1", "c 1"));
    assertEquals(
        List.of(10_667L, 10_667L, 10_667L, 16_000L), shares(3, "a 150", "a 150", "a 150", "b 1"));
  }
}
