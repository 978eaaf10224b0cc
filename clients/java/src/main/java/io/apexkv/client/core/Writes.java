package io.apexkv.client.core;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The writes of each group: queued until a session is open and its window has room, numbered, sent.
 *
 * <p>The first write of a group opens its session. A later write replaces the session if it was
 * unused for half of its time to live and nothing is in flight under it. Opening may be repeated:
 * an extra session expires by itself.
 *
 * <p>The group caches results until the next write confirms them, and they count against the
 * caller's quota. So a session that {@linkplain Session#pinsResults pins long results} is closed if
 * no write follows.
 */
final class Writes {

  /** How long a session may pin results. */
  private static final long PINNING_NANOS = 1_000_000_000L;

  /** What this asks of the core. */
  interface Core {
    /** Sends a call on its way, or pauses it. */
    void dispatch(Call call);

    /** Begins a request of the core's own and sends it on its way. */
    Call begin(ClientRequest request, long group);

    /** Closes a session in the background. */
    void closeSession(long group, long session);

    void end(Call call, Outcome outcome);

    /** Ends a call whose time is over. */
    void expire(Call call);
  }

  /** Takes an open session. */
  interface SessionConsumer {
    void accept(long group, long session);
  }

  /** One group's writes. */
  private static final class Lane {
    final long group;
    final CallQueue queued = new CallQueue();
    @Nullable Session session;
    @Nullable Call opening;

    /** When its session is closed, if that pins results. */
    long closeAtNanos;

    Lane(long group) {
      this.group = group;
    }
  }

  private final ClientSettings settings;
  private final Core core;
  private final LongMap<Lane> lanes = new LongMap<>();

  /** No session is to be closed earlier. */
  private long nextDeadlineNanos = ClientCore.NO_DEADLINE;

  Writes(ClientSettings settings, Core core) {
    this.settings = settings;
    this.core = core;
  }

  /** A write whose group is known. */
  void add(Call call, long nowNanos) {
    if (!settings.sessions() || call.request.isRenewal()) {
      core.dispatch(call);
      return;
    }
    Lane lane = lane(call.group);
    lane.queued.addLast(call);
    pump(lane, nowNanos);
  }

  /** A write that was numbered has its outcome. */
  void settled(Call call, long nowNanos) {
    Session session = call.session;
    if (session != null) {
      session.settle(call);
      long slowNanos =
          Math.min(settings.attemptTimeoutNanos(), settings.operationTimeoutNanos()) / 2;
      session.adaptLimit(call.firstSentNanos < nowNanos - slowNanos);
      Lane lane = lane(call.group);
      pump(lane, nowNanos);
      if (session.pinsResults()) {
        lane.closeAtNanos = nowNanos + PINNING_NANOS;
        nextDeadlineNanos = Math.min(nextDeadlineNanos, lane.closeAtNanos);
      }
    }
  }

  long nextDeadlineNanos() {
    return nextDeadlineNanos;
  }

  /** Closes the sessions that have pinned results for too long. */
  void onTime(long nowNanos) {
    if (nowNanos < nextDeadlineNanos) {
      return;
    }
    nextDeadlineNanos = ClientCore.NO_DEADLINE;
    for (int at = lanes.first(); at >= 0; at = lanes.next(at)) {
      Lane lane = lanes.valueAt(at);
      Session session = lane.session;
      if (session == null || !session.pinsResults()) {
        continue;
      }
      if (nowNanos < lane.closeAtNanos) {
        nextDeadlineNanos = Math.min(nextDeadlineNanos, lane.closeAtNanos);
      } else {
        lane.session = null;
        core.closeSession(lane.group, session.id());
      }
    }
  }

  /** A write's group did not apply it and never will: it is a write without a group again. */
  void withdraw(Call call, long nowNanos) {
    settled(call, nowNanos);
    call.session = null;
  }

  /** The next write that waits for a session of a group and was never sent there, or null. */
  @Nullable
  Call pollQueued(long group) {
    return lane(group).queued.poll();
  }

  /** A session was opened; the payload is the range. False if it is not what it should be. */
  boolean opened(Call call, ByteBuffer buffer, int offset, int length, long nowNanos) {
    if (length != 24) {
      return false;
    }
    long id = buffer.getLong(offset);
    int granted = buffer.getInt(offset + 8);
    long timeToLiveMillis = buffer.getLong(offset + 16);
    if (id < 1 || granted < 1 || timeToLiveMillis < 1) {
      return false;
    }
    Lane lane = lane(call.group);
    if (lane.opening == call) {
      int window = Math.min(granted, settings.sessionWindow());
      long timeToLiveNanos = Math.min(timeToLiveMillis, Long.MAX_VALUE / 1_000_000) * 1_000_000;
      lane.session = new Session(id, window, timeToLiveNanos, call.sentNanos);
      lane.opening = null;
      pump(lane, nowNanos);
    }
    return true;
  }

  /** Whether a request to open a session is still of use to anybody. */
  boolean isWanted(Call opening) {
    return !lane(opening.group).queued.isEmpty();
  }

  /** A request to open a session was dropped. */
  void dropped(Call opening) {
    lane(opening.group).opening = null;
  }

  /** No session can be had: what waits for it was never sent. */
  void refused(Call opening, String message) {
    Lane lane = lane(opening.group);
    lane.opening = null;
    for (Call call = lane.queued.poll(); call != null; call = lane.queued.poll()) {
      core.end(call, new Outcome.Failed(message));
    }
  }

  /**
   * The group does not know the call's session any more, and so did not apply this sending of it.
   * If an earlier one may have been applied, the call is UNKNOWN; else it goes under a new session.
   * Whatever else is in flight under the old one will hear the same.
   */
  void expired(Call call, String message, long nowNanos) {
    Session session = call.session;
    if (session == null) {
      return;
    }
    Lane lane = lane(call.group);
    if (lane.session == session) {
      lane.session = null;
    }
    if (call.mayBeApplied()) {
      core.end(call, new Outcome.Unknown(message));
      return;
    }
    session.settle(call);
    call.session = null;
    lane.queued.addLast(call);
    pump(lane, nowNanos);
  }

  /** Forgets all sessions, and what waits for one. */
  void forget() {
    lanes.clear();
  }

  /** Tells the group and the id of each open session. */
  void forEachSession(SessionConsumer consumer) {
    for (int at = lanes.first(); at >= 0; at = lanes.next(at)) {
      Session session = lanes.valueAt(at).session;
      if (session != null) {
        consumer.accept(lanes.keyAt(at), session.id());
      }
    }
  }

  private void pump(Lane lane, long nowNanos) {
    while (!lane.queued.isEmpty()) {
      Session session = lane.session;
      if (session != null && session.isIdle() && session.isStale(nowNanos)) {
        lane.session = null;
        session = null;
      }
      if (session == null) {
        if (lane.opening == null) {
          lane.opening =
              core.begin(
                  ClientRequest.openSession(lane.group, settings.sessionWindow()), lane.group);
        }
        return;
      }
      if (!session.hasRoom()) {
        return;
      }
      Call call = session.pollFrom(lane.queued, nowNanos);
      if (call != null && nowNanos >= call.deadlineNanos) {
        core.expire(call); // it was never sent, and sending it now would only make it UNKNOWN
      } else if (call != null) {
        session.number(call);
        core.dispatch(call);
      }
    }
  }

  private Lane lane(long group) {
    Lane lane = lanes.get(group);
    if (lane == null) {
      lane = new Lane(group);
      lanes.put(group, lane);
    }
    return lane;
  }
}
