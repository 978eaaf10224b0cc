package io.apexkv.client.core;

import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.List;

/**
 * Chooses the node for each request in a quorum keyspace. Any node can coordinate it, so no leader
 * and no session is awaited. Calls go only to nodes that are connected; the others are tried in the
 * background.
 *
 * <p>Rendezvous hashing spreads the keys over these nodes. So one clock stamps the writes of a key
 * while nothing fails, also those of other clients. A key moves to a better node only when none of
 * its calls is pending, because a node keeps the order of one connection.
 */
final class Coordinators {

  /** How long other nodes are preferred to one that could not serve a request. */
  static final long SHUN_NANOS = 1_000_000_000L;

  private static final int KEY_LANES = 1024;

  /** What this asks of the core. */
  interface Core {
    /** Sends a call again after a pause. */
    void pause(Call call, String why);
  }

  /** Keys that share a node. */
  static final class KeyLane {
    private @Nullable NodeLink link;
    private int pendingCalls;
  }

  private final NodeLinks links;
  private final Core core;
  private final @Nullable KeyLane[] lanes = new KeyLane[KEY_LANES];

  /** Calls that wait for the first connection. */
  private CallQueue waiting = new CallQueue();

  private String trouble = "no node has answered";

  Coordinators(NodeLinks links, Core core) {
    this.links = links;
    this.core = core;
  }

  /** Sends a call now, or as soon as any node is connected. */
  void dispatch(Call call, long nowNanos) {
    int place = call.request.keyHash() & (KEY_LANES - 1);
    KeyLane lane = enter(call, place);
    NodeLink link = lane.link;
    if (link == null || link.state != NodeLink.State.CONNECTED || lane.pendingCalls == 1) {
      link = best(place, nowNanos);
      lane.link = link;
    }
    if (link != null && link.state == NodeLink.State.CONNECTED) {
      links.send(link, call, nowNanos);
    } else if (link != null) {
      waiting.addLast(call);
    } else {
      core.pause(call, trouble);
    }
  }

  private KeyLane enter(Call call, int place) {
    KeyLane lane = lanes[place];
    if (lane == null) {
      lane = new KeyLane();
      lanes[place] = lane;
    }
    if (call.lane == null) {
      call.lane = lane;
      lane.pendingCalls++;
    }
    return lane;
  }

  /** A connected link, else one that is being connected, else null. Connects all that it may. */
  private @Nullable NodeLink best(int place, long nowNanos) {
    List<NodeLink> all = links.all();
    NodeLink best = null;
    for (int i = 0; i < all.size(); i++) {
      NodeLink link = all.get(i);
      if (link.trusted && link.isUsable(nowNanos)) {
        links.connect(link, nowNanos);
        best = best == null || isBetter(link, best, place, nowNanos) ? link : best;
      }
    }
    return best;
  }

  private static boolean isBetter(NodeLink link, NodeLink other, int place, long nowNanos) {
    if (link.state != other.state) {
      return link.state == NodeLink.State.CONNECTED;
    }
    if (Math.max(link.shunnedUntilNanos, other.shunnedUntilNanos) > nowNanos) {
      return link.shunnedUntilNanos < other.shunnedUntilNanos;
    }
    return score(link, place) > score(other, place);
  }

  private static long score(NodeLink link, int place) {
    return Mix.mix64((long) link.address.hashCode() * KEY_LANES + place);
  }

  /** A node has answered a call with an error. */
  void refused(Call call, NodeLink link, String message, long nowNanos) {
    KeyLane lane = call.lane;
    // A stopping node is avoided after any call: a quorum write that meets the close can't retry.
    if (lane != null || ErrorWord.of(message) == ErrorWord.STOPPING) {
      link.shunnedUntilNanos = nowNanos + SHUN_NANOS;
    }
    if (lane != null && lane.link == link) {
      lane.link = null;
    }
  }

  /** A call has its outcome. */
  void ended(Call call) {
    if (call.lane != null) {
      call.lane.pendingCalls--;
    }
  }

  /** A connection was lost or could not be made. */
  void down(String why, long nowNanos) {
    trouble = why;
    dispatchWaiting(nowNanos);
  }

  /** The connections have changed. */
  void dispatchWaiting(long nowNanos) {
    if (!waiting.isEmpty()) {
      CallQueue calls = waiting;
      waiting = new CallQueue();
      for (Call call = calls.poll(); call != null; call = calls.poll()) {
        dispatch(call, nowNanos);
      }
    }
  }
}
