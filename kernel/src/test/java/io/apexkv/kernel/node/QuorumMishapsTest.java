package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.PeerFrame;
import org.junit.jupiter.api.Test;

/** Quorum keyspaces with clocks that are set back, names that are used again, and full copies. */
final class QuorumMishapsTest {

  private static final long DAY_MILLIS = 86_400_000;

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniOperator operator = new MiniOperator(cluster);

  private static KeyspaceSettings settings(int read, int write) {
    return new KeyspaceSettings("carts", 3, read, write, false, 200);
  }

  private MiniKeyspace create(int read, int write) {
    return new MiniKeyspace(operator, settings(read, write));
  }

  private long stampAhead() {
    return cluster.server(1).kernel.keyspaceReport().lead().stampAhead();
  }

  /** All clocks are ahead until a time is sealed, and a later key is written. */
  private void writeAhead(MiniKeyspace carts, long millis) {
    cluster.wallAheadMillis += millis;
    cluster.run(100);
    assertEquals("-", carts.delete(1, "ada"));
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstone is forgotten");
    assertEquals("-", carts.put(1, "bob", "from the future"));
    cluster.wallAheadMillis -= millis;
    cluster.run(300);
  }

  @Test
  void afterClocksWereSetBackAllKeysAreWritableInTheOrderOfTime() {
    MiniKeyspace carts = create(3, 1);
    writeAhead(carts, DAY_MILLIS);
    assertEquals(0, stampAhead());
    assertEquals("-", carts.put(2, "new", "tea"));
    assertEquals("-", carts.put(3, "bob", "today"));
    assertEquals("today", carts.get(1, "bob"));

    cluster.isolate(cluster.server(1));
    for (int i = 0; i < 5; i++) {
      assertEquals("-", carts.put(2, "bob", "often, but earlier"));
    }
    cluster.run(10);
    assertEquals("-", carts.put(1, "bob", "later"));
    cluster.healAll();
    cluster.run(500);
    assertEquals("later", carts.get(2, "bob"));

    for (MiniServer server : cluster.servers) {
      cluster.restart(server);
    }
    carts.awaitServed();
    assertEquals("-", carts.delete(2, "bob"));
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "forgetting goes on");

    cluster.wallAheadMillis += 3 * DAY_MILLIS;
    cluster.step();
    assertEquals(0, cluster.server(1).kernel.keyspaceReport().lead().millis());
  }

  @Test
  void oneClockThatIsBehindGivesStampsNoLead() {
    cluster.wallAheadMillis = DAY_MILLIS;
    MiniKeyspace carts = create(2, 2);
    assertEquals("-", carts.put(2, "ada", "milk"));
    cluster.server(1).wallAheadMillis = -DAY_MILLIS;
    cluster.run(500);
    assertNotEquals(0, stampAhead());
    assertEquals(0, operator.map(2).keyspaces().clocksMeetMillis());
  }

  @Test
  void aNameIsNotServedAgainWhileAServerTakesWritesForTheDroppedKeyspace() {
    MiniKeyspace carts = create(3, 1);
    MapChange again = new MapChange.CreateKeyspace(settings(3, 1));
    int leader = cluster.elect(0).node;
    MiniServer away = cluster.follower(0);
    cluster.run(300);
    cluster.isolate(away);
    assertEquals("OK", operator.ask(leader, new MapChange.DropKeyspace(1)));
    assertEquals("OK", operator.ask(leader, again), "the cut is not noticed yet");
    cluster.run(1_000);
    assertEquals("-", carts.put(away.node, "ada", "in the dropped one"));
    assertFalse(carts.row().isPlaced());
    assertBegins("BUSY: keyspace 'carts' waits until", carts.put(leader, "ada", "new"));

    assertEquals("OK", operator.ask(leader, new MapChange.DropKeyspace(2)));
    assertBegins("REFUSED: server " + away.node + " does not answer", operator.ask(leader, again));

    cluster.healAll();
    cluster.await(() -> operator.map(1).keyspaces().isIdle(), "the name is free");
    MiniKeyspace next = new MiniKeyspace(operator, settings(3, 1));
    assertEquals("-", next.get(away.node, "ada"));
  }

  private void fillDisks(MiniKeyspace carts) {
    for (MiniServer server : cluster.servers) {
      server.largestFileBytes = 0;
    }
    String answer = "-";
    for (int i = 0; answer.equals("-"); i++) {
      answer = carts.put(1, "k" + i, "v".repeat(8_000));
    }
  }

  @Test
  void aWriteThatAllCopiesRefuseHasFailedUnlessAnAnswerIsMissing() {
    MiniKeyspace carts = create(2, 2);
    fillDisks(carts);
    cluster.fate = (sender, receiver, frame) -> 2;
    assertBegins("LOG_FULL: a write in 'carts' needs 2", carts.put(1, "ada", "milk"));
    assertEquals("-", carts.get(2, "ada"));

    // The doubled refusals of server 2 must not make up for the missing ones of server 3.
    cluster.fate =
        (sender, receiver, frame) ->
            sender == 3 && PeerFrame.kind(frame, 0) == PeerFrame.ASK_ANSWER ? 0 : 2;
    assertBegins("UNKNOWN", carts.put(1, "ada", "milk"));
  }
}
