package io.apexkv.kernel.swim;

import static io.apexkv.kernel.swim.GossipCluster.MILLI;
import static io.apexkv.kernel.swim.GossipCluster.SECOND;
import static io.apexkv.kernel.swim.GossipCluster.TIMING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.swim.GossipCluster.Bug;
import io.apexkv.kernel.swim.Opinion.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gossip under random faults, and the times of {@code docs/reference/gossip.md}. */
@Tag("full")
final class GossipFaultsTest {

  private final SeededRuns runs = new SeededRuns();

  @Test
  void aDeadServerIsKnownToAllOfFiveWithinTenSeconds() {
    assertDetection(5, 0, 500, 10 * SECOND);
  }

  @Test
  void aDeadServerIsKnownToAllOfThirtyTwoWithinTwentySeconds() {
    assertDetection(32, 0, 50, 20 * SECOND);
  }

  @Test
  void aDeadServerIsKnownSoonThoughATenthOfTheDatagramsIsLost() {
    assertDetection(5, 10, 500, 20 * SECOND);
  }

  private void assertDetection(int size, int lostPercent, int seeds, long boundNanos) {
    List<Long> millis = new ArrayList<>();
    runs.run(
        seeds,
        random -> {
          GossipCluster cluster = GossipCluster.settled(size, random);
          cluster.lostPercent = lostPercent;
          long killedNanos = cluster.nowNanos();
          cluster.kill(size);
          cluster.run(boundNanos);
          assertTrue(cluster.allSay(size, State.DEAD), "death-seen");
          millis.add((cluster.traced(Trace.SERVER_DEAD).getLast().nanos() - killedNanos) / MILLI);
        });
    Collections.sort(millis);
    System.out.printf(
        "%d servers, %d %% lost: dead for all after %d ms (median), %d ms (worst of %d)%n",
        size, lostPercent, millis.get(seeds / 2), millis.getLast(), seeds);
  }

  @Test
  void noPauseBelowTheShortestSuspicionIsTakenForADeath() {
    runs.run(
        2000,
        random -> {
          GossipCluster cluster = GossipCluster.settled(2 + random.nextInt(6), random);
          cluster.doubledPercent = 10;
          for (int i = 0; i < 3; i++) {
            for (int server : cluster.servers) {
              if (random.nextInt(3) == 0) {
                cluster.pause(server, random.nextLong(TIMING.minSuspicionNanos()));
              }
            }
            cluster.run(TIMING.minSuspicionNanos() + random.nextLong(5 * SECOND) + 2 * SECOND);
          }
          assertEquals(List.of(), cluster.traced(Trace.SERVER_DEAD), "false-death");
          if (!cluster.traced(Trace.SUSPICION_REFUTED).isEmpty()) {
            runs.mark("refuted");
          }
        });
    runs.assertMarks("refuted");
  }

  @Test
  void afterAnyFaultsAllOpinionsAreRightWithinTheBound() {
    runs.run(300, random -> faultsThenCalm(random, new Bug() {}));
    runs.assertMarks("dead at the end", "returned from the dead");
  }

  @Test
  void aServerThatRefutesWithoutAHigherIncarnationIsFoundOut() {
    assertFalseDeath(
        new Bug() {
          @Override
          public void onSend(int server, ByteBuffer datagram) {
            int own = Datagram.row(0, 0);
            long atBoot = Datagram.incarnation(datagram, own) >> 32 << 32;
            Datagram.putRow(datagram, own, server, atBoot, 0);
          }
        });
  }

  /** It has two guards: the boot counter, and refuting what is said of a higher incarnation. */
  @Test
  void aBootedServerThatBeginsAtZeroIsFoundOut() {
    long[] own = new long[10];
    assertFalseDeath(
        new Bug() {
          @Override
          public long bootCounter(long real) {
            return 0;
          }

          @Override
          public void onSend(int server, ByteBuffer datagram) {
            own[server] = Datagram.incarnation(datagram, Datagram.row(0, 0));
          }

          @Override
          public void onReceive(int server, ByteBuffer datagram) {
            for (int i = 0; i < Datagram.rows(datagram, 0); i++) {
              int row = Datagram.row(0, i);
              if (Datagram.server(datagram, row) == server
                  && Datagram.incarnation(datagram, row) > own[server]) {
                Datagram.putRow(datagram, row, 0, 0, 0);
              }
            }
          }
        });
  }

  private void assertFalseDeath(Bug bug) {
    AssertionError found =
        assertThrows(AssertionError.class, () -> runs.run(20, r -> faultsThenCalm(r, bug)));
    assertTrue(String.valueOf(found.getCause()).contains("false-death"), "" + found.getCause());
  }

  private void faultsThenCalm(Random random, Bug bug) {
    int size = 2 + random.nextInt(8);
    GossipCluster cluster = new GossipCluster(size, random);
    cluster.bug = bug;
    cluster.startAll();
    for (int i = 0; i < 20; i++) {
      strike(cluster, random);
      cluster.run(random.nextLong(10 * SECOND));
    }
    cluster.heal();
    cluster.run(15 * SECOND); // the last pause ends, and the last late datagram comes

    // Within n rounds a node pings each server, which refutes; within n more it has missed each
    // dead one. That one is dead after the longest suspicion, at the end of a round.
    long roundNanos = Gossip.MAX_SLOWDOWN * TIMING.intervalNanos();
    cluster.run(size * roundNanos);
    assertAll(cluster, true, State.ALIVE, "false-death");
    cluster.run((size + 2) * roundNanos + TIMING.maxSuspicionNanos());
    assertAll(cluster, false, State.DEAD, "death-seen");
    assertAll(cluster, true, State.ALIVE, "false-death");

    if (!cluster.servers.stream().allMatch(cluster::isRunning)) {
      runs.mark("dead at the end");
    }
    if (cluster.traced(Trace.SERVER_DEAD).stream()
        .anyMatch(one -> cluster.isRunning((int) one.first()))) {
      runs.mark("returned from the dead");
    }
  }

  private static void assertAll(GossipCluster cluster, boolean runs, State state, String check) {
    for (int server : cluster.servers) {
      if (cluster.isRunning(server) == runs) {
        assertTrue(cluster.allSay(server, state), check + " of server " + server);
      }
    }
  }

  private static void strike(GossipCluster cluster, Random random) {
    int server = 1 + random.nextInt(cluster.servers.size());
    switch (random.nextInt(8)) {
      case 0 -> cluster.kill(server);
      case 1, 2 -> cluster.start(server);
      case 3 -> cluster.cut(server, 1 + random.nextInt(cluster.servers.size()));
      case 4 -> cluster.isolate(server);
      case 5 -> cluster.heal();
      case 6 -> {
        cluster.lostPercent = random.nextInt(60);
        cluster.doubledPercent = random.nextInt(30);
        cluster.lateNanos = random.nextLong(15 * SECOND);
      }
      default -> {
        if (cluster.isRunning(server)) {
          cluster.pause(server, random.nextLong(15 * SECOND));
        }
      }
    }
  }
}
