package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Allocations;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionClause;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three warm kernels serve without allocating: {@code docs/internals/contract.md}, rule 7. */
@Tag("full")
final class WarmPathAllocationTest {

  private static final int ROUNDS = 2_000;
  private static final int BATCH = 8;
  private static final int KEYS = 64;

  /**
   * What the index of each kernel's log may take: 16 bytes for each 64 KiB of log, in arrays that
   * double. Sixteen bytes a request would be more than this.
   */
  private static final long LOG_INDEX_BYTES = 30_000;

  private final QuietCluster cluster = new QuietCluster();
  private final ByteBuffer[] puts = new ByteBuffer[KEYS];
  private final ByteBuffer[] gets = new ByteBuffer[KEYS];
  private final ByteBuffer[] deletes = new ByteBuffer[KEYS];
  private final ByteBuffer command =
      MiniClient.head(1, 1, 1, 1)
          .u8(ClientCommand.PUT)
          .string("session key")
          .string("v".repeat(100))
          .frame(ClientCommand.COMMAND, 0, 3);

  WarmPathAllocationTest() {
    for (int i = 0; i < KEYS; i++) {
      Payload key = new Payload().string("key" + i);
      gets[i] = key.frame(ClientCommand.GET, 0, 1);
      deletes[i] = key.frame(ClientCommand.DEL, 0, 1);
      puts[i] = key.string("v".repeat(10 + i)).frame(ClientCommand.PUT, 0, 2);
    }
  }

  /** What all three kernels together allocate, after a run of the same length to warm up. */
  private long bytes(QuietNode server, ByteBuffer[] one, ByteBuffer[] other) {
    Runnable load =
        () -> {
          for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < BATCH; i++) {
              int key = (round * BATCH + i) / 2 % KEYS;
              cluster.request(server, (i & 1) == 0 ? one[key] : other[key]);
            }
            cluster.step();
          }
          cluster.steps(20);
        };
    load.run();
    long before = server.replies;
    cluster.requests = 0;
    long bytes = Allocations.bytesOfSecondRun(load);
    assertEquals(cluster.requests, server.replies - before);
    return bytes;
  }

  private static void assertNone(long bytes) {
    assertTrue(bytes < LOG_INDEX_BYTES, bytes + " bytes");
  }

  @Test
  void aLeaderWritesAndReads() {
    assertNone(bytes(cluster.node(true), puts, gets));
    assertEquals(ClientAnswer.VALUE, cluster.node(true).lastAnswer);
  }

  @Test
  void aLeaderDeletesAndWrites() {
    assertNone(bytes(cluster.node(true), deletes, puts));
    assertEquals(ClientAnswer.OK, cluster.node(true).lastAnswer);
  }

  @Test
  void aLeaderRunsTransactions() {
    ByteBuffer[] transactions = new ByteBuffer[KEYS];
    for (int i = 0; i < KEYS; i++) {
      String text = "PRESENT n; PUT key" + i + " v #60000; APPEND key" + i + " w; ELSE; INCR n #1";
      transactions[i] = MiniTransaction.append(new Payload(), text).frame(ClientCommand.TXN, 0, 1);
    }
    assertNone(bytes(cluster.node(true), gets, transactions));
    assertEquals(ClientAnswer.RESULTS, cluster.node(true).lastAnswer);
  }

  @Test
  void aLeaderRecordsChanges() {
    ByteBuffer watch = MiniWatch.payload("key*", MiniWatch.NOW, 0).frame(ClientCommand.WATCH, 2, 9);
    cluster.request(cluster.node(true), watch);
    for (int i = 0; i < 3; i++) {
      bytes(cluster.node(true), deletes, puts); // the ring grows to its full size
    }
    assertNone(bytes(cluster.node(true), deletes, puts));
  }

  @Test
  void aLeaderWritesAndReadsHistory() {
    QuietNode leader = cluster.node(true);
    cluster.steps(3000); // the first map is written
    int first = useNewKeyspace(leader);
    bytes(leader, puts, puts); // history only grows, and this host allocates each new chunk
    cluster.request(leader, history(first, MiniHistory.clause(RevisionClause.DROP, 0, 0)));
    cluster.steps(3000);
    useNewKeyspace(leader);
    assertNone(bytes(leader, puts, gets));
    assertEquals(1, leader.lastNumber);
  }

  private int useNewKeyspace(QuietNode leader) {
    cluster.request(
        leader, history(0, MiniHistory.clause(RevisionClause.CREATE, 0, 0, 0, 0, "past", "", "")));
    cluster.steps(10);
    int keyspace = (int) leader.lastNumber;
    for (int i = 0; i < KEYS; i++) {
      puts[i] = history(keyspace, MiniHistory.transact(MiniHistory.put("key" + i, "v", 0)));
      gets[i] = history(keyspace, MiniHistory.range("key" + i, "", 0, 0));
    }
    return keyspace;
  }

  private static ByteBuffer history(int keyspace, String clause) {
    return MiniHistory.payload(new Payload(), keyspace, 0, clause)
        .frame(MiniHistory.command(clause), 0, 1);
  }

  @Test
  void healthyLinksAreMonitored() {
    cluster.steps(3000); // the first map is written
    assertNone(Allocations.bytesOfSecondRun(() -> cluster.steps(10_000)));
  }

  @Test
  void aFollowerForwards() {
    assertNone(bytes(cluster.node(false), puts, gets));
    assertEquals(ClientAnswer.VALUE, cluster.node(false).lastAnswer);
  }

  @Test
  void aFollowerServesReads() {
    ByteBuffer[] fresh = new ByteBuffer[KEYS];
    ByteBuffer[] stale = new ByteBuffer[KEYS];
    for (int i = 0; i < KEYS; i++) {
      Payload key = new Payload().string("key" + i);
      fresh[i] = key.frame(ClientCommand.GET, ClientFrame.FLAG_REPLICA, 1);
      stale[i] = key.frame(ClientCommand.GET, ClientFrame.FLAG_STALE, 1);
    }
    assertNone(bytes(cluster.node(false), fresh, stale));
    assertEquals(ClientAnswer.NOT_FOUND, cluster.node(false).lastAnswer);
  }

  @Test
  void aSessionRemembers() {
    QuietNode leader = cluster.node(true);
    cluster.request(
        leader, new Payload().u64(1).u32(0).u32(0).frame(ClientCommand.OPEN_SESSION, 0, 1));
    cluster.steps(10);
    assertEquals(ClientAnswer.SESSION, leader.lastAnswer);
    command.putLong(ClientFrame.HEADER_BYTES + 8, leader.session);
    Runnable load =
        () -> {
          for (int round = 0; round < ROUNDS; round++) {
            long number = command.getLong(ClientFrame.HEADER_BYTES + 16) + 1;
            command.putLong(ClientFrame.HEADER_BYTES + 16, number);
            command.putLong(ClientFrame.HEADER_BYTES + 24, Math.max(1, number - 100));
            cluster.request(leader, command);
            cluster.request(leader, command); // again: applied once
            cluster.step();
          }
        };
    load.run();
    assertNone(Allocations.bytesOfSecondRun(load));
    cluster.steps(10);
    assertEquals(ClientAnswer.OK, leader.lastAnswer);
  }
}
