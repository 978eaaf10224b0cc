package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader slows its writes down for a peer that lives and falls behind, and for no other. */
@Tag("full")
final class LaggingPeerTest {
  private static final String VALUE = "v".repeat(2_000);
  private static final Limits LIMITS =
      Configs.SMALL
          .but()
          .keptLogBytes(256 << 10)
          .tailBytes(256 << 10)
          .logBudgetBytes(16 << 20)
          .build();

  private final MiniCluster cluster = new MiniCluster(3, 1, LIMITS);
  private final MiniServer leader = cluster.elect(1);
  private final MiniServer slow = cluster.follower(1);
  private final MiniClient client = MiniClient.ordered(cluster, leader, 1);
  private int underWay;

  /**
   * Writes for a while, with four requests under way. Returns how many were answered.
   *
   * @param diskMillis the follower's disk ends its operations so seldom
   */
  private int write(int millis, int diskMillis) {
    int written = 0;
    for (int milli = 1; milli <= millis; milli++) {
      slow.diskHeld = milli % diskMillis != 0;
      for (; underWay < 4; underWay++) {
        client.put("k", VALUE);
      }
      cluster.step();
      for (; client.hasAnswer(); underWay--, written++) {
        assertEquals("OK", client.text());
      }
    }
    return written;
  }

  private long gap() {
    return leader.kernel.view(1).commitIndex() - slow.kernel.view(1).durableIndex();
  }

  @Test
  void aSlowPeerCatchesUpUnderLoad() {
    write(1_000, 60);
    assertTrue(gap() > 200, "it falls behind: " + gap());
    for (int round = 0; gap() > 100; round++) {
      assertTrue(round < 20, "it is still behind by " + gap());
      assertTrue(write(300, 60) > 30, "writes go on");
    }
    assertEquals(0, leader.traced("PEER_TOO_SLOW"));
  }

  @Test
  void aPeerThatIsFarTooSlowLeavesATenthAndIsReported() {
    int former = write(500, 400);
    write(3_000, 400);
    assertTrue(leader.traced("PEER_TOO_SLOW 0 " + slow.node) > 0);
    assertTrue(write(800, 400) >= former / 10);
  }

  @Test
  void neitherAHealthyNorAStalledNorACutOffPeerSlowsAnybody() {
    write(600, 1);
    write(2_000, Integer.MAX_VALUE);
    cluster.isolate(slow);
    write(600, 1);
    assertEquals(0, leader.traced("PEER_LAGS"));
  }
}
