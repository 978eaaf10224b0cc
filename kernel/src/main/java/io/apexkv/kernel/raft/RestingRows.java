package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.wire.HeartbeatRow;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The rows of heartbeats that groups at {@link Rest} exchange with each peer. They are the same in
 * every interval. So a row is copied from the last one, and one that comes is compared with the
 * last one. That reads a few arrays in order. To ask a group would read a dozen objects, which have
 * all left the processor's cache since the last interval.
 */
final class RestingRows {
  /** A row for some of the groups, by place. */
  private static final class Rows {
    private static final int WORDS = HeartbeatRow.BYTES / Long.BYTES;

    final GroupSet places = new GroupSet();
    private long[] words = {};

    void keep(int place, ByteBuffer buffer, int row) {
      if (words.length <= place * WORDS) {
        words = Arrays.copyOf(words, 2 * (place + 1) * WORDS);
      }
      for (int i = 0; i < WORDS; i++) {
        words[place * WORDS + i] = buffer.getLong(row + i * Long.BYTES);
      }
      places.add(place);
    }

    void put(int place, ByteBuffer buffer, int row) {
      for (int i = 0; i < WORDS; i++) {
        buffer.putLong(row + i * Long.BYTES, words[place * WORDS + i]);
      }
    }

    boolean isSame(int place, ByteBuffer buffer, int row) {
      long difference = 0;
      for (int i = 0; i < WORDS; i++) {
        difference |= words[place * WORDS + i] ^ buffer.getLong(row + i * Long.BYTES);
      }
      return difference == 0;
    }
  }

  /** What passes between this node and one peer. */
  private static final class Line {
    final Rows said = new Rows();
    final Rows heard = new Rows();

    /** By place: whose row was heard. */
    Replica[] senders = {};
  }

  private final GroupSet active;
  private final GroupSet answering;
  private final TimerQueue timers;
  private final LongMap<Line> lines = new LongMap<>();

  /** The groups of which any line has a row. */
  private final GroupSet known = new GroupSet();

  /** By place, once a row was heard: how long it puts the group's timer off. */
  private long[] waitNanos = {};

  /** Likewise the group's standing if it follows, and null if it leads. */
  private @Nullable Standing[] followers = {};

  RestingRows(GroupSet active, GroupSet answering, TimerQueue timers) {
    this.active = active;
    this.answering = answering;
    this.timers = timers;
  }

  /** A group's rest has ended. */
  void forget(int place) {
    if (known.contains(place)) {
      known.remove(place);
      if (place < followers.length) {
        followers[place] = null;
      }
      for (int entry = lines.first(); entry >= 0; entry = lines.next(entry)) {
        lines.valueAt(entry).said.places.remove(place);
        lines.valueAt(entry).heard.places.remove(place);
      }
    }
  }

  void peerDown(int peer) {
    lines.remove(peer);
  }

  /** Notes the row that a group at rest has written for a peer. */
  void said(int peer, int place, ByteBuffer buffer, int row) {
    lineOf(peer).said.keep(place, buffer, row);
    known.add(place);
  }

  /** Writes the group's last row for a peer again; false if it may have something else to say. */
  boolean sayAgain(int peer, int place, ByteBuffer buffer, int row) {
    Line line = lines.get(peer);
    if (line == null || !holds(line.said, place)) {
      return false;
    }
    line.said.put(place, buffer, row);
    return true;
  }

  /**
   * Notes a row without news, which has put the group's timer off by so much.
   *
   * @param follower the group's standing; null if it leads
   */
  void heard(
      Replica from,
      int place,
      @Nullable Standing follower,
      long nanos,
      ByteBuffer buffer,
      int row) {
    Line line = lineOf(from.node());
    if (line.senders.length <= place) {
      line.senders = Arrays.copyOf(line.senders, 2 * (place + 1));
    }
    if (waitNanos.length <= place) {
      waitNanos = Arrays.copyOf(waitNanos, 2 * (place + 1));
      followers = Arrays.copyOf(followers, waitNanos.length);
    }
    line.heard.keep(place, buffer, row);
    line.senders[place] = from;
    waitNanos[place] = nanos;
    followers[place] = follower;
    known.add(place);
  }

  /** Does with a row what {@link Rest} did with the last one, if it is the same; else false. */
  boolean hearAgain(long nowNanos, int peer, int kind, int place, ByteBuffer buffer, int row) {
    Line line = lines.get(peer);
    if (line == null || !holds(line.heard, place) || !line.heard.isSame(place, buffer, row)) {
      return false;
    }
    Standing follower = followers[place];
    if ((follower != null) != (kind == PeerFrame.HEARTBEAT)) {
      return false;
    }
    if (follower == null) {
      line.senders[place].heardNanos = nowNanos;
    } else {
      follower.heardLeader(nowNanos, waitNanos[place]);
      if (HeartbeatRow.receiver(buffer, row) != Replicas.NONE) {
        line.senders[place].heartbeatOwed = true;
        answering.add(place);
      }
    }
    // A timer that fires too early is set again. So it need not move with each row.
    if (timers.deadlineNanos(place) - nowNanos < waitNanos[place] / 2) {
      timers.set(place, nowNanos + waitNanos[place]);
    }
    return true;
  }

  /** Whether a group has heard its leader at rest, and so owes nobody else an answer. */
  boolean follows(int place) {
    return place < followers.length && followers[place] != null && !active.contains(place);
  }

  /** That leader if it is on this peer, else null. */
  @Nullable
  Replica leaderOn(int peer, int place) {
    Line line = lines.get(peer);
    return line != null && holds(line.heard, place) ? line.senders[place] : null;
  }

  private boolean holds(Rows rows, int place) {
    return rows.places.contains(place) && !active.contains(place);
  }

  private Line lineOf(int peer) {
    Line line = lines.get(peer);
    if (line == null) {
      line = new Line();
      lines.put(peer, line);
    }
    return line;
  }
}
