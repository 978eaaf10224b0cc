package io.apexkv.kernel.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.wire.HeartbeatRow;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A flush visits the groups to which something happened, and no others. */
class ActiveGroupsTest {

  private static final int GROUPS = 30;

  private final TestNode node =
      new TestNode(1, 3, GROUPS, TestNode.LIMITS, new LogDisk(GROUPS), 42, 0);

  private List<Integer> active() {
    List<Integer> places = new ArrayList<>();
    GroupSet active = node.groups.active();
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      places.add(place);
    }
    return places;
  }

  @Test
  void idleGroupsAreNotVisited() {
    node.flush();
    assertEquals(List.of(), active());
    node.flush();
    assertEquals(List.of(), active());
  }

  @Test
  void aVacantGroupKeepsItsTermAndNeverCampaigns() {
    Group dropped = node.group(7);
    dropped.onVote(node.nowNanos, node.from(7, 1), 5, 0, 0, false);
    node.flush();
    node.diskDone();
    dropped.drain(node.nowNanos);
    Group vacant = node.groups.vacate(node.nowNanos, dropped);
    assertSame(vacant, node.groups.find(7));
    assertEquals(0, vacant.view().replica());
    assertEquals(5, vacant.view().term());
    node.elapse(2_000 * TestNode.MILLI);
    assertEquals(2 * (GROUPS - 1), node.flush().size(), "each of the others asks for votes");
    assertEquals(Role.FOLLOWER, vacant.view().role());
  }

  @Test
  void aGroupIsVisitedUntilItHasSaidAll() {
    node.flush();
    node.group(7).onVote(node.nowNanos, node.from(7, 1), 5, 0, 0, false);
    assertEquals(List.of(6), active());
    assertEquals(List.of(), node.flushed(), "its vote is not durable");
    assertEquals(List.of(), active(), "until the disk has it, there is nothing to do");
    node.diskDone();
    assertEquals(List.of(6), active());
    assertEquals(1, node.flushed().size());
    assertEquals(List.of(), active());
  }

  @Test
  void aGroupWhoseMessageFoundNoRoomIsVisitedAgain() {
    node.flush();
    node.outbox.peerUp(2); // without credit
    node.group(7).onPreVote(node.nowNanos, node.from(7, 1), 5, 0, 0, false);
    assertEquals(List.of(), node.flushed());
    assertEquals(List.of(6), active());
    node.outbox.sendSpace(2, 1 << 20);
    assertEquals(1, node.flushed().size());
    assertEquals(List.of(), active());
  }

  @Test
  void aHeartbeatWithoutNewsIsAnsweredWithoutAVisit() {
    heartbeat(5, 0);
    node.flush();
    node.diskDone();
    node.flush();
    for (int i = 0; i < 20; i++) { // longer than any election timeout
      node.elapse(30 * TestNode.MILLI);
      node.flush();
      heartbeat(5, 0);
      assertEquals(List.of(), active());
      assertTrue(node.flushed().toString().contains("HEARTBEAT_ANSWER"));
      assertEquals(2, node.group(7).leaderNode());
    }
    heartbeat(5, 1);
    assertEquals(List.of(6), active(), "a new round of reads is news");
    node.flush();
    heartbeat(6, 1);
    assertEquals(6, node.group(7).view().term());
  }

  /** From node 2, for group 7. */
  private void heartbeat(long term, long readRound) {
    int bytes = PeerFrame.HEADER_BYTES + HeartbeatRow.BYTES;
    ByteBuffer frame = ByteBuffer.allocate(bytes);
    PeerFrame.putHeader(frame, 0, PeerFrame.HEARTBEAT, Configs.CLUSTER, 0, 2, 1, 0);
    HeartbeatRow.put(frame, PeerFrame.HEADER_BYTES, 7, 2, 1, term, 0, readRound);
    assertNull(node.groups.accept(node.nowNanos, 2, frame, 0, bytes));
  }

  /** Else a leader would promise memory that another group's log needs. */
  @Test
  void theFirstFlushAfterABootVisitsAll() {
    assertEquals(GROUPS, active().size());
    node.flush();
    assertEquals(List.of(), active());
  }

  /** A full disk takes an entry only if there is room for it behind those before it. */
  @Test
  void entriesOfAMessageCountOneAfterTheOther() {
    node.flush();
    List<Long> unstagedBytes = new ArrayList<>();
    node.room.asked = () -> unstagedBytes.add(node.groups.unstagedBytes());
    Scenario.append(node, Scenario.SECOND, 1, 0, 0, 1, 1, 1);
    long entryBytes = unstagedBytes.get(1);
    assertTrue(entryBytes > 0);
    assertEquals(List.of(0L, entryBytes, 2 * entryBytes), unstagedBytes);
  }

  @Test
  void timersOfIdleGroupsFireAllTheSame() {
    node.flush();
    node.elapse(2_000 * TestNode.MILLI);
    assertTrue(node.flush().size() >= GROUPS, "each asks for votes");
  }
}
