package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Time in which a node could not listen is no silence of others. */
final class MissedTimeTest {

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniServer leader = cluster.elect(1);

  /** No server runs for so long, as on a machine that is suspended. */
  private void freeze(int millis) {
    cluster.now += millis * MiniCluster.MILLI;
    for (MiniServer server : cluster.servers) {
      server.kernel.time(cluster.now, server.wallMillis());
      server.kernel.missed(cluster.now, millis * MiniCluster.MILLI);
      server.kernel.flush(cluster.now);
    }
  }

  @Test
  void nobodyCampaignsOrStepsDownAndNoDiskHangs() {
    cluster.run(100);
    MiniClient client = new MiniClient(cluster, leader, 1);
    client.put("k", "v");
    leader.kernel.flush(cluster.now);
    for (MiniServer server : cluster.servers) {
      server.traces.clear();
    }
    freeze(2_000);
    cluster.run(500);
    assertEquals("OK", client.text());
    for (MiniServer server : cluster.servers) {
      for (String event : new String[] {"PRE_CANDIDATE", "QUORUM_LOST", "DISK_HANGS"}) {
        assertEquals(0, server.traced(event), event + " on node " + server.node);
      }
    }
  }

  @Test
  void nodesThatMissMostOfTheTimeStillNoticeALoss() {
    cluster.isolate(leader);
    for (int batch = 0; batch < 20; batch++) {
      freeze(500);
      cluster.run(45);
    }
    assertEquals(1, leader.traced("QUORUM_LOST"));
    assertTrue(cluster.leader(1) != null && cluster.leader(1) != leader);
  }
}
