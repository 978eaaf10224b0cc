package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.wire.HeartbeatRow;
import io.apexkv.kernel.wire.PeerFrame;

/**
 * Heartbeats of all groups that this node leads, one frame a peer, and the answers to those of
 * others, likewise: many idle groups cost one message an interval, not one each.
 *
 * <p>A server without a replica of a group gets its row too, so that it knows the leader.
 *
 * <p>A heartbeat also goes out between intervals, with the rows of those groups alone that have a
 * new round of reads or a commit to announce.
 */
final class Heartbeats {

  private final GroupRegistry groups;
  private final GroupSet active;
  private final GroupSet answering;
  private final GroupSet led;

  private final int node;

  private final long intervalNanos;
  private final Outbox outbox;

  /** When everyone is due again; NONE while this node leads nothing. */
  private long dueNanos = TimerQueue.NONE;

  /** Whether this node's memory for values is nearly used up, as its answers tell. */
  private boolean memoryIsShort;

  /** How many intervals are over, and by peer the last one for which its frame had room. */
  private long intervals;

  private final LongLongMap sentIntervals = new LongLongMap(0);

  Heartbeats(GroupRegistry groups, RaftNode node) {
    this.groups = groups;
    active = node.active();
    answering = node.answering();
    led = node.led();

    this.node = node.config().node();

    intervalNanos = node.config().timing().heartbeatNanos();
    outbox = node.outbox();
  }

  long nextDeadlineNanos() {
    return dueNanos;
  }

  /** Leaders are told at once, since they admit more until they know. */
  void setMemoryIsShort(boolean isShort) {
    if (isShort != memoryIsShort) {
      memoryIsShort = isShort;
      GroupSet all = groups.all();
      for (int place = all.first(); place >= 0; place = all.next(place)) {
        groups.at(place).answerLeader();
      }
    }
  }

  /** Writes the answers that groups owe. */
  void sendAnswers() {
    answering.addAll(active);
    for (int peer : outbox.peers()) {
      if (!sendAnswers(peer)) {
        active.addAll(answering); // so that the next flush tries again
      }
    }
    answering.clear();
  }

  /** False if the frame found no room. */
  private boolean sendAnswers(int peer) {
    int rows = 0;
    for (int place = answering.first(); place >= 0; place = answering.next(place)) {
      rows += owed(place, peer) == null ? 0 : 1;
    }
    int row = rows == 0 ? Outbox.NO_ROOM : begin(peer, PeerFrame.HEARTBEAT_ANSWER, rows);
    if (row < 0) {
      return rows == 0;
    }
    for (int place = answering.first(); place >= 0; place = answering.next(place)) {
      Replica sender = owed(place, peer);
      if (sender != null) {
        putAnswer(groups.at(place), sender, row);
        row += HeartbeatRow.BYTES;
      }
    }
    outbox.end(rows * HeartbeatRow.BYTES);
    return true;
  }

  private void putAnswer(Group group, Replica sender, int row) {
    // A group rests only on a disk with free space, and a change of that ends its rest.
    boolean isUnchanged = sender.lastRow.isRepeated() && group.rest().rests();
    HeartbeatRow.putAnswer(
        outbox.buffer(),
        row,
        group.view().group(),
        group.view().replica(),
        sender.id(),
        group.view().term(),
        group.heartbeats().answeredRound(sender),
        group.heartbeats().memoryLevel(memoryIsShort),
        isUnchanged ? RoomLevel.ENOUGH : group.heartbeats().diskLevel(),
        group.heartbeats().canTakeOver());
    if (group.heartbeats().declines()) {
      HeartbeatRow.setDeclines(outbox.buffer(), row);
    }
    group.heartbeats().answered(sender);
  }

  /** The replica on a peer to which a group owes an answer, or null. */
  private @Nullable Replica owed(int place, int peer) {
    Group group = groups.at(place);
    if (!active.contains(place) && group.leaderNode() != peer) {
      return null; // it rests, and answers only its leader
    }
    Replica sender = group.replicas().newestOn(peer);
    return sender != null && group.heartbeats().owesAnswer(sender) ? sender : null;
  }

  /** Writes the rows of all led groups to every peer, if the interval is over. */
  void sendDue(long nowNanos) {
    if (led.isEmpty()) {
      dueNanos = TimerQueue.NONE;
      return;
    }
    if (dueNanos == TimerQueue.NONE) {
      dueNanos = nowNanos + intervalNanos; // a new leader's first append is its heartbeat
    } else if (nowNanos >= dueNanos) {
      dueNanos = nowNanos + intervalNanos;
      intervals++;
    }
    for (int peer : outbox.peers()) {
      if (sentIntervals.get(peer) < intervals && sendAll(peer)) {
        sentIntervals.put(peer, intervals);
      }
    }
  }

  /** Writes the rows of groups whose round of reads or announced commit no append has carried. */
  void sendRounds() {
    for (int peer : outbox.peers()) {
      int rows = 0;
      for (int place = active.first(); place >= 0; place = active.next(place)) {
        rows += wantsRow(groups.at(place), peer) ? 1 : 0;
      }
      int row = rows == 0 ? Outbox.NO_ROOM : begin(peer, PeerFrame.HEARTBEAT, rows);
      if (row < 0) {
        continue;
      }
      for (int place = active.first(); place >= 0; place = active.next(place)) {
        if (wantsRow(groups.at(place), peer)) {
          put(groups.at(place), peer, row);
          row += HeartbeatRow.BYTES;
        }
      }
      outbox.end(rows * HeartbeatRow.BYTES);
    }
  }

  private static boolean wantsRow(Group group, int peer) {
    Replica follower = group.replicas().onNode(peer);
    return follower != null && group.heartbeats().wantsRow(follower);
  }

  /** False if the frame found no room. */
  private boolean sendAll(int peer) {
    int rows = led.size();
    int row = begin(peer, PeerFrame.HEARTBEAT, rows);
    if (row < 0) {
      return false;
    }
    for (int place = led.first(); place >= 0; place = led.next(place)) {
      put(groups.at(place), peer, row);
      row += HeartbeatRow.BYTES;
    }
    outbox.end(rows * HeartbeatRow.BYTES);
    return true;
  }

  private void put(Group group, int peer, int row) {
    GroupView view = group.view();
    Replica follower = group.replicas().onNode(peer);
    if (follower == null) {
      HeartbeatRow.put(
          outbox.buffer(), row, view.group(), view.replica(), Replicas.NONE, view.term(), 0, 0);
    } else {
      HeartbeatRow.put(
          outbox.buffer(),
          row,
          view.group(),
          view.replica(),
          follower.id(),
          view.term(),
          group.heartbeats().commit(follower),
          group.heartbeats().readRound());
      group.heartbeats().sent(follower);
    }
  }

  private int begin(int peer, int kind, int rows) {
    return outbox.begin(peer, kind, 0, node, peer, 0, rows * HeartbeatRow.BYTES);
  }
}
