package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** What follows when connections to a leader close. */
final class QuickFailoverTest {

  /** Among these delays are those at which both followers campaign at the same moment. */
  @Test
  void oneElectionIsEnoughWhicheverFollowerNoticesLater() {
    for (int later = -30; later <= 30; later++) {
      MiniCluster cluster = new MiniCluster(3, 1);
      MiniServer leader = cluster.elect(1);
      int one = cluster.follower(1).node;
      int first = later < 0 ? one : 6 - leader.node - one;
      cluster.isolate(leader);
      cluster.disconnect(leader.node, first);
      cluster.run(Math.abs(later));
      cluster.disconnect(leader.node, 6 - leader.node - first);
      long noticed = cluster.now;
      MiniServer next = cluster.electAnother(1, leader);
      assertEquals(2, next.kernel.view(1).term(), "delay " + later);
      assertTrue(cluster.now - noticed <= 30 * MiniCluster.MILLI, "delay " + later);
    }
  }

  @Test
  void oneBrokenConnectionDeposesNobodyAndTheHurryEnds() {
    MiniCluster cluster = new MiniCluster(3, 1);
    MiniServer leader = cluster.elect(1);
    MiniServer follower = cluster.follower(1);
    cluster.disconnect(leader.node, follower.node);
    cluster.run(1500);
    assertEquals(leader, cluster.leader(1));
    assertEquals(1, follower.kernel.view(1).term());
    assertTrue(follower.traced("PRE_CANDIDATE") < 20);
  }
}
