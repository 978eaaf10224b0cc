package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.HistoryWatch;
import io.apexkv.client.UnknownOutcomeException;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.kernel.wire.RevisionRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The client's keyspaces with history, against whole kernels. */
class RevisingTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE);
  private final ApexClient client = cluster.newClient();
  private final HistoryKeyspace config = client.history("config");

  @BeforeEach
  void create() {
    assertFails(Reason.NO_KEYSPACE, config::status);
    assertTrue(config.create());
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void thePastCanBeReadUntilItIsCompacted() {
    assertEquals(2, config.put("a", "1"));
    assertEquals(3, config.put("a", "2"));
    assertEquals(4, config.put("b", "3"));
    assertEquals(2, config.delete(KeyInterval.all()).changes());
    assertFalse(config.delete("a"));

    assertEquals(Optional.empty(), config.get("a"));
    assertEquals("1", config.get("a", 2).orElseThrow().valueText());
    assertEquals(2, config.range(RangeQuery.of(KeyInterval.all()).at(4)).versions().size());
    assertFails(Reason.FUTURE, () -> config.get("a", 6));

    assertEquals(5, config.compact(3));
    assertEquals(3, assertFails(Reason.COMPACTED, () -> config.get("a", 2)).floor());
    assertFails(Reason.COMPACTED, () -> config.watch(KeyInterval.all(), 2));
    cluster.verify();
  }

  @Test
  void aTransactionWhoseAnswerIsLostIsAppliedOnce() {
    byte[] key = {'k'};
    HistoryStep create =
        new HistoryStep.If(
            List.of(KeyComparison.revisionIs(key, 0)),
            List.of(new HistoryStep.Put(key, key)),
            List.of());
    cluster.loseNextAnswer();
    assertTrue(config.transact(create).held());
    assertFalse(config.transact(create).held());

    cluster.loseAnswersToNextWrite();
    assertThrows(UnknownOutcomeException.class, () -> config.put("k", "again"));
    assertEquals(3, config.status().revision());
  }

  @Test
  void aWatchGoesOnAfterAnElectionAndAfterAnOutage() {
    config.put("k", "before");
    HistoryWatch watch = config.watch(KeyInterval.all(), 0);
    assertEquals(Optional.empty(), watch.next(Duration.ZERO));
    cluster.killLeader();
    config.put("k", "1");
    assertEquals(List.of("3 k=1"), next(watch));

    cluster.killLeader();
    assertEquals(Optional.empty(), watch.next(Duration.ofSeconds(40)));
    assertTrue(watch.isCutOff());
    cluster.restartAll();
    config.put("k", "2");
    assertEquals(List.of("4 k=2"), next(watch));
    assertFalse(watch.isCutOff());

    watch.close();
    assertThrows(FailedException.class, () -> next(watch));
  }

  @Test
  void theKeysOfALeaseEndInOneRevision() {
    long lease = config.grant(Duration.ofSeconds(3)).id();
    config.put("a", "1", lease);
    config.put("b", "2", lease);
    for (int i = 0; i < 3; i++) {
      config.renew(lease);
      cluster.advance(Duration.ofSeconds(2));
    }
    assertEquals(2, config.lease(lease).keys().size());

    assertEquals(List.of("4 a=", "4 b="), next(config.watch(KeyInterval.all(), 4)));
    assertEquals(List.of(), config.leases());
    assertFails(Reason.NO_LEASE, () -> config.revoke(lease));
  }

  @Test
  void aHandleNeverMovesToALaterKeyspaceOfItsName() {
    assertFalse(client.history("config").create());
    HistoryWatch watch = config.watch(KeyInterval.all(), 0);
    config.drop();
    assertTrue(client.history("config").create());

    assertFails(Reason.NO_KEYSPACE, () -> config.put("k", "v"));
    assertFails(Reason.NO_KEYSPACE, () -> next(watch));
  }

  @Test
  void theHandleOfADroppedKeyspaceSaysToGetANewOne() {
    config.drop();
    assertTrue(config.create());

    String message = assertThrows(FailedException.class, config::status).getMessage();
    assertTrue(String.valueOf(message).contains("'config' was dropped; to use a new"), message);
    assertEquals(2, client.history("config").put("k", "v"));
  }

  @Test
  void aFencedClientCannotWriteWithoutItsToken() {
    ApexClient fenced = client.fenced("lock", 7);
    assertThrows(UnsupportedOperationException.class, () -> fenced.history("config"));
    HistoryCalls calls = new HistoryCalls(fenced::submit, RevisionRequest.FIRST_KEYSPACE);
    assertThrows(
        IllegalArgumentException.class,
        () ->
            calls.run(
                new HistoryStep.Delete(KeyInterval.all()), HistoryCallback.of(_ -> {}, _ -> {})));
  }

  private static List<String> next(HistoryWatch watch) {
    return watch.next(TIMEOUT).orElseThrow().changes().stream()
        .map(KeyChange::version)
        .map(each -> each.revision() + " " + each.keyText() + "=" + each.valueText())
        .toList();
  }

  private static HistoryFailure assertFails(Reason reason, Executable call) {
    FailedException failed = assertThrows(FailedException.class, call);
    assertTrue(failed.hasReason(reason), failed::toString);
    return failed.historyFailure().orElseThrow();
  }
}
