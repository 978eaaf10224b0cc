package io.apexkv.client.core;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;

/** One node's address, and the connection to it if there is one. */
final class NodeLink {

  enum State {
    IDLE,

    /** Also while the node there is asked of which cluster it is. */
    CONNECTING,
    CONNECTED
  }

  /** Long enough for the other nodes to notice that a leader has died. */
  private static final long PARTITIONED_NANOS = 3_000_000_000L;

  /** Watch frames that arrive more slowly do not keep an unanswered call's connection open. */
  private static final long MIN_BYTES_PER_SECOND = 64 << 10;

  final int id;
  final String address;

  /**
   * Whether a node of the right cluster is there, as far as is known: for addresses that the user
   * gave, and for those that nodes tell if they call themselves by the address that was used. A
   * node behind a forwarded port tells addresses that mean nothing here, or somebody else.
   */
  boolean trusted;

  /** Whether the user gave this address. The others are what nodes call each other. */
  boolean isSeed;

  /** Whether a node of the right cluster has answered there, and still counts as reachable. */
  boolean hasAnswered;

  /**
   * While CONNECTING: the node has answered, and waits for the end of a {@link ClusterVerifier}.
   */
  boolean isHeld;

  /** When bytes last came, or calls began to be in flight. */
  long heardNanos;

  /** While it {@link #isSilent}: when the other nodes were last asked who leads. */
  long doubtedNanos = Long.MIN_VALUE;

  /** The transfer time of all watch frames so far. A {@link WatchStream} times its own requests. */
  long backlogNanos;

  /** When the last watch frame came. */
  long watchFrameNanos = Long.MIN_VALUE;

  /** When a frame was last seen on its way, in either direction. */
  long progressNanos = Long.MIN_VALUE;

  /** Not to be probed before. */
  long probeAtNanos = Long.MIN_VALUE;

  /** Until then, requests in quorum keyspaces rather go elsewhere. */
  long shunnedUntilNanos = Long.MIN_VALUE;

  State state = State.IDLE;

  /** The number of the connection; of no meaning while IDLE. */
  long connection;

  /** While CONNECTING: when that is given up. */
  long connectDeadlineNanos;

  /** Connections lost in a row without an answer between. */
  int failures;

  /** When the first and the last of those connections were lost. */
  long firstFailureNanos;

  long lastFailureNanos;

  /** Consecutive connections that the node closed with REFUSED, and its last message. */
  int refusals;

  String refusal = "";

  /** While IDLE: not to be connected before. */
  long retryAtNanos = Long.MIN_VALUE;

  /** Calls that go out as soon as it is CONNECTED. */
  final CallQueue waiting = new CallQueue();

  /**
   * Calls sent and not answered, by sequence, the oldest first. One that has ended without an
   * answer stays, for its silence counts against the connection.
   */
  LongMap<Call> inFlight = new LongMap<>();

  /** The second link to this address, for renewals: see {@link NodeLinks}. */
  @Nullable NodeLink bypass;

  /** The third one, for hedges. */
  @Nullable NodeLink spare;

  /** Set if this link is a bypass or a spare. */
  @Nullable NodeLink main;

  NodeLink(int id, String address, boolean trusted) {
    this.id = id;
    this.address = address;
    this.trusted = trusted;
  }

  /** Another node follows it. If connections to it keep failing, only this client is cut off. */
  void namedAsLeader() {
    if (failures > 0
        && refusals == 0
        && lastFailureNanos - firstFailureNanos >= PARTITIONED_NANOS) {
      hasAnswered = false;
    }
  }

  /** Whether requests for it had better go through another node. */
  boolean isOutOfReach() {
    return !trusted || (failures > 0 && !hasAnswered && state != State.CONNECTED);
  }

  /** Whether it has left its calls without any answer for a good part of an attempt. */
  boolean isSilent() {
    return doubtedNanos > heardNanos && !inFlight.isEmpty();
  }

  /**
   * Removes the call that an answer belongs to. If that was the oldest, the next one may only have
   * waited behind it, so its attempt begins now.
   */
  @Nullable
  Call takeAnswered(long sequence, long nowNanos) {
    boolean wasOldest = !inFlight.isEmpty() && inFlight.keyAt(inFlight.first()) == sequence;
    Call answered = inFlight.remove(sequence);
    if (wasOldest) {
      restartOldest(nowNanos);
    }
    return answered;
  }

  /** A frame is on its way, and the oldest call may wait for it. So its attempt begins now. */
  void progressed(long nowNanos) {
    heardNanos = nowNanos;
    progressNanos = nowNanos;
    restartOldest(nowNanos);
  }

  /** One that has ended gets no more time: a queue of those would grow for ever. */
  private void restartOldest(long nowNanos) {
    Call oldest = inFlight.isEmpty() ? null : inFlight.valueAt(inFlight.first());
    if (oldest != null && !oldest.isEnded()) {
      oldest.patientSinceNanos = nowNanos;
    }
  }

  /**
   * The oldest call's answer may be queued behind a watch frame. Extends its deadline by the
   * frame's transfer time, to at most a full attempt from now, even if the call has ended.
   */
  void extendDeadlines(int payloadBytes, long nowNanos) {
    long transferNanos = payloadBytes * 1_000_000_000L / MIN_BYTES_PER_SECOND;
    backlogNanos += transferNanos;
    watchFrameNanos = nowNanos;
    if (!inFlight.isEmpty()) {
      Call oldest = inFlight.valueAt(inFlight.first());
      oldest.patientSinceNanos = Math.min(oldest.patientSinceNanos + transferNanos, nowNanos);
    }
  }

  boolean carries(Call call) {
    for (int at = inFlight.first(); at >= 0; at = inFlight.next(at)) {
      if (inFlight.valueAt(at) == call) {
        return true;
      }
    }
    return false;
  }

  /** Whether it is time to look if it can be reached by now. */
  boolean isToBeProbed(long nowNanos) {
    return isOutOfReach() && probeAtNanos <= nowNanos && isUsable(nowNanos);
  }

  /** Whether a call can be given to it now. */
  boolean isUsable(long nowNanos) {
    return state != State.IDLE || retryAtNanos <= nowNanos;
  }
}
