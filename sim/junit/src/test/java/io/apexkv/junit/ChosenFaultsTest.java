package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.UnknownOutcomeException;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import java.util.Optional;

/** A fault that a test asks for strikes, and stays. */
class ChosenFaultsTest {

  @ApexTest
  void aWriteIsAppliedButUnknown(ApexClient client, SimulatedCluster cluster) {
    cluster.loseAnswersToNextWrite();
    assertEquals(Optional.empty(), client.get("k"));
    assertThrows(UnknownOutcomeException.class, () -> client.put("k", "v"));
    assertEquals(Optional.of("v"), client.get("k"));
    client.put("k", "w");
  }

  @ApexTest
  void itemsAndPagesLoseTheirAnswersToo(ApexClient client, SimulatedCluster cluster) {
    client.put("k", "v");
    assertAskedTwice(cluster, () -> client.getItem("k"));
    assertAskedTwice(cluster, () -> client.scanPage(1, Scan.all()));
  }

  private static void assertAskedTwice(SimulatedCluster cluster, Runnable request) {
    long start = cluster.nowNanos();
    request.run();
    long usual = cluster.nowNanos() - start;
    cluster.loseNextAnswer();
    request.run();
    assertTrue(cluster.nowNanos() - start - usual > 2 * usual);
  }

  @ApexTest
  void killLeaderWaitsForOne(SimulatedCluster cluster) {
    cluster.killLeader();
    cluster.killLeader();
    assertThrows(IllegalStateException.class, cluster::killLeader, "one of three is left");
  }

  @ApexTest(seeds = 3, faults = Faults.ALL)
  void otherFaultsDoNotRepairThem(ApexClient client, SimulatedCluster cluster) {
    cluster.kill(1);
    cluster.pause(2);
    cluster.partitionClients(3);
    for (int i = 0; i < 15; i++) {
      assertThrows(FailedException.class, client::ping);
    }
  }

  @ApexTest(groups = 16, servers = 5)
  void aTransactionMaySpanGroups(ApexClient client, SimulatedCluster cluster) {
    Transaction spread = new Transaction();
    for (int i = 0; i < 8; i++) {
      client.put("k" + i, "v");
      spread.put("k" + i, "w");
    }
    assertTrue(client.transact(spread).succeeded());
    assertEquals("w", client.get("k7").orElseThrow());
    assertTrue(client.transact(new Transaction().put("{k}1", "v").put("{k}2", "v")).succeeded());
    assertTrue(cluster.leader(16) > 0);
  }
}
