package io.apexkv.kernel.raft;

import static io.apexkv.kernel.raft.Scenario.SECOND;
import static io.apexkv.kernel.raft.Scenario.TIMEOUT;
import static io.apexkv.kernel.raft.Scenario.accept;
import static io.apexkv.kernel.raft.Scenario.elected;
import static io.apexkv.kernel.raft.Scenario.fresh;
import static io.apexkv.kernel.raft.Scenario.withLog;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica that would serve clients badly leaves leading to others, if one of them can. */
class ReluctanceTest {

  private static Role role(TestNode node) {
    return node.group(1).view().role();
  }

  private static void disk(TestNode node, int level) {
    node.room.level = level;
    node.groups.onDisk(node.nowNanos);
  }

  private static void hangs(TestNode node, boolean hangs) {
    node.room.hangs = hangs;
    node.groups.onDisk(node.nowNanos);
  }

  /** An answer of node 2 to a heartbeat. */
  private static void answer(TestNode node, int diskLevel) {
    node.group(1).onHeartbeatAnswer(node.nowNanos, node.from(SECOND), 1, 0, 0, diskLevel, true);
  }

  @Test
  void itCampaignsAfterEightSilentElectionTimeoutsAndThenAsOftenAsOthers() {
    TestNode node = withLog(3, 1);
    disk(node, RoomLevel.SHORT);
    node.flush();
    node.elapse(8 * TIMEOUT - 1);
    assertEquals(Role.FOLLOWER, role(node));
    node.elapse(TIMEOUT);
    assertEquals(Role.PRE_CANDIDATE, role(node));
    node.flush();
    long wait = node.groups.nextDeadlineNanos() - node.nowNanos;
    assertEquals(1, wait / TIMEOUT);
  }

  @Test
  void itWaitsAsOthersDoWhenTheDiskWorksAgain() {
    TestNode node = withLog(3, 1);
    hangs(node, true);
    node.elapse(4 * TIMEOUT);
    hangs(node, false);
    node.flush();
    node.elapse(2 * TIMEOUT);
    assertEquals(Role.PRE_CANDIDATE, role(node));
  }

  @Test
  void aLeaderWhoseDiskHangsStaysUntilAFollowerCanTakeOver() {
    TestNode node = elected(fresh(3));
    finish(node);
    hangs(node, true);
    assertFalse(sendsTransfer(node));
    assertEquals(Role.LEADER, role(node));
    answer(node, RoomLevel.ENOUGH);
    assertTrue(sendsTransfer(node));
  }

  @Test
  void aLeaderWhoseMemoryOverflowsStaysUntilAFollowerCanTakeOver() {
    TestNode node = elected(fresh(3));
    finish(node);
    node.groups.setOverflows(node.nowNanos, true);
    assertFalse(sendsTransfer(node));
    assertEquals(Role.LEADER, role(node));
    answer(node, RoomLevel.ENOUGH);
    assertTrue(sendsTransfer(node));
  }

  @Test
  void aReplicaInDoubtNeitherTakesOverNorHurries() {
    for (boolean isInDoubt : new boolean[] {false, true}) {
      TestNode node = withLog(3, 1);
      if (isInDoubt) {
        node.groups.recoverInDoubt(List.of());
      }
      node.group(1).onHeartbeat(node.nowNanos, node.from(SECOND), 1, 0, 0);
      assertEquals(!isInDoubt, node.group(1).heartbeats().canTakeOver());
      node.group(1).onTransfer(node.nowNanos, node.from(SECOND), 1);
      assertEquals(!isInDoubt, node.flushed().toString().contains("PRE_VOTE"));
      node.groups.peerDown(node.nowNanos, 2);
      node.flush();
      node.elapse(TIMEOUT / 8);
      assertEquals(isInDoubt ? Role.FOLLOWER : Role.PRE_CANDIDATE, role(node));
    }
  }

  @Test
  void clientsCannotSpendTheLastRoomOfADiskOnElections() {
    TestNode node = elected(fresh(3));
    finish(node);
    answer(node, RoomLevel.SHORT);
    String refusal = node.group(1).leadershipTransfer().ask(node.nowNanos, 2, false);
    assertTrue(String.valueOf(refusal).startsWith("LOG_FULL"), refusal);
  }

  @Test
  void aLeaderThatIsAloneStaysSinceNobodyElseCouldLead() {
    TestNode node = elected(fresh(1));
    hangs(node, true);
    assertEquals(Role.LEADER, role(node));
  }

  @Test
  void aLeaderWithAFullDiskStaysUntilAFollowerWithRoomHasTheWholeLog() {
    TestNode node = elected(fresh(3));
    disk(node, RoomLevel.SHORT);
    answer(node, RoomLevel.ENOUGH);
    assertFalse(sendsTransfer(node), "that one could not be elected");
    finish(node);
    assertTrue(sendsTransfer(node));
  }

  @Test
  void itStaysIfTheFollowerIsNoBetter() {
    TestNode node = elected(fresh(3));
    disk(node, RoomLevel.SHORT);
    finish(node);
    answer(node, RoomLevel.SHORT);
    assertFalse(sendsTransfer(node));
  }

  /** Node 2 has the only entry, and the leader has applied it. */
  private static void finish(TestNode node) {
    accept(node, SECOND, 1);
    node.group(1).applied(1);
  }

  private static boolean sendsTransfer(TestNode node) {
    return node.flushed().contains("2: TRANSFER");
  }
}
