package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ResultCodes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A lock has one holder, goes from one to the next in order, and fences off all others. */
final class LocksTest extends OneGroupFixture {

  /** Takes a ticket, and returns its token. */
  private long lock(long millis) {
    assertTrue(run("LOCK l #" + millis).startsWith("THEN #"));
    return lastIndex();
  }

  private String write(long token) {
    return run("FENCE l #" + token + "; INCR n #1");
  }

  @Test
  void onlyTheFirstInLineWrites() {
    long first = lock(9000);
    long second = lock(9000);
    long third = lock(9000);
    long fourth = lock(9000);
    assertEquals("FENCED 0", write(second));
    assertEquals("THEN #1", write(first));
    assertEquals("THEN done", run("UNLOCK l #" + second), "it gives up");
    assertEquals("THEN done", run("UNLOCK l #" + first));
    assertEquals("THEN absent", run("UNLOCK l #" + first));
    assertEquals("FENCED 0FENCED 0FENCED 0", write(first) + write(second) + write(fourth));
    assertEquals("THEN #2", write(third));
    run("UNLOCK l #" + third + "; UNLOCK l #" + fourth);
    assertEquals("THEN absent", run("GET l"), "a free lock takes no memory");
  }

  @Test
  void aHolderThatDoesNotRenewLosesTheLockForGood() {
    long first = lock(100);
    long second = lock(9000);
    cluster.run(60);
    assertEquals("THEN #0", run("RENEW_LOCK l #" + first));
    assertEquals("THEN", run("VERSION l #" + lastIndex()), "another value has another version");
    cluster.run(60);
    assertEquals("THEN #1", write(first));
    cluster.run(60);
    assertEquals("FENCED 0", write(first));
    assertEquals("THEN absent", run("RENEW_LOCK l #" + first));
    assertEquals("THEN #2", write(second));
    cluster.assertEqualReplicas(1);
  }

  @Test
  void aWaiterIsToldWhenAllBeforeItExpire() {
    assertEquals("THEN #0", run("LOCK l #5000"));
    long waitMillis = Long.parseLong(run("LOCK l #9000").substring("THEN #".length()));
    assertTrue(waitMillis > 4900 && waitMillis <= 5000, waitMillis + " ms");
  }

  @Test
  void aGuardStopsBothBranchesWhereverItStands() {
    long token = lock(9000);
    assertEquals("FENCED 1", run("PRESENT a; FENCE l #" + (token + 1) + "; ELSE; PUT a 1"));
    assertEquals("ELSE absent", run("PRESENT a; FENCE l #" + token + "; ELSE; GET a"));
  }

  @Test
  void aGuardBehindAComparisonOfItsKeyDoesNotDependOnTheLastTransaction() {
    assertEquals("LEASE_ENDED 1", run("PRESENT l; LEASE l"));
    long token = lock(9000);
    run("DEL other");
    assertEquals("THEN", run("PRESENT l; FENCE l #" + token));
    run("LOCK other #9000");
    assertEquals("FENCED 1", run("PRESENT l; FENCE l #" + lastIndex()));
  }

  @Test
  void theNextLeaderKnowsTheQueueAndGivesHigherTokens() {
    long first = lock(9000);
    cluster.restart(leader);
    use(cluster);
    long second = lock(9000);
    assertTrue(second > first);
    assertEquals("THEN #1FENCED 0", write(first) + write(second));
  }

  @Test
  void otherValuesAreNoLocksHoweverTheyLook() {
    for (String value :
        new String[] {"1", "lock" + "~".repeat(24), "lock" + "x".repeat(24 * 300)}) {
      run("PUT l " + value);
      assertEquals("NOT_A_LOCK 0", run("LOCK l #100"));
      assertEquals("NOT_A_LOCK 0", run("UNLOCK l #1"));
      assertEquals("FENCED 0", write(1));
      assertEquals("THEN " + value, run("GET l"));
    }
  }

  private MiniWatch waiter(long token) {
    return new MiniWatch(cluster, leader, 100 + token, MiniWatch.ofTicket("l", token));
  }

  /** The number of changes that each watch has got so far. */
  private static List<Integer> changes(List<MiniWatch> watches) {
    watches.forEach(MiniWatch::news);
    return watches.stream().map(watch -> watch.versions.size()).toList();
  }

  @Test
  void aChangeWakesOnlyTheWaitersThatItConcerns() {
    List<Long> tokens = Stream.generate(() -> lock(90_000)).limit(5).toList();
    List<MiniWatch> waiters = tokens.stream().skip(1).map(this::waiter).toList();
    MiniWatch plain = new MiniWatch(cluster, leader, 2, "l", MiniWatch.NOW, MiniWatch.PLENTY);
    assertEquals(List.of(0), changes(List.of(plain)));

    lock(90_000);
    run("RENEW_LOCK l #" + tokens.getFirst());
    run("RENEW_LOCK l #" + tokens.get(2));
    assertEquals(List.of(0, 0, 0, 0), changes(waiters));
    run("UNLOCK l #" + tokens.getFirst());
    assertEquals(List.of(1, 0, 0, 0), changes(waiters), "the next holder");
    run("UNLOCK l #" + tokens.get(3));
    assertEquals(List.of(2, 0, 1, 0), changes(waiters), "the holder, and a lost ticket");
    run("DEL l");
    assertEquals(List.of(3, 1, 2, 1), changes(waiters));
    assertEquals(List.of(6), changes(List.of(plain)));
  }

  @Test
  void aWaiterWakesIfAllBeforeItExpireBeforeItsNextRenewal() {
    lock(20_000);
    lock(20_000);
    long longLived = lock(90_000);
    List<MiniWatch> waiters = List.of(waiter(lock(90_000)), waiter(lock(90_000)));
    assertEquals(List.of(0, 0), changes(waiters));
    run("UNLOCK l #" + longLived);
    assertEquals(List.of(1, 0), changes(waiters));
  }

  @Test
  void aQueueIsBounded() {
    long first = lock(90_000);
    for (int i = 1; i < ResultCodes.LOCK_TICKETS; i++) {
      lock(90_000);
    }
    assertEquals("LOCK_FULL 0", run("LOCK l #100"));
    run("UNLOCK l #" + first);
    lock(100);
  }
}
