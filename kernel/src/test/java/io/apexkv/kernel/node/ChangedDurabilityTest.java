package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.kit.Configs;
import org.junit.jupiter.api.Test;

/** Doubt comes from the mode in which a node crashed, and not from the one that it starts with. */
class ChangedDurabilityTest {

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniServer leader = cluster.elect(1);
  private final MiniServer other = cluster.follower(1);

  private boolean isInDoubtAfterBoot(DurabilityMode mode) {
    cluster.fate = (sender, receiver, frame) -> receiver == other.node ? 0 : 1;
    other.config = Configs.with(other.config, mode);
    cluster.restart(other);
    cluster.run(20);
    return other.kernel.view(1).isInDoubt();
  }

  private void stopCleanly() {
    long before = other.traced("DRAINED");
    other.kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.await(() -> other.traced("DRAINED") > before, "it has ended its log");
  }

  @Test
  void doubtOutlivesCrashesAndCleanStopsUntilALeaderEndsIt() {
    assertFalse(isInDoubtAfterBoot(DurabilityMode.UNSAFE));
    assertTrue(isInDoubtAfterBoot(DurabilityMode.DURABLE));
    assertTrue(isInDoubtAfterBoot(DurabilityMode.DURABLE));
    stopCleanly();
    assertTrue(isInDoubtAfterBoot(DurabilityMode.DURABLE));

    long lastIndex = leader.kernel.view(1).lastIndex();
    cluster.fate = (sender, receiver, frame) -> 1;
    cluster.await(() -> !other.kernel.view(1).isInDoubt(), "the doubt ends");
    assertEquals(lastIndex, leader.kernel.view(1).lastIndex(), "without any write");
    cluster.run(5);
    assertFalse(isInDoubtAfterBoot(DurabilityMode.DURABLE));
  }

  @Test
  void aCleanStopLeavesNoDoubt() {
    assertFalse(isInDoubtAfterBoot(DurabilityMode.UNSAFE));
    stopCleanly();
    assertFalse(isInDoubtAfterBoot(DurabilityMode.UNSAFE));
  }
}
