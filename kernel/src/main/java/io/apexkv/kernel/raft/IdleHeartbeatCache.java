package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.wire.HeartbeatRow;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Caches the heartbeat rows that idle groups (see {@link Rest}) exchange with each peer. Rows
 * repeat every interval, so outgoing rows are copied from the cache, and incoming rows are compared
 * with it. This reads a few arrays sequentially, where visiting a group would miss the CPU cache on
 * a dozen objects.
 */
final class IdleHeartbeatCache {
  /** At most one cached row per group, indexed by the group's place. */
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

  /** The rows exchanged with one peer. */
  private static final class PeerRows {
    final Rows sent = new Rows();
    final Rows received = new Rows();

    /** By place: the sender of the received row. */
    Replica[] senders = {};
  }

  private final GroupSet active;
  private final GroupSet answering;
  private final TimerQueue timers;
  private final LongMap<PeerRows> peers = new LongMap<>();

  /** The groups that have a cached row for any peer. */
  private final GroupSet known = new GroupSet();

  /** By place: how far a received row postpones the group's timer. */
  private long[] waitNanos = {};

  /** By place: the group's standing if it follows, and null if it leads. */
  private @Nullable Standing[] followers = {};

  IdleHeartbeatCache(GroupSet active, GroupSet answering, TimerQueue timers) {
    this.active = active;
    this.answering = answering;
    this.timers = timers;
  }

  /** Invalidates the rows of a group that is no longer idle. */
  void forget(int place) {
    if (known.contains(place)) {
      known.remove(place);
      if (place < followers.length) {
        followers[place] = null;
      }
      for (int entry = peers.first(); entry >= 0; entry = peers.next(entry)) {
        peers.valueAt(entry).sent.places.remove(place);
        peers.valueAt(entry).received.places.remove(place);
      }
    }
  }

  void peerDown(int peer) {
    peers.remove(peer);
  }

  /** Caches the row that an idle group has written for a peer. */
  void sent(int peer, int place, ByteBuffer buffer, int row) {
    rowsOf(peer).sent.keep(place, buffer, row);
    known.add(place);
  }

  /** Writes the group's cached row for a peer; false if it may be stale. */
  boolean resend(int peer, int place, ByteBuffer buffer, int row) {
    PeerRows line = peers.get(peer);
    if (line == null || !holds(line.sent, place)) {
      return false;
    }
    line.sent.put(place, buffer, row);
    return true;
  }

  /**
   * Caches a received row that only postponed the group's timer by {@code nanos}.
   *
   * @param follower the group's standing; null if it leads
   */
  void received(
      Replica from,
      int place,
      @Nullable Standing follower,
      long nanos,
      ByteBuffer buffer,
      int row) {
    PeerRows line = rowsOf(from.node());
    if (line.senders.length <= place) {
      line.senders = Arrays.copyOf(line.senders, 2 * (place + 1));
    }
    if (waitNanos.length <= place) {
      waitNanos = Arrays.copyOf(waitNanos, 2 * (place + 1));
      followers = Arrays.copyOf(followers, waitNanos.length);
    }
    line.received.keep(place, buffer, row);
    line.senders[place] = from;
    waitNanos[place] = nanos;
    followers[place] = follower;
    known.add(place);
  }

  /** If a row equals the cached one, repeats what {@link Rest} did for it; else returns false. */
  boolean receiveRepeated(
      long nowNanos, int peer, int kind, int place, ByteBuffer buffer, int row) {
    PeerRows line = peers.get(peer);
    if (line == null || !holds(line.received, place) || !line.received.isSame(place, buffer, row)) {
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

  /**
   * Whether a group is an idle follower with a cached heartbeat, and so answers only its leader.
   */
  boolean follows(int place) {
    return place < followers.length && followers[place] != null && !active.contains(place);
  }

  /** The idle follower's leader if it is on this peer, else null. */
  @Nullable
  Replica leaderOn(int peer, int place) {
    PeerRows line = peers.get(peer);
    return line != null && holds(line.received, place) ? line.senders[place] : null;
  }

  private boolean holds(Rows rows, int place) {
    return rows.places.contains(place) && !active.contains(place);
  }

  private PeerRows rowsOf(int peer) {
    PeerRows line = peers.get(peer);
    if (line == null) {
      line = new PeerRows();
      peers.put(peer, line);
    }
    return line;
  }
}
