package io.apexkv.kernel.swim;

import static io.apexkv.kernel.swim.GossipCluster.MILLI;
import static io.apexkv.kernel.swim.GossipCluster.SECOND;
import static io.apexkv.kernel.swim.GossipCluster.TIMING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.swim.GossipCluster.Traced;
import io.apexkv.kernel.swim.Opinion.State;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** One story for each rule of {@code docs/reference/gossip.md}. */
final class GossipTest {

  private final GossipCluster five = GossipCluster.settled(5, new Random(1));

  @Test
  void aHealthyServerSendsOnePingAndOneAckEachSecondAndSuspectsNobody() {
    five.sent = 0;
    five.run(100 * SECOND);
    assertEquals(5 * 2 * 100, five.sent);
    assertEquals(List.of(), five.traces);
  }

  @Test
  void helpersAnswerForAServerBehindOneBadCable() {
    five.cut(1, 2);
    five.cut(2, 1);
    five.run(100 * SECOND);
    assertEquals(List.of(), five.traces);
  }

  @Test
  void anOpinionNamesTheAccusersAndTheAgeOfTheFirstAccusation() {
    five.kill(5);
    five.run(20 * SECOND);
    Traced first = five.traced(Trace.SERVER_SUSPECT).getFirst();
    for (int node = 1; node <= 4; node++) {
      Opinion opinion = five.opinion(node, 5);
      assertEquals(State.DEAD, opinion.state());
      assertEquals(3, opinion.accusers().size());
      long error = (five.nowNanos() - first.nanos()) / MILLI - opinion.suspectMillis();
      assertTrue(error >= 0 && error < 10, error + " ms");
      assertFalse(five.gossip(node).mayBeAlive(5));
      assertTrue(five.gossip(node).mayBeAlive(node % 4 + 1));
    }
  }

  @Test
  void aSuspicionGetsShorterWithEachAccuserThatTheClusterCanHave() {
    assertEquals(24 * SECOND, Suspicion.nanos(TIMING, 1, 5));
    assertEquals(11_380 * MILLI, Suspicion.nanos(TIMING, 2, 5));
    assertEquals(4 * SECOND, Suspicion.nanos(TIMING, 3, 5));
    assertEquals(24 * SECOND, Suspicion.nanos(TIMING, 1, 3));
    assertEquals(4 * SECOND, Suspicion.nanos(TIMING, 2, 3));
    assertEquals(4 * SECOND, Suspicion.nanos(TIMING, 1, 2));
  }

  @Test
  void aLoneAccuserWaitsForTheLongestTime() {
    five.isolate(1);
    five.run(100 * SECOND);
    long suspected = firstOfNodeOne(Trace.SERVER_SUSPECT).nanos();
    assertTrue(firstOfNodeOne(Trace.SERVER_DEAD).nanos() - suspected >= 24 * SECOND);
  }

  private Traced firstOfNodeOne(Trace event) {
    return five.traced(event).stream().filter(one -> one.node() == 1).findFirst().orElseThrow();
  }

  @Test
  void aPausedServerRefutesItsSuspicionAndBlamesNobody() {
    five.pause(3, 4 * SECOND);
    five.run(10 * SECOND);
    assertEquals(1, five.traced(Trace.SUSPICION_REFUTED).size());
    assertTrue(five.traced(Trace.SERVER_SUSPECT).stream().allMatch(one -> one.first() == 3));
    assertTrue(five.allSay(3, State.ALIVE));
  }

  @Test
  void aServerThatNobodyAnswersSlowsDownAndRecovers() {
    five.isolate(1);
    five.run(30 * SECOND);
    assertEquals(8 * 800 * MILLI, longestWait(1, 10 * SECOND));
    five.heal();
    five.run(60 * SECOND);
    assertEquals(800 * MILLI, longestWait(1, 10 * SECOND));
  }

  @Test
  void nacksShowAProberThatTheFaultIsNotItsOwn() {
    five.kill(5);
    assertEquals(800 * MILLI, longestWait(1, 20 * SECOND));
  }

  /** The longest time between two deadlines of a node. */
  private long longestWait(int node, long nanos) {
    long longest = 0;
    for (long end = five.nowNanos() + nanos; five.nowNanos() < end; ) {
      five.run(five.gossip(node).nextDeadlineNanos() - five.nowNanos());
      longest = Math.max(longest, five.gossip(node).nextDeadlineNanos() - five.nowNanos());
    }
    return longest;
  }

  @Test
  void aServerThatWasCutOffSpreadsNoDeathsWhenItReturns() {
    five.isolate(1);
    five.run(100 * SECOND);
    assertEquals(State.DEAD, five.opinion(1, 2).state());
    five.traces.clear();
    five.heal();
    five.run(20 * SECOND);
    assertEquals(List.of(), five.traced(Trace.SERVER_DEAD));
    five.servers.forEach(server -> assertTrue(five.allSay(server, State.ALIVE)));
  }

  @Test
  void aRestartedServerIsAliveWithoutRefuting() {
    five.kill(2);
    five.run(20 * SECOND);
    five.start(2);
    five.run(4 * SECOND);
    assertTrue(five.allSay(2, State.ALIVE));
    assertEquals(List.of(), five.traced(Trace.SUSPICION_REFUTED));
  }

  @Test
  void aServerOutranksWhatACopyOfItsDiskHasSaid() {
    five.bug =
        new GossipCluster.Bug() {
          @Override
          public long bootCounter(long real) {
            return real == 2 ? 9 : real;
          }
        };
    five.start(2);
    five.run(5 * SECOND);
    five.kill(2);
    five.run(20 * SECOND);
    five.start(2);
    five.run(5 * SECOND);
    assertTrue(five.allSay(2, State.ALIVE));
  }

  @Test
  void aFirewallThatSwallowsAllDatagramsCostsOneWarningForEachConnectionInUse() {
    five.lead(1);
    five.servers.forEach(five::isolate);
    five.run(300 * SECOND);
    assertEquals(2 * 4, five.traced(Trace.DATAGRAMS_UNANSWERED).size());
    assertEquals(List.of(), five.traced(Trace.SERVER_DEAD));
    assertEquals(List.of(), five.gossip(2).opinions(five.nowNanos()));
    assertFalse(five.gossip(1).mayBeAlive(2), "gossip that does not work says nothing");
    five.heal();
    five.run(10 * SECOND);
    five.servers.forEach(server -> assertTrue(five.allSay(server, State.ALIVE)));
  }

  @Test
  void aHelperAnswersForAServerThatItHearsOnItsConnection() {
    five.lead(1);
    five.isolate(5);
    five.run(100 * SECOND);
    assertTrue(five.traced(Trace.SERVER_SUSPECT).stream().allMatch(one -> one.node() == 5));
  }

  @Test
  void aFrameMakesADeadServerAliveForTheNodeThatHearsIt() {
    five.isolate(5);
    five.run(20 * SECOND);
    assertTrue(five.allSay(5, State.DEAD));
    five.gossip(1).heard(five.nowNanos(), 5);
    assertEquals(State.ALIVE, five.opinion(1, 5).state());
  }

  @Test
  void gossipAddsAndRemovesNobody() {
    five.kill(4);
    five.run(20 * SECOND);
    five.gossip(1).setServers(List.of(1, 2, 3, 4));
    assertEquals(State.DEAD, five.opinion(1, 4).state());
    five.run(100 * SECOND);
    List<Opinion> opinions = five.gossip(1).opinions(five.nowNanos());
    assertEquals(List.of(1, 2, 3, 4), opinions.stream().map(Opinion::server).toList());
    assertTrue(five.traces.stream().noneMatch(one -> one.first() == 1), "helpers reach server 1");
  }
}
