package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Timing;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.wire.PeerFrame;
import org.junit.jupiter.api.Test;

/** A new replica starts from a fresh snapshot if the leader's log is much larger than the data. */
final class LearnerSnapshotTest {

  private static final String VALUE = "v".repeat(8_000);
  private static final int LONG_LOG_WRITES = 2_200;

  private final MiniCluster cluster =
      MiniCluster.elected(1, 1, Configs.SMALL.but().logBudgetBytes(1L << 30).build());
  private final MiniOperator operator = new MiniOperator(cluster);
  private final MiniServer leader = cluster.server(1);
  private final MiniClient client = operator.client(1);

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      client.write("k" + i % 10, i + VALUE);
    }
  }

  /** Adds a replica on a new server, under writes. */
  private MiniServer join() {
    MiniServer learner = operator.join(1);
    write(100);
    cluster.await(() -> learner.kernel.view(1).appliedIndex() > 0, "the new replica has a state");
    cluster.assertEqualReplicas(1);
    return learner;
  }

  @Test
  void aLongLogIsNotReadBack() {
    write(LONG_LOG_WRITES);
    assertEquals(0, leader.traced("SNAPSHOT_WRITTEN 1"));

    assertEquals(1, join().traced("SNAPSHOT_FETCHED 1"));
    assertEquals(0, leader.traced("LOG_READ_BACK 1"));
  }

  @Test
  void aPacedSnapshotArrivesWhole() {
    for (int key = 0; key < 400; key++) {
      client.write("large" + key, VALUE);
    }
    write(LONG_LOG_WRITES);

    assertEquals(1, join().traced("SNAPSHOT_LOADED 1"));
  }

  @Test
  void aLearnerWaitsLongerForMoreData() {
    for (int key = 0; key < 2_000; key++) {
      client.write("large" + key, VALUE); // 15 MiB
    }
    write(LONG_LOG_WRITES);
    leader.snapshotsHeld = true;
    MiniServer learner = operator.join(1);
    cluster.await(
        () -> leader.kernel.view(1).configuration().rows().size() == 2, "it is a learner");
    cluster.run((int) (40 * Timing.DEFAULT.electionTimeoutNanos() / 1_000_000));
    assertEquals(0, leader.traced("LOG_READ_BACK 1"));

    cluster.await(() -> learner.kernel.view(1).appliedIndex() > 0, "the log is sent at last");
  }

  @Test
  void aShortLogIsSent() {
    write(300);

    assertEquals(0, join().traced("SNAPSHOT_FETCHED 1"));
  }

  @Test
  void theLogIsSentIfTheSnapshotCannotBeSaved() {
    write(LONG_LOG_WRITES);
    leader.snapshotsHeld = true;

    assertEquals(0, join().traced("SNAPSHOT_FETCHED 1"));
  }

  @Test
  void theLogIsSentIfTheSnapshotCannotBeFetched() {
    write(LONG_LOG_WRITES);
    cluster.lose(PeerFrame.PIECE);

    assertEquals(0, join().traced("SNAPSHOT_FETCHED 1"));
    assertTrue(leader.traced("SNAPSHOT_WRITTEN 1") > 0);
  }
}
