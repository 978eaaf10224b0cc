package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniHistory.Row;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A keyspace with history has what a list of maps would have, in memory and in tables. */
final class HistoryModelTest {

  private final Random random = new Random(36);
  private final MiniCluster cluster =
      new MiniCluster(3, 1, Configs.SMALL.but().keptLogBytes(64 << 10).build());

  /** By revision. */
  private final List<TreeMap<String, Row>> states =
      new ArrayList<>(List.of(new TreeMap<>(), new TreeMap<>()));

  private final List<List<Row>> changes = new ArrayList<>(List.of(List.of(), List.of()));
  private int floor = 1;

  @ParameterizedTest
  @ValueSource(longs = {Long.MAX_VALUE, 16 << 10})
  void everyRevisionAboveTheFloorStaysAndAllOthersAreFreed(long memtableBytes) {
    cluster.spill(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, memtableBytes));
    MiniHistory history = new MiniHistory(cluster, 20);
    for (int step = 1; step <= 600; step++) {
      long revision = history.write(nextTransaction());
      assertEquals(states.size() - 1, revision);
      if (step % 150 == 0) {
        floor = random.nextInt(floor + 1, states.size());
        history.ok(MiniHistory.clause(RevisionClause.COMPACT, floor, 0));
        for (int node = 1; node <= 3; node++) {
          cluster.server(node).seed +=
              100; // table names derive from it, so each boot needs its own
        }
        cluster.restartAll();
        history.connect(cluster.elect(1));
        cluster.run(300);
        assertFromFloor(history);
      }
      if (step % 10 == 0) {
        int past = random.nextInt(floor, states.size());
        assertEquals(List.copyOf(states.get(past).values()), history.all(past));
      }
    }
    assertEquals(memtableBytes < Long.MAX_VALUE, cluster.elect(1).traced("SPILLED") > 0);
    history.write(MiniHistory.delete("", MiniHistory.ENDLESS));
    history.ok(
        MiniHistory.clause(
            RevisionClause.COMPACT, history.write(MiniHistory.put("k", "vv", 0)), 0));
    cluster.await(() -> history.items() == 3, "the ledger, a head and a change are left");
    Row status = history.ok(MiniHistory.clause(RevisionClause.STATUS, 0, 0)).rows().getFirst();
    assertEquals(List.of(1L, 3L), List.of(status.writes(), status.lease()), "keys and bytes");
    cluster.assertEqualReplicas(1);
  }

  private void assertFromFloor(MiniHistory history) {
    assertEquals(List.copyOf(states.get(floor).values()), history.all(floor));
    assertEquals(
        RevisionAnswer.COMPACTED, history.ask(MiniHistory.range("a", "", floor - 1, 0)).status());
    List<Row> expected = new ArrayList<>(changes.get(floor));
    expected.removeIf(row -> row.kind() == RevisionRow.PREVIOUS);
    changes.subList(floor + 1, changes.size()).forEach(expected::addAll);
    assertEquals(expected, history.changesFrom(floor));
    cluster.assertEqualReplicas(1);
  }

  private String nextTransaction() {
    TreeMap<String, Row> state = new TreeMap<>(states.getLast());
    List<Row> rows = new ArrayList<>();
    StringBuilder steps = new StringBuilder();
    long revision = states.size();
    for (int left = random.nextInt(3); left >= 0; left--) {
      String key = nextKey();
      if (random.nextInt(6) == 0) {
        steps.append(MiniHistory.delete(key, key + "b"));
        for (String each : List.copyOf(state.subMap(key, key + "b").keySet())) {
          note(rows, state.remove(each), new Row(RevisionRow.VERSION, revision, 0, 0, 0, each, ""));
        }
      } else {
        boolean isLong = left == 0 && random.nextInt(10) == 0;
        String value =
            (revision + "-").repeat(6144).substring(0, isLong ? 12 << 10 : 256 * random.nextInt(4));
        Row old = state.get(key);
        Row row =
            new Row(
                RevisionRow.VERSION,
                revision,
                old == null ? revision : old.created(),
                old == null ? 1 : old.writes() + 1,
                0,
                key,
                value);
        steps.append(MiniHistory.put(key, value, 0));
        note(rows, state.put(key, row), row);
      }
    }
    if (!rows.isEmpty()) {
      states.add(state);
      changes.add(rows);
    }
    return steps.toString();
  }

  private static void note(List<Row> rows, @Nullable Row old, Row next) {
    if (old != null) {
      rows.add(
          new Row(
              RevisionRow.PREVIOUS,
              old.revision(),
              old.created(),
              old.writes(),
              0,
              old.key(),
              old.value()));
    }
    rows.add(next);
  }

  private String nextKey() {
    StringBuilder key = new StringBuilder();
    for (int left = random.nextInt(4); left >= 0; left--) {
      key.append("\0a\377".charAt(random.nextInt(3)));
    }
    return random.nextInt(40) == 0 ? key + "x".repeat(1000) : key.toString();
  }
}
