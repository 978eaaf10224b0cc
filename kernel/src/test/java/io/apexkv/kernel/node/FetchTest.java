package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.PeerFrame;
import org.junit.jupiter.api.Test;

/** Nodes that were away for longer than logs reach back get the state from another node. */
final class FetchTest {

  private static final int VALUE_BYTES = 1_000;
  private static final int BUDGET_BYTES = 2 << 20;

  /**
   * A snapshot after some 60 entries, and logs that forget what is before. Messages have less than
   * a block of a file, which a piece of a snapshot exceeds.
   */
  private static final Limits LIMITS =
      Configs.SMALL
          .but()
          .tailBytes(128 << 10)
          .appendBytes(1 << 10)
          .walSegmentBytes(64 << 10)
          .keptLogBytes(64 << 10)
          .logBudgetBytes(BUDGET_BYTES)
          .build();

  private final MiniCluster cluster = new MiniCluster(3, 1, LIMITS);
  private final MiniServer leader = cluster.elect(1);
  private final MiniServer lagging = cluster.follower(1);
  private final MiniServer other = cluster.server(6 - leader.node - lagging.node);

  private void write(MiniServer to, int client, int entries) {
    MiniClient writer = MiniClient.ordered(cluster, to, client);
    for (int i = 0; i < entries; i++) {
      writer.write("k" + i % 40, i + "v".repeat(VALUE_BYTES));
    }
  }

  /** One node falls so far behind that no log has its next entries. */
  private void lag() {
    write(leader, 1, 50);
    cluster.disconnect(lagging.node, leader.node);
    cluster.disconnect(lagging.node, other.node);
    long last = lagging.kernel.view(1).lastIndex();
    write(leader, 2, 400);
    assertTrue(leader.kernel.view(1).firstIndex() > last + 1, "the log is forgotten");
  }

  /** The number of pieces that are sent from now on is kept in the first element. */
  private int[] countPieces() {
    int[] pieces = new int[1];
    cluster.fate =
        (sender, receiver, frame) -> {
          pieces[0] += PeerFrame.kind(frame, 0) == PeerFrame.PIECE ? 1 : 0;
          return 1;
        };
    return pieces;
  }

  private void assertCaughtUp(int fetched) {
    cluster.assertEqualReplicas(1);
    assertEquals(fetched, lagging.traced("SNAPSHOT_FETCHED 1"));
    write(leader, 3, 10);
    cluster.assertEqualReplicas(1);
    for (MiniServer server : cluster.servers) {
      assertEquals("", server.halted);
      cluster.restart(server);
      cluster.elect(1);
    }
    cluster.assertEqualReplicas(1);
  }

  @Test
  void aNodeThatWasAwayForLongFetchesTheStateAndGoesOnFromThere() {
    lag();
    cluster.connectAll();
    assertCaughtUp(1);
    assertEquals(1, lagging.traced("LOG_GIVEN_UP 1"));
  }

  @Test
  void noFetchBeginsBeforeAFenceIsDurable() {
    cluster.run(1_000);
    lag();
    Payload users = new Payload().u64(0).raw(UserCodec.encode(UsersTest.withAdmin(UserTable.OPEN)));
    assertEquals("OK", MiniClient.ordered(cluster, leader, 4).ask(ClientCommand.SET_USERS, users));
    cluster.run(1_100);
    lagging.superblockHangs = true;
    int[] pieces = countPieces();
    cluster.connectAll();
    cluster.run(2_000);
    assertEquals(0, pieces[0]);
  }

  @Test
  void aFetchGoesOnAfterItsSourceLostTheLead() {
    lag();
    int[] pieces = countPieces();
    cluster.connectAll();
    cluster.await(() -> pieces[0] > 0, "the first piece");
    cluster.isolate(leader);
    cluster.electAnother(1, leader);
    cluster.healAll();
    cluster.assertEqualReplicas(1);
    assertEquals(1, lagging.traced("SNAPSHOT_FETCHED 1"));
    assertTrue(lagging.traces.stream().anyMatch(line -> line.endsWith(" " + leader.node)));
  }

  @Test
  void aLogWhoseBeginningIsInNoSnapshotGetsItsStateFromAPeer() {
    lag();
    leader.files.keySet().removeIf(file -> file.kind() == FileId.Kind.SNAPSHOT);
    cluster.restart(leader);
    cluster.await(() -> leader.traced("DAMAGE_REPAIRED 1") == 1, "the repair");
    assertEquals(1, leader.traced("SNAPSHOT_FETCHED 1"));
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
  }

  @Test
  void aFetchBeginsAnewAfterARestart() {
    lag();
    int[] pieces = countPieces();
    cluster.connectAll();
    cluster.await(() -> pieces[0] > 1, "pieces");
    cluster.restart(lagging);
    assertCaughtUp(1);
  }

  /** Found by seed 1750 with changes of membership: the node halted at every start. */
  @Test
  void aSnapshotMayReachTheDiskBeforeTheTermOfItsLastEntry() {
    lag();
    cluster.kill(leader);
    cluster.run(10);
    leader.isDead = false;
    leader.boot();
    cluster.await(() -> leader.kernel.bootId() != 0, "the end of the recovery");
    cluster.connect(leader.node, other.node);
    cluster.run(1_000);
    write(other, 3, 400);
    lagging.logHangs = true;
    cluster.connectAll();
    cluster.await(() -> lagging.traced("SNAPSHOT_FETCHED 1") == 1, "the snapshot");
    GroupView view = lagging.kernel.view(1);
    assertTrue(view.durableTerm() < view.termAt(view.lastIndex()));
    lagging.logHangs = false;
    cluster.restart(lagging);
    cluster.assertEqualReplicas(1);
  }

  /** The follower answers heartbeats, but no entry reaches it. */
  private void delayEntries() {
    cluster.fate =
        (sender, receiver, frame) ->
            receiver == lagging.node && PeerFrame.kind(frame, 0) == PeerFrame.APPEND ? 0 : 1;
  }

  @Test
  void theLogBehindAFetchedSnapshotStaysUntilTheFollowerHasIt() {
    lag();
    cluster.connectAll();
    cluster.assertEqualReplicas(1);
    delayEntries();
    cluster.run(1_000);
    long saved = leader.traced("SNAPSHOT_WRITTEN");
    write(leader, 4, 200);
    assertTrue(leader.traced("SNAPSHOT_WRITTEN") > saved + 2, "snapshots cover that log");
    cluster.healAll();
    assertCaughtUp(1);
  }

  @Test
  void aFollowerThatTakesNothingDoesNotUseUpTheBudget() {
    delayEntries();
    write(leader, 1, 1_500);
    assertTrue(leader.bytesOf(FileId.Kind.WAL) <= BUDGET_BYTES);
  }

  @Test
  void aSourceSavesADamagedSnapshotAgain() {
    lag();
    cluster.run(100);
    leader.files.forEach(
        (file, bytes) -> {
          if (file.kind() == FileId.Kind.SNAPSHOT) {
            bytes[20_000] ^= 1;
          }
        });
    cluster.connectAll();
    assertCaughtUp(1);
    assertEquals(1, leader.traced("SNAPSHOT_DAMAGED 1"));
  }

  @Test
  void aFullDiskSaysOnceThatItCannotFetch() {
    lag();
    lagging
        .files
        .keySet()
        .removeIf(
            file ->
                !file.equals(lagging.kernel.snapshots().files().newestFile(1))
                    && file.kind() == FileId.Kind.SNAPSHOT);
    lagging.largestFileBytes = 0;
    cluster.restart(lagging);
    cluster.run(3_000);
    assertEquals(1, lagging.traced("SNAPSHOT_WITHOUT_ROOM 1"));
    lagging.largestFileBytes = Long.MAX_VALUE;
    assertCaughtUp(1);
  }

  @Test
  void aFetchGoesOnAfterASecondWithoutConnectionUnderLoad() {
    lag();
    cluster.run(100); // no save is under way

    int[] pieces = countPieces();
    cluster.connectAll();
    cluster.await(() -> pieces[0] > 2, "pieces");
    cluster.disconnect(lagging.node, leader.node);
    write(leader, 4, 100);
    cluster.run(1_000);
    cluster.connectAll();
    assertCaughtUp(1);
    assertEquals(0, lagging.traced("FETCH_ABANDONED"));
    assertTrue(pieces[0] <= 13, "of 11 pieces, only those under way came twice: " + pieces[0]);
  }
}
