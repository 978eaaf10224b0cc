package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.PeerFrame;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The audits of the flags that spare an idle node its background scans. */
final class WakeUpAuditTest {
  private final MiniCluster cluster = new MiniCluster(3, 2);
  private final MiniOperator operator = new MiniOperator(cluster);
  private final String first = cluster.keyOf(1, "k");
  private final String second = cluster.keyOf(2, "k");

  @BeforeEach
  void enable() {
    cluster.electAll();
    assertEquals("OK", operator.ask(1, new MapChange.EnableCrossPartitionTransactions()));
    cluster.run(100);
  }

  private static void assertViolates(String invariant, Kernel kernel) {
    assertBegins(
        invariant, "" + assertThrows(InvariantViolation.class, kernel::audit).getMessage());
  }

  @Test
  void findsAProxyThatNobodyPolls() {
    Kernel kernel = cluster.elect(2).kernel;
    MiniTransaction.run(operator.client(1), "GRANT " + first + " x #9000");
    MiniTransaction.run(operator.client(1), "LEASE " + first + "; PUT_LEASED " + second + " 1");
    kernel.audit();
    kernel.services().workspace().mayHaveProxies = false;
    assertViolates("a node with a proxy polls", kernel);
  }

  @Test
  void findsAnIntentThatNobodyScans() {
    Kernel kernel = cluster.elect(2).kernel;
    MiniClient client = operator.client(cluster.elect(1).node);
    MiniTransaction.send(client, "PUT " + first + " a; PUT " + second + " b");
    cluster.fate = (_, _, frame) -> PeerFrame.group(frame, 0) == 1 ? 0 : 1;
    cluster.run(20);
    kernel.audit();
    kernel.services().workspace().mayHaveTxnRecords = false;
    assertViolates("a node with records scans them", kernel);
  }
}
