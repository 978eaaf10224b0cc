package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.HistoryGoneException;
import io.apexkv.client.Watch;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.WatchPosition;
import io.apexkv.client.core.WatchRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client's watches, against whole kernels. */
class WatchingTest {
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  private final SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE);
  private final ApexClient client = cluster.newClient();
  private final ApexClient writer = cluster.newClient();

  @AfterEach
  void close() {
    cluster.close();
  }

  private static String next(Watch watch) {
    return watch.next(PATIENCE).map(Object::toString).orElse("nothing");
  }

  @Test
  void aWatchFromNowHasWhatComesAfterItAndWaitsAsLongAsItIsTold() {
    writer.put("k", "0");
    Watch watch = client.watch("k");
    long before = cluster.nowNanos();
    assertEquals(Optional.empty(), watch.next(Duration.ZERO));
    assertEquals("nothing", next(watch));
    assertEquals(PATIENCE.toSeconds(), Duration.ofNanos(cluster.nowNanos() - before).toSeconds());
    writer.put("k", "1");
    assertEquals("PUT k 1", watch.iterator().next().toString());
    watch.close();
    assertFalse(watch.iterator().hasNext());
    assertThrows(FailedException.class, () -> next(watch));
  }

  private void assertGoesOnAfter(ObjIntConsumer<SimulatedCluster> fault) {
    Watch watch = client.watch(WatchRequest.prefix("k").withPrevious());
    writer.put("k", "1");
    cluster.advance(Duration.ofSeconds(5));
    fault.accept(cluster, cluster.leader());
    writer.put("k", "2");
    writer.delete("k");
    assertEquals("PUT k 1", next(watch));
    assertEquals("PUT k 2 (was 1)", next(watch));
    assertEquals("DELETED k (was 2)", next(watch));
    assertEquals("nothing", next(watch));
  }

  @Test
  void itLeavesANodeThatIsDead() {
    assertGoesOnAfter(SimulatedCluster::kill);
  }

  @Test
  void itLeavesANodeThatIsCutOffFromTheOthers() {
    assertGoesOnAfter(SimulatedCluster::partition);
  }

  @Test
  void itLeavesANodeThatStandsStill() {
    assertGoesOnAfter(SimulatedCluster::pause);
  }

  @Test
  void aPositionInsideOfATransactionLosesAndRepeatsNothing() {
    Watch first = client.watch(WatchRequest.prefix("{t}"));
    writer.transact(new Transaction().put("{t}a", "1").put("{t}b", "2").put("{t}c", "3"));
    assertEquals("PUT {t}a 1", next(first));
    assertEquals("PUT {t}b 2", next(first));
    first.close();
    WatchPosition position = WatchPosition.parse(first.position().toString());
    Watch second = client.watch(WatchRequest.prefix("{t}").after(position));
    assertEquals("PUT {t}c 3", next(second));
    assertEquals("nothing", next(second));
  }

  @Test
  void aConnectionThatIsLostInsideOfATransactionLosesAndRepeatsNothing() {
    Watch watch = client.watch(WatchRequest.prefix("{t}").withWindow(64));
    String value = "v".repeat(300);
    writer.transact(new Transaction().put("{t}a", value).put("{t}b", value).put("{t}c", value));
    assertEquals("PUT {t}a " + value, next(watch));
    cluster.killLeader();
    assertEquals("PUT {t}b " + value, next(watch));
    assertEquals("PUT {t}c " + value, next(watch));
    assertEquals("nothing", next(watch));
  }

  @Test
  void thePositionOfAQuietWatchMovesOn() {
    Watch watch = client.watch("quiet");
    writer.put("other", "1");
    cluster.advance(Duration.ofSeconds(2));
    long version = writer.getItem("other").orElseThrow().version();
    assertEquals("1:" + version, watch.position().toString().split("@", -1)[0]);
  }

  @Test
  void aReaderGetsAllEventsBeforeTheGapAndThenTheException() {
    Watch watch = client.watch(WatchRequest.prefix("k").withWindow(64));
    String value = "v".repeat(40);
    for (int i = 0; i < 3; i++) {
      writer.put("k", value);
    }
    long last = writer.getItem("k").orElseThrow().version();
    cluster.advance(Duration.ofSeconds(2));
    cluster.partitionClients(1, 2, 3); // else the nodes record while they apply their logs again
    cluster.restartAll();
    cluster.advance(Duration.ofSeconds(2));
    cluster.heal();
    assertEquals("PUT k " + value, next(watch));
    HistoryGoneException gone = assertThrows(HistoryGoneException.class, () -> next(watch));
    assertEquals(1, gone.group());
    assertEquals(last, gone.floor());
  }

  @Test
  void oneNodeThatHasTheHistoryIsEnough() {
    for (int keeper = 1; keeper <= 3; keeper++) {
      Watch first = client.watch(WatchRequest.prefix("k"));
      cluster.advance(Duration.ofSeconds(2));
      first.close();
      writer.put("k", "v" + keeper);
      cluster.advance(Duration.ofSeconds(1));
      cluster.restart(keeper % 3 + 1);
      cluster.restart((keeper + 1) % 3 + 1);
      cluster.advance(Duration.ofSeconds(2));
      assertEquals(
          "PUT k v" + keeper, next(client.watch(WatchRequest.prefix("k").after(first.position()))));
    }
  }

  @Test
  void aVersionThatIsTooOldOrTooNewIsRefused() {
    writer.put("k", "1");
    long old = writer.getItem("k").orElseThrow().version();
    writer.put("k", "2");
    cluster.advance(Duration.ofSeconds(1));
    assertThrows(HistoryGoneException.class, () -> client.watch(WatchRequest.key("k").after(old)));
    Watch early = client.watch(WatchRequest.key("k").after(old + 100));
    assertThrows(HistoryGoneException.class, () -> next(early));
  }

  @Test
  void withoutAMajorityNoWatchBeginsFromNow() {
    cluster.kill(1);
    cluster.kill(2);
    FailedException failed = assertThrows(FailedException.class, () -> client.watch("k"));
    assertTrue(String.valueOf(failed.getMessage()).startsWith("TIMEOUT: "));
  }

  @Test
  void aClosedClientEndsItsWatches() {
    Watch watch = client.watch("k");
    client.close();
    assertFalse(watch.iterator().hasNext());
    assertThrows(FailedException.class, () -> client.watch("k"));
  }

  @ApexTest(seed = 1)
  void hasNextDoesNotMoveThePosition(ApexClient client) {
    Watch first = client.watch("k");
    client.put("k", "1");
    assertTrue(first.iterator().hasNext());
    first.close();
    assertEquals("PUT k 1", next(client.watch(WatchRequest.key("k").after(first.position()))));
  }

  @ApexTest(seed = 1)
  void aPositionOfAnotherClusterIsRefused(ApexClient client) {
    WatchPosition own = WatchPosition.parse(client.watch("k").position().toString());
    client.watch(WatchRequest.key("k").after(own)).close();
    WatchPosition other = WatchPosition.parse(own.toString().replaceAll("@.*", "@0123abcd"));
    assertThrows(
        HistoryGoneException.class, () -> client.watch(WatchRequest.key("k").after(other)));
  }
}
