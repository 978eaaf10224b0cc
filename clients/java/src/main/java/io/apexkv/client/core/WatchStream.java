package io.apexkv.client.core;

import io.apexkv.client.core.WatchInbox.End;
import io.apexkv.client.core.WatchPosition.Place;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.WatchFrames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The changes of one group for one watch. They come from one node at a time, and after any trouble
 * from the next one, exactly from where they ended.
 *
 * <p>A <i>round</i> asks each node once, the leader first, until one serves the watch. If none does
 * and one has said that the history is gone, the watch ends. Otherwise another round follows.
 */
final class WatchStream extends WatchCore.Sleeper {
  /** In the place of an index: the leader did not tell it. */
  static final long UNKNOWN = -1;

  /** A node may lag for this part of the time of an attempt: with the usual settings, 500 ms. */
  private static final int LAGS_AN_ATTEMPT = 3;

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final Subscription subscription;
  private final WatchInbox inbox;
  private final long group;

  /** Behind the last change that came. From now: null until the leader has told its index. */
  private @Nullable Place place;

  private boolean hasBegun;

  /** Its version when the {@link LagCheck} asked. The answer cannot be lower. */
  private long checkedVersion;

  /** Its shared turn ends when the reader has finished so many events; 0 if none is used up. */
  private long turnEndsAt;

  // The round.
  private final List<NodeLink> tried = new ArrayList<>();
  private long goneFloor = UNKNOWN;
  private int rounds;

  /** What it has on one connection; null between two nodes. */
  private @Nullable Visit visit;

  private static final class Visit {
    final NodeLink link;
    final EventAssembler events;

    /** Of the WATCH; 0 until the link is connected. */
    int sequence;

    /** The sequence of the one request that has no answer yet, or 0. */
    int asked;

    /**
     * That request's deadline, and the {@link NodeLink#backlogNanos} that the deadline includes.
     */
    long dueNanos;

    long backlogNanos;

    boolean isTaken;
    int creditBytes;

    /** Changes of the first version that came from an earlier node. */
    int repeats;

    /** How far the node has applied the log, and how far it must have soon. */
    long applied;

    long owedIndex;
    long owedSinceNanos;

    Visit(NodeLink link, EventAssembler events) {
      this.link = link;
      this.events = events;
    }
  }

  WatchStream(WatchCore watches, Subscription subscription, long group, @Nullable Place start) {
    super(watches);
    this.subscription = subscription;
    inbox = subscription.inbox;
    this.group = group;
    place = start;
  }

  /** A pause is over, or the patience with a node. */
  @Override
  void wake() {
    if (visit != null) {
      extendOrHangUp(visit);
    } else if (place == null) {
      watches.submit(ClientRequest.readIndex(group), subscription.deadlineNanos, this::toldNow);
    } else {
      tryNextNode();
    }
  }

  /** The answer may be queued behind other frames, like a call's: see {@link NodeLink}. */
  private void extendOrHangUp(Visit at) {
    long limitNanos = at.link.watchFrameNanos + watches.settings.attemptTimeoutNanos();
    long dueNanos = Math.min(at.dueNanos + (at.link.backlogNanos - at.backlogNanos), limitNanos);
    dueNanos = Math.max(dueNanos, at.link.progressNanos + watches.settings.attemptTimeoutNanos());
    if (dueNanos > watches.nowNanos()) {
      awaitAnswer(at, dueNanos);
    } else {
      watches.hangUp(at.link, "it left a request unanswered for too long");
    }
  }

  private void awaitAnswer(Visit at, long dueNanos) {
    at.dueNanos = dueNanos;
    at.backlogNanos = at.link.backlogNanos;
    wakeAt(dueNanos);
  }

  private void toldNow(Outcome outcome) {
    if (outcome instanceof Outcome.Index told) {
      place = new Place(told.index(), 0);
      wakeAt(watches.nowNanos());
    } else if (outcome instanceof Outcome.Failed failed) {
      subscription.trouble = failed.message();
      wakeAt(watches.nowNanos() + watches.backoffNanos(this, ++rounds));
    }
  }

  private void tryNextNode() {
    long nowNanos = watches.nowNanos();
    NodeLink link = watches.choose(group, tried);
    String lockout = watches.core.lockout();
    if (link == null && lockout != null) {
      subscription.end(new End(lockout));
    } else if (link == null && goneFloor != UNKNOWN) {
      gone(
          "nodes keep only recent changes, while a group is watched; those of group "
              + group
              + " begin after version ",
          goneFloor);
    } else if (link == null) {
      tried.clear();
      wakeAt(nowNanos + watches.backoffNanos(this, ++rounds));
      watches.refresh();
    } else if (!link.isUsable(nowNanos)) {
      wakeAt(link.retryAtNanos);
    } else {
      tried.add(link);
      visit = new Visit(link, new EventAssembler(group, inbox.request.wantsPrevious()));
      watches.core.links.connect(link, nowNanos);
      opened(link);
    }
  }

  /** Ends its watch; the sentence ends with the floor. */
  void gone(String why, long floor) {
    String advice = "; begin a new watch, and then read the keys again";
    subscription.end(new End("HISTORY_GONE: " + why + floor + advice, group, floor));
  }

  /** A link may be connected now. */
  void opened(NodeLink link) {
    Visit at = visit;
    if (at == null || at.link != link || place == null || link.state != NodeLink.State.CONNECTED) {
      return;
    }
    boolean isFromNow = !hasBegun && inbox.request.isFromNow();
    at.creditBytes = roomBytes();
    at.repeats = place.seen();
    ask(
        at,
        ClientCommand.WATCH,
        inbox.request.frame(group, place.version(), isFromNow, at.creditBytes));
    at.sequence = at.asked;
  }

  private boolean isInLongChange() {
    return visit != null && visit.events.partBytes() > inbox.request.windowBytes();
  }

  /** Whether a change that is longer than a window is on its way, or waits for the reader. */
  boolean holdsLongChange() {
    return isInLongChange() || inbox.waitingBytes(group) > inbox.request.windowBytes();
  }

  private int roomBytes() {
    if (isInLongChange() && !(subscription.isTurnOf(this) && hasSharedTurn())) {
      return 0;
    }
    return (int) Math.max(0, inbox.request.windowBytes() - inbox.waitingBytes(group));
  }

  private boolean hasSharedTurn() {
    return !inbox.request.sharesTurns()
        || (turnEndsAt == 0 && watches.sharedTurns.tryAcquire(this));
  }

  void getsSharedTurn() {
    if (visit != null && visit.link.state == NodeLink.State.CONNECTED) {
      renewCredit();
    }
  }

  /** A long change has come whole, or never will. If the reader gets it, it keeps the turn. */
  private void endLongChange(boolean isInInbox) {
    if (inbox.request.sharesTurns() && turnEndsAt == 0) {
      if (isInInbox && watches.sharedTurns.isHeldBy(this)) {
        turnEndsAt = inbox.addedEvents();
      } else {
        watches.sharedTurns.release(this);
      }
    }
  }

  /** The reader has taken events, or let go of one. */
  void taken() {
    if (turnEndsAt != 0 && inbox.finishedEvents() >= turnEndsAt) {
      turnEndsAt = 0;
      endLongChange(false);
    }
    renewCredit();
  }

  private void ask(Visit at, int command, ByteBuffer frame) {
    at.asked = watches.send(at.link, command, frame);
    watches.bySequence.put(at.asked, this);
    awaitAnswer(at, watches.nowNanos() + watches.settings.attemptTimeoutNanos());
  }

  /** Gives its node more credit, if half of the window is free. */
  void renewCredit() {
    Visit at = visit;
    if (at != null && roomBytes() - at.creditBytes >= inbox.request.windowBytes() / 2) {
      askForMore(at);
    }
  }

  private void askForMore(Visit at) {
    if (at.isTaken && at.asked == 0) {
      int moreBytes = Math.max(0, roomBytes() - at.creditBytes);
      at.creditBytes += moreBytes;
      ByteBuffer frame = ByteBuffer.allocate(PAYLOAD + 8);
      frame.putInt(PAYLOAD, at.sequence).putInt(PAYLOAD + 4, moreBytes);
      ask(at, ClientCommand.WATCH_MORE, frame);
    }
  }

  void checkBegins() {
    checkedVersion = place == null ? 0 : place.version();
  }

  /**
   * The leader has told its index, or {@link #UNKNOWN}. A stream that is behind it asks its node.
   * So its place also moves while its keys are quiet, and stays within the history.
   *
   * @return whether the next check may wait longer
   */
  boolean check(long index, long lastIndex) {
    inbox.checked(group, index != UNKNOWN, watches.settings.operationTimeoutNanos());
    Visit at = visit;
    if (index != UNKNOWN && index < checkedVersion) {
      gone(
          "version " + checkedVersion + " is not of this cluster: group " + group + " is only at ",
          index);
    } else if (at != null && place != null && (index == UNKNOWN || place.version() < index)) {
      if (Math.max(at.applied, place.version()) >= at.owedIndex) {
        at.owedIndex = index;
        at.owedSinceNanos = watches.nowNanos();
      }
      askForMore(at);
      return index != UNKNOWN && waitsAtLeader(at);
    } else if (at != null && at.isTaken) {
      endRound();
    }
    return index == lastIndex;
  }

  /** A leader does not lag, and the checks of a long queue must not outnumber its handovers. */
  private boolean waitsAtLeader(Visit at) {
    return inbox.request.isTicket() && at.isTaken && at.link == watches.core.topology.leader(group);
  }

  /** A node has proved to be of use. To take the watch is not enough: it may be cut off. */
  private void endRound() {
    tried.clear();
    goneFloor = UNKNOWN;
    rounds = 0;
  }

  /** A frame with the sequence of its WATCH or WATCH_MORE; false if it can't be understood. */
  boolean answered(NodeLink link, ByteBuffer frame, int offset, int length) {
    Visit at = visit;
    if (at == null || at.link != link) {
      return true;
    }
    boolean isFurther = (ClientFrame.flags(frame, offset) & ClientFrame.FLAG_FURTHER) != 0;
    int answer = ClientFrame.command(frame, offset);
    int payload = offset + PAYLOAD;
    if (answer == ClientAnswer.ERROR) {
      String message = AnswerCodec.text(frame, payload, length - PAYLOAD);
      leave(at, link.address + ": " + message);
      if (message != null && ErrorCause.NOT_ALLOWED.matches(message)) {
        subscription.end(new End(message));
      }
      return message != null;
    }
    if (length < PAYLOAD + WatchFrames.HEAD_BYTES
        || frame.getLong(payload + WatchFrames.GROUP) != group
        || (isFurther && !at.isTaken)) {
      return false;
    }
    if (answer == ClientAnswer.HISTORY_GONE) {
      long floor = frame.getLong(payload + WatchFrames.FLOOR);
      goneFloor = goneFloor == UNKNOWN ? floor : Math.min(goneFloor, floor);
      leave(at, link.address + " lacks the history");
      tried.add(link);
      return true;
    }
    if (answer != ClientAnswer.CHANGES || !receive(at, frame, payload, length - PAYLOAD)) {
      return false;
    }
    if (!isFurther) {
      settle(at);
    }
    renewCredit();
    return true;
  }

  private boolean receive(Visit at, ByteBuffer frame, int payload, int length) {
    Place reached = place;
    if (reached == null || length - WatchFrames.HEAD_BYTES > at.creditBytes) {
      return false;
    }
    at.creditBytes -= length - WatchFrames.HEAD_BYTES;
    at.applied = frame.getLong(payload + WatchFrames.APPLIED);
    at.events.add(frame, payload + WatchFrames.HEAD_BYTES, length - WatchFrames.HEAD_BYTES);
    for (WatchEvent event = at.events.next(); event != null; event = at.events.next()) {
      if (event.version() <= reached.version() || !at.isTaken) {
        return false;
      }
      boolean isRepeat = at.repeats > 0 && event.version() == reached.version() + 1;
      if (isRepeat) {
        at.repeats--;
      } else {
        at.repeats = 0;
        reached = reached.behind(event.version());
        place = reached;
        endRound();
        inbox.add(event, reached, at.events.lastBytes());
      }
      if (at.events.lastBytes() > inbox.request.windowBytes()) {
        endLongChange(!isRepeat);
      }
    }
    if (at.events.isBroken()) {
      return false;
    }
    long complete = frame.getLong(payload + WatchFrames.COMPLETE);
    if (complete > reached.version()) {
      at.repeats = 0;
      reached = new Place(complete, 0);
      place = reached;
      endRound();
    }
    inbox.reach(group, reached);
    return true;
  }

  /** The node has answered WATCH or WATCH_MORE. */
  private void settle(Visit at) {
    sleep();
    if (at.asked != at.sequence) {
      watches.bySequence.remove(at.asked);
    }
    at.asked = 0;
    long lagNanos = watches.settings.attemptTimeoutNanos() / LAGS_AN_ATTEMPT;
    if (!at.isTaken) {
      at.isTaken = true;
      if (!hasBegun) {
        hasBegun = true;
        subscription.streamBegan();
      }
    } else if (place != null
        && Math.max(at.applied, place.version()) < at.owedIndex
        && watches.nowNanos() - at.owedSinceNanos > lagNanos) {
      unwatch(at);
      leave(at, at.link.address + " lags behind the leader");
      tried.add(at.link);
    }
  }

  boolean isOn(NodeLink link) {
    return visit != null && visit.link == link;
  }

  /** A connection was lost, or could not be made. */
  void down(NodeLink link) {
    Visit at = visit;
    if (at != null && at.link == link) {
      leave(at, link.address + " does not answer");
    }
  }

  private void unwatch(Visit at) {
    if (at.sequence != 0 && at.link.state == NodeLink.State.CONNECTED) {
      ByteBuffer frame = ByteBuffer.allocate(PAYLOAD + 4).putInt(PAYLOAD, at.sequence);
      watches.send(at.link, ClientCommand.UNWATCH, frame);
    }
  }

  /** Forgets a node, and a change that it has sent in part. If it took the watch, it may again. */
  private void leave(Visit at, String why) {
    watches.bySequence.remove(at.sequence);
    watches.bySequence.remove(at.asked);
    if (at.isTaken) {
      tried.remove(at.link);
    }
    visit = null;
    endLongChange(false);
    subscription.trouble = why;
    wakeAt(watches.nowNanos());
  }

  /** Its watch has ended. */
  void end() {
    Visit at = visit;
    turnEndsAt = 0;
    endLongChange(false);
    if (at != null) {
      unwatch(at);
      leave(at, "the watch has ended");
    }
    retire();
  }
}
