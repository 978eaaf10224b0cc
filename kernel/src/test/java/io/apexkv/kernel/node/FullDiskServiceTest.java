package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What clients are told while there is no room for another file, and how the node goes on. */
final class FullDiskServiceTest {

  private static final int SEGMENT_BYTES = 256 << 10;
  private static final String VALUE = "v".repeat(1_000);

  private final Limits limits =
      Configs.SMALL
          .but()
          .walSegmentBytes(SEGMENT_BYTES)
          .logBudgetBytes(1L << 30)
          .keptLogBytes(1L << 28)
          .build();
  private final MiniCluster cluster = new MiniCluster(1, 2, limits);
  private final MiniServer server = cluster.server(1);
  private MiniClient client = elect();

  private String put(int key) {
    client.put("k" + key, VALUE);
    return client.text();
  }

  private MiniClient elect() {
    cluster.elect(1);
    cluster.elect(2);
    return MiniClient.ordered(cluster, server, 1);
  }

  private long logFiles() {
    return server.files.keySet().stream().filter(id -> id.kind() == FileId.Kind.WAL).count();
  }

  @Test
  void firstValuesAreRefusedThenDeletionsAndReadsGoOn() {
    assertEquals("OK", put(0));
    server.largestFileBytes = 0;
    int puts = 1;
    String answer = put(puts);
    while (answer.equals("OK")) {
      answer = put(++puts);
    }
    assertEquals(
        "LOG_FULL: the disk of node 1 is full; reads and deletions go on, and writes do as soon as"
            + " there is room",
        answer);
    String longComparisons = "VALUE a " + "v".repeat(8_000) + "; VALUE a " + "v".repeat(8_000);
    assertEquals("ELSE", MiniTransaction.run(client, longComparisons), "it only reads");
    assertEquals(
        answer, MiniTransaction.run(client, longComparisons + "; DEL a"), "it is no deletion");
    int deletions = -1;
    do {
      client.delete("none");
      answer = client.text();
      deletions++;
    } while (!answer.startsWith("LOG_FULL"));
    assertTrue(deletions > 10, "deletions: " + deletions);
    assertEquals(
        "LOG_FULL: the disk of node 1 is full; reads go on, and writes do as soon as there is room",
        answer);
    assertEquals(answer, put(1));
    assertEquals(VALUE, client.read("k1"));

    cluster.restart(server);
    client = elect();
    assertEquals(VALUE, client.read("k1"), "an election finds room");
    server.largestFileBytes = Long.MAX_VALUE;
    cluster.run(1_100);
    assertEquals("OK", put(1));
    assertEquals("", server.halted);
  }

  /** The log keeps less, and its files are written over as soon as snapshots cover them. */
  @Test
  void aLogThatCanHaveNoMoreFilesGoesOnWithThoseThatItHas() {
    while (logFiles() < 5) {
      assertEquals("OK", put(0));
    }
    for (int key = 0; key < 40; key++) {
      assertEquals("OK", put(key));
    }
    assertEquals(0, server.traced("SNAPSHOT_WRITTEN"), "so much was to be kept");
    server.largestFileBytes = SEGMENT_BYTES - 1; // enough for small snapshots
    for (int i = 0; i < 2_000; i++) {
      assertEquals("OK", put(i % 40));
    }
    assertEquals(0, server.traced("DISK_FULL"), "nobody noticed");
    assertTrue(server.traced("SNAPSHOT_WRITTEN") > 10);
    server.largestFileBytes = Long.MAX_VALUE;
    for (int i = 0; i < 300; i++) {
      assertEquals("OK", put(i % 40));
    }
    assertTrue(logFiles() > 5, "there is room again for what is to be kept");
  }

  @Test
  void aSnapshotDoesWithoutSpareRoomIfThereIsNone() {
    List<Boolean> made = new ArrayList<>();
    server.largestFileBytes = 1_150_000;
    for (int attempt = 0; attempt < 2; attempt++) {
      server.kernel.snapshots().files().make(1, 1_000_000, made::add);
      cluster.run(5);
    }
    assertEquals(List.of(false, true), made);
  }
}
