package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.store.wal.ParkedHeader;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Of five servers two die. One partition loses its majority, with writes in its log that can't be
 * committed. Its survivor leads group 0, and shares its log with healthy partitions.
 */
@Tag("full")
final class LostPartitionTest {

  private static final int GROUPS = 10;
  private static final int MORE_THAN_A_BATCH = 7;
  private static final String VALUE = "v".repeat(8_000);
  private static final Limits LIMITS =
      Configs.SMALL
          .but()
          .logBudgetBytes(2 << 20)
          .tailBytes(128 << 10)
          .keptLogBytes(64 << 10)
          .build();

  private final MiniCluster cluster = new MiniCluster(3, GROUPS, LIMITS);
  private final MiniOperator operator = new MiniOperator(cluster);
  private MiniServer survivor = cluster.server(1);
  private List<Integer> lost = List.of();
  private int stuck;
  private int healthy;

  private void loseAMajorityDuringWrites(int writes) {
    operator.join(1);
    operator.join(1);
    operator.settle(1);
    cluster.run(25_000); // the leaders find their places
    survivor = Objects.requireNonNull(cluster.leader(0));
    List<Integer> led =
        IntStream.rangeClosed(1, GROUPS)
            .filter(group -> cluster.leader(group) == survivor)
            .boxed()
            .toList();
    stuck = led.get(0);
    healthy = led.get(1);
    lost = others(stuck);
    assertTrue(!others(healthy).equals(lost));
    for (int i = 0; i < writes; i++) {
      operator.client(survivor.node).put(cluster.keyOf(stuck, "key "), VALUE);
    }
    lost.forEach(id -> cluster.kill(cluster.server(id)));
    cluster.run(2_000);
    GroupView view = survivor.kernel.view(stuck);
    assertTrue(view.commitIndex() < view.lastIndex());
  }

  private List<Integer> others(int group) {
    return survivor.kernel.map().assignment(group).target().stream()
        .map(Row::server)
        .filter(id -> id != survivor.node)
        .sorted()
        .toList();
  }

  private String put(int group) {
    MiniClient client = operator.client(survivor.node);
    client.put(cluster.keyOf(group, "key "), VALUE);
    return client.text();
  }

  private String writeUntilRefused() {
    String answer = "OK";
    for (int i = 0; i < 1_000 && answer.equals("OK"); i++) {
      answer = put(healthy);
    }
    return answer;
  }

  @Test
  void aFewUncommittedEntriesAreParkedSoThatTheOtherPartitionsGoOn() {
    loseAMajorityDuringWrites(1);
    assertEquals("OK", writeUntilRefused());
  }

  @Test
  void ifTheyCannotBeParkedTheOtherPartitionsTakeWritesUntilTheLogIsFull() {
    loseAMajorityDuringWrites(MORE_THAN_A_BATCH);
    survivor.refusesParking = true;
    String answer = writeUntilRefused();
    assertTrue(answer.contains("the log reached its budget"), answer);
  }

  @Test
  void manyAreParkedAndCommittedWhenTheMajorityIsBack() {
    park();
    long lastIndex = survivor.kernel.view(stuck).lastIndex();
    cluster.restart(survivor);
    cluster.run(100);
    assertEquals(lastIndex, survivor.kernel.view(stuck).lastIndex());
    assertTrue(survivor.kernel.view(stuck).commitIndex() < lastIndex);
    MiniServer back = cluster.server(lost.getFirst());
    cluster.restart(back);
    cluster.await(() -> back.kernel.view(stuck).appliedIndex() > lastIndex, "they are applied");
    assertEquals("OK", put(stuck));
    cluster.run(100);
    assertEquals(survivor.digest(stuck), back.digest(stuck));
    cluster.await(() -> parkedOfStuck().isEmpty(), "a snapshot ends the files");
  }

  @Test
  void aParkedFileThatABootFindsDamagedIsReplacedByASnapshot() {
    park();
    parkedOfStuck().getFirst()[5_000] ^= 1;
    cluster.restart(survivor);
    cluster.run(100);
    assertTrue(survivor.kernel.view(stuck).isStateLost());
    assertEquals(1, survivor.kernel.repairs().open().stream().filter(this::isParked).count());
    lost.forEach(id -> cluster.restart(cluster.server(id)));
    cluster.await(() -> survivor.kernel.repairs().isHealthy(), "it is repaired");
    assertEquals("OK", put(stuck));
    cluster.run(100);
    assertEquals(survivor.digest(stuck), cluster.server(lost.getFirst()).digest(stuck));
    assertEquals(List.of(), parkedOfStuck());
  }

  private boolean isParked(RepairTracker.Open damage) {
    return damage.place().part() == DamagedPart.PARKED;
  }

  private void park() {
    loseAMajorityDuringWrites(MORE_THAN_A_BATCH);
    assertEquals("OK", writeUntilRefused());
    assertTrue(survivor.bytesOf(FileId.Kind.PARKED) > (long) MORE_THAN_A_BATCH * VALUE.length());
  }

  private List<byte[]> parkedOfStuck() {
    return survivor.files.entrySet().stream()
        .filter(file -> file.getKey().kind() == FileId.Kind.PARKED)
        .filter(file -> ParkedHeader.group(file.getKey()) == stuck)
        .map(Map.Entry::getValue)
        .toList();
  }

  @Test
  void refoundingFreesTheFullLog() {
    loseAMajorityDuringWrites(MORE_THAN_A_BATCH);
    survivor.refusesParking = true;
    assertTrue(writeUntilRefused().contains("the log reached its budget"));
    MiniClient client = operator.client(survivor.node);
    do { // deletions get more room
      client.delete(cluster.keyOf(healthy, "key "));
    } while (!client.text().contains("the log reached its budget"));
    assertEquals(survivor, cluster.leader((int) ClusterMap.GROUP));
    assertEquals("OK", operator.ask(survivor.node, new MapChange.GiveUp(lost, List.of())));
    assertEquals("OK", operator.refound(survivor.node, stuck, 50));
    cluster.run(3_000);
    assertEquals("OK", put(stuck));
    assertEquals("OK", put(healthy));
  }
}
