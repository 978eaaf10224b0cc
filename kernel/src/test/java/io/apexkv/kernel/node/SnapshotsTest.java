package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.raft.GroupView;
import org.junit.jupiter.api.Test;

/** Nodes save the state of their groups while they serve, and begin with it after a restart. */
final class SnapshotsTest {

  private static final int VALUE_BYTES = 1_000;

  /** A snapshot after some 60 entries. */
  private static final Limits LIMITS =
      Configs.SMALL.but().tailBytes(128 << 10).keptLogBytes(64 << 10).build();

  private static void write(MiniClient client, int entries) {
    for (int i = 0; i < entries; i++) {
      client.write("k" + i % 40, i + "v".repeat(VALUE_BYTES));
    }
  }

  @Test
  void aRestartedNodeLoadsItsStateAndAppliesOnlyWhatIsBehindIt() {
    MiniCluster cluster = MiniCluster.elected(1, 1, LIMITS);
    MiniServer server = cluster.server(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    long session = client.newSession();
    client.command(1, session, 1, 1, "once", "1");
    assertEquals("OK", client.text());
    write(client, 600);
    assertTrue(server.traced("SNAPSHOT_WRITTEN 1") > 3, "snapshots: " + server.traces);
    long digest = server.digest(1);

    cluster.restart(server);
    cluster.elect(1);
    client = new MiniClient(cluster, server, 1);
    client.get("k599");
    client.text();
    assertEquals(1, server.traced("SNAPSHOT_LOADED 1"));
    assertEquals(digest, server.digest(1));
    assertTrue(server.traced("LOG_READ_BACK 1") < 3, "nearly all was in the snapshot");

    client.write("once", "2");
    client.command(1, session, 1, 1, "once", "1");
    assertEquals("OK", client.text());
    assertEquals(
        "2", client.read("once"), "a command from before the snapshot is not applied again");
  }

  @Test
  void allGroupsAreSavedAndLoadedAndStayEqual() {
    MiniCluster cluster = MiniCluster.elected(3, 3, LIMITS);
    write(MiniClient.ordered(cluster, cluster.server(1), 1), 900);
    long[] digests = new long[4];
    for (int group = 1; group <= 3; group++) {
      cluster.assertEqualReplicas(group);
      digests[group] = cluster.server(1).digest(group);
      assertTrue(cluster.server(2).traced("SNAPSHOT_WRITTEN " + group) > 0, "group " + group);
    }
    for (MiniServer server : cluster.servers) {
      cluster.restart(server);
    }
    for (int group = 1; group <= 3; group++) {
      cluster.elect(group);
      cluster.assertEqualReplicas(group);
      assertEquals(digests[group], cluster.server(1).digest(group));
      assertEquals(1, cluster.server(3).traced("SNAPSHOT_LOADED " + group));
    }
    write(MiniClient.ordered(cluster, cluster.server(1), 2), 300);
    for (int group = 1; group <= 3; group++) {
      cluster.assertEqualReplicas(group);
    }
  }

  @Test
  void restartsDoNotPutTheNextSnapshotOff() {
    MiniCluster cluster = MiniCluster.elected(1, 1, LIMITS);
    MiniServer server = cluster.server(1);
    boolean isSaved = false;
    for (int life = 0; life < 4; life++) {
      write(new MiniClient(cluster, server, 1), 6); // less than is kept, in batches of 4 KiB
      cluster.run(20);
      isSaved |= server.traced("SNAPSHOT_WRITTEN 1") > 0;
      cluster.restart(server);
      cluster.elect(1);
    }
    assertTrue(isSaved);
  }

  @Test
  void anIdleGroupIsSavedOnce() {
    MiniCluster cluster = MiniCluster.elected(1, 2, LIMITS);
    MiniServer server = cluster.server(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    String busy = "k";
    while (cluster.groupOf(busy) != 2) {
      busy += "k";
    }
    for (int i = 0; i < 400; i++) {
      client.write(busy, "v".repeat(VALUE_BYTES));
    }
    assertTrue(server.traced("SNAPSHOT_WRITTEN 2") > 2);
    assertEquals(1, server.traced("SNAPSHOT_WRITTEN 1"));
  }

  /** Otherwise what the entries change would use up memory without a bound. */
  @Test
  void entriesWaitWhileTheSnapshotHasNoMemoryForWhatTheyChange() {
    MiniCluster cluster = new MiniCluster(3, 1, LIMITS.but().maxValueBytes(8 << 10).build());
    MiniServer leader = cluster.elect(1);
    MiniServer follower = cluster.follower(1);
    MiniClient client = new MiniClient(cluster, leader, 1);
    String value = "v".repeat(8 << 10);
    for (int i = 0; i < 500; i++) {
      follower.snapshotsHeld = i >= 100; // when there is more than memory holds of a snapshot
      client.write("k" + i % 50, value);
    }
    cluster.run(100);
    GroupView view = follower.kernel.view(1);
    assertTrue(view.appliedIndex() < view.commitIndex(), "it waits at " + view.appliedIndex());
    assertEquals(0, follower.traced("MEMORY_OVERFLOWS"), "not for want of memory for values");
    follower.snapshotsHeld = false;
    cluster.assertEqualReplicas(1);
    assertTrue(follower.traced("SNAPSHOT_WRITTEN 1") > 0);
    cluster.restart(follower);
    cluster.assertEqualReplicas(1);
  }
}
