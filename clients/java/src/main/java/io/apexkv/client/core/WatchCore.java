package io.apexkv.client.core;

import io.apexkv.client.core.WatchInbox.End;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The watches of a {@link ClientCore}, on its connections. It has no sockets, threads or clocks
 * either. After each input of either one, the driver asks both for their next deadline.
 *
 * <p>Frames and lost connections reach it from inside the core's inputs. It then only sends frames
 * and sets timers, and calls the core in its own {@link #onTime}.
 */
public final class WatchCore {
  /** A part with one timer. After it has retired, it is never woken again. */
  abstract static class Sleeper {
    final WatchCore watches;
    private int slot = -1;
    private boolean isEnded;

    Sleeper(WatchCore watches) {
      this.watches = watches;
    }

    abstract void wake();

    final void wakeAt(long atNanos) {
      if (!isEnded) {
        slot = slot < 0 ? watches.enrol(this) : slot;
        watches.timers.set(slot, atNanos);
      }
    }

    final void sleep() {
      watches.timers.cancel(slot);
    }

    final void retire() {
      sleep();
      if (slot >= 0) {
        watches.sleepers.set(slot, null);
        watches.freeSlots.addLast(slot);
      }
      slot = -1;
      isEnded = true;
    }

    final boolean isEnded() {
      return isEnded;
    }
  }

  final ClientSettings settings;
  final ClientCore core;

  /** By the sequences of their WATCH and of their unanswered WATCH_MORE. */
  final LongMap<WatchStream> bySequence = new LongMap<>();

  final LargeChangePermits sharedTurns = new LargeChangePermits();

  private final Backoff backoff;
  private final TimerQueue timers = new TimerQueue();
  private final List<@Nullable Sleeper> sleepers = new ArrayList<>();
  private final LongQueue freeSlots = new LongQueue();

  /** By group. */
  private final LongMap<LagCheck> checks = new LongMap<>();

  private long nowNanos = Long.MIN_VALUE;
  private boolean isClosed;

  /** The watches of a core that has these settings. A core has at most one. */
  public WatchCore(ClientSettings settings, ClientCore core) {
    this.settings = settings;
    this.core = core;
    backoff = new Backoff(settings);
    core.links.listen(new LinkNews());
  }

  /** Resumes all watches on a {@link ClientCore#successor}, each behind its last received event. */
  public WatchCore successor(long nowNanos, ClientCore nextCore) {
    WatchCore next = new WatchCore(settings, nextCore);
    for (Subscription subscription : all(Subscription.class)) {
      subscription.inbox.prepareResume();
      next.open(nowNanos, subscription.inbox);
    }
    return next;
  }

  /** Begins the watch of a new inbox. Within the time of one request, it has begun or ended. */
  public void open(long nowNanos, WatchInbox inbox) {
    advance(nowNanos);
    if (inbox.subscription != null && inbox.subscription.watches == this) {
      return; // the driver repeats this input after an error
    }
    Subscription subscription = new Subscription(this, inbox);
    inbox.subscription = subscription;
    subscription.wakeAt(nowNanos());
    if (isClosed) {
      subscription.end(new End(ErrorCause.CLOSED.message("this client was closed")));
    }
  }

  /** The reader has taken events, so nodes may send more. */
  public void taken(long nowNanos, WatchInbox inbox) {
    advance(nowNanos);
    if (inbox.subscription != null) {
      inbox.subscription.streams.forEach(WatchStream::taken);
    }
  }

  /** Ends a watch, unless it has ended. */
  public void cancel(long nowNanos, WatchInbox inbox) {
    advance(nowNanos);
    if (inbox.subscription != null) {
      inbox.subscription.end(new End(ErrorCause.CLOSED.message("this watch was closed")));
    }
  }

  /** Time has passed. */
  public void onTime(long nowNanos) {
    advance(nowNanos);
    for (int slot = timers.pollDue(nowNanos); slot >= 0; slot = timers.pollDue(nowNanos)) {
      Sleeper sleeper = sleepers.get(slot);
      if (sleeper != null) {
        sleeper.wake();
      }
    }
  }

  /** When {@link #onTime} is due, or {@link ClientCore#NO_DEADLINE}. */
  public long nextDeadlineNanos() {
    return timers.nextDeadlineNanos();
  }

  /** Ends all watches, and later ones at once. */
  public void close(long nowNanos) {
    advance(nowNanos);
    isClosed = true;
    for (Subscription subscription : all(Subscription.class)) {
      subscription.end(new End(ErrorCause.CLOSED.message("this client was closed")));
    }
    all(LagCheck.class).forEach(Sleeper::retire);
  }

  private void advance(long toNanos) {
    nowNanos = Math.max(nowNanos, toNanos);
  }

  long nowNanos() {
    return Math.max(nowNanos, core.nowNanos);
  }

  private int enrol(Sleeper sleeper) {
    if (freeSlots.isEmpty()) {
      sleepers.add(sleeper);
      return sleepers.size() - 1;
    }
    int slot = (int) freeSlots.removeLast();
    sleepers.set(slot, sleeper);
    return slot;
  }

  private <T> List<T> all(Class<T> kind) {
    return sleepers.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  LagCheck checkOf(long group) {
    LagCheck check = checks.get(group);
    if (check == null || check.isEnded()) {
      check = new LagCheck(this, group);
      checks.put(group, check);
      check.pause(false);
    }
    return check;
  }

  long backoffNanos(Sleeper sleeper, int pause) {
    return backoff.nanos(sleeper.slot, pause);
  }

  void submit(ClientRequest request, long deadlineNanos, Completion completion) {
    core.submit(nowNanos(), request, deadlineNanos - nowNanos(), completion);
  }

  /** Asks for the servers that the cluster has now. */
  void refresh() {
    core.refresh(nowNanos());
  }

  /**
   * The node to ask next: the leader, which has changes first, or else any other one. If all rest
   * after a failure, it is the one that is ready soonest. Null if none is left.
   */
  @Nullable
  NodeLink choose(long group, List<NodeLink> tried) {
    List<NodeLink> links = core.links.trusted();
    links.removeAll(tried);
    NodeLink best = null;
    long bestNanos = nowNanos() + 2 * settings.lastBackoffNanos();
    for (int i = 0; i < links.size(); i++) {
      NodeLink link = links.get(Math.floorMod(settings.seed() + group + i, links.size()));
      long readyNanos = link.isUsable(nowNanos()) ? nowNanos() : link.retryAtNanos;
      if (readyNanos < bestNanos
          || (readyNanos == bestNanos && link == core.topology.leader(group))) {
        best = link;
        bestNanos = readyNanos;
      }
    }
    return best;
  }

  /** Completes the header of a frame and sends it; returns its sequence, which is not 0. */
  int send(NodeLink link, int command, ByteBuffer frame) {
    int sequence = core.links.nextSequence();
    while (sequence == 0 || bySequence.containsKey(sequence)) { // a watch can outlive 2^32 requests
      sequence = core.links.nextSequence();
    }
    int payloadBytes = frame.capacity() - ClientFrame.HEADER_BYTES;
    ClientFrame.header(frame, 0, command, ClientFrame.FLAG_REDIRECT, 0, payloadBytes, sequence);
    core.links.transport.send(link.connection, frame, 0, frame.capacity());
    return sequence;
  }

  /** Gives a connection up, with all that uses it. */
  void hangUp(NodeLink link, String why) {
    core.links.transport.close(link.connection);
    core.onDisconnected(nowNanos(), link.connection, why);
  }

  private final class LinkNews implements NodeLinks.Listener {
    @Override
    public void opened(NodeLink link) {
      all(WatchStream.class).forEach(stream -> stream.opened(link));
    }

    @Override
    public boolean frame(NodeLink link, ByteBuffer frame, int offset, int length) {
      WatchStream stream = bySequence.get(ClientFrame.sequence(frame, offset));
      return stream == null || stream.answered(link, frame, offset, length);
    }

    @Override
    public void down(NodeLink link) {
      all(WatchStream.class).forEach(stream -> stream.down(link));
    }

    @Override
    public boolean hasWatchOn(NodeLink link) {
      for (int at = bySequence.first(); at >= 0; at = bySequence.next(at)) {
        if (bySequence.valueAt(at).isOn(link)) {
          return true;
        }
      }
      return false;
    }

    @Override
    public void otherCluster() {
      for (Subscription subscription : all(Subscription.class)) {
        if (!subscription.streams.isEmpty()) {
          subscription.streams.get(0).gone("the cluster was created anew, from version ", 0);
        }
      }
    }
  }
}
