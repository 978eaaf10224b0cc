package io.apexkv.kernel.commands;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.ReplyQueue;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.Histories;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.txn.StepCalls;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.watch.WatchCursor;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.FeedStep;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.TxnStep;
import io.apexkv.kernel.wire.WatchFrames;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Begins and ends watches, and sends their changes. Any replica serves them, because it applies
 * only committed entries. A node does not judge whether it is up to date: it tells how far it is,
 * and the client compares that with the leader's index.
 *
 * <p>A node that lacks the replica or the history has a {@link RelayedWatch}, which polls a {@link
 * Feed} at the leader. Each <i>round</i> of the leader answers the polls that wait.
 */
public final class WatchService implements CommandHandler {

  /** A turn takes about as long as to copy so many bytes, even if it sends nothing. */
  private static final int TURN_COST_BYTES = 256;

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final int ROWS = PAYLOAD + WatchFrames.HEAD_BYTES;

  /** The answer to a poll is worth so many turns, because each costs a round trip. */
  private static final int TURNS_OF_POLL = 8;

  /** Clients leave a node whose progress is 500 ms old. */
  private static final long LONGEST_ROUND_NANOS = 200_000_000;

  /** The watches of a connection or a peer. */
  private static final class Owner {
    /** By id. A tree, because it shrinks, and because clients choose its keys. */
    final TreeMap<Long, Watch> watches = new TreeMap<>();

    int count;
  }

  private final Knobs knobs;
  private final int turnBytes;
  private final int pollBytes;
  private final long roundNanos;
  private final Admission admission;
  private final Config config;
  private final KernelClock clock;
  private final Lifecycle life;
  private final Answers answers;
  private final ReplyQueue replies;
  private final Routes routes;
  private final Histories histories;
  private final MapService maps;
  private final StepCalls calls;
  private final Placement placement;
  private final ValueRef item = new ValueRef();

  /** By origin: those that have watches. */
  private final LongMap<Owner> owners = new LongMap<>();

  private int count;

  /** Never, unless there are relayed watches or feeds. */
  private long roundAtNanos = Long.MAX_VALUE;

  /** The part of that count of each {@link Principal#quotaKey}. */
  private final LongLongMap countsOfShares = new LongLongMap(0);

  public WatchService(
      Config config,
      KernelClock clock,
      Lifecycle life,
      Admission admission,
      Answers answers,
      ReplyQueue replies,
      Routes routes,
      Histories histories,
      MapService maps,
      StepCalls calls) {
    knobs = config.knobs();
    turnBytes = knobs.get(Knob.WATCH_TURN_BYTES);
    pollBytes = Math.min(TURNS_OF_POLL * turnBytes, config.limits().maxValueBytes());
    roundNanos = Math.min(LONGEST_ROUND_NANOS, config.timing().patienceNanos() / 10);
    this.config = config;
    this.clock = clock;
    this.life = life;
    this.admission = admission;
    this.answers = answers;
    this.replies = replies;
    this.routes = routes;
    this.histories = histories;
    this.maps = maps;
    this.calls = calls;
    placement = config.placement();
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int frameBytes) {
    if (request.command == ClientCommand.TXN_STEP
        && request.forwarded()
        && FeedStep.isAt(frame, offset, frameBytes)) {
      answers.refuses(request, step(request, frame, offset, frameBytes));
      return true;
    }
    if (request.command != ClientCommand.WATCH
        && request.command != ClientCommand.WATCH_MORE
        && request.command != ClientCommand.UNWATCH) {
      return false;
    }
    int payload = offset + PAYLOAD;
    int length = frameBytes - PAYLOAD;
    String refusal;
    if (request.forwarded()) {
      refusal = notice(request, frame, payload, length);
    } else if (request.ordered()) { // else changes could overtake the first answer
      refusal = "UNSUPPORTED: WATCH, WATCH_MORE and UNWATCH need flag 2";
    } else {
      refusal =
          switch (request.command) {
            case ClientCommand.WATCH ->
                watch(
                    request,
                    request.sequence,
                    admission.quotaKeyOf(request),
                    frame.slice(payload, length));
            case ClientCommand.WATCH_MORE -> more(request, frame, payload, length);
            default ->
                length == 4
                    ? unwatch(request, frame.getInt(payload))
                    : "MALFORMED: UNWATCH has a payload of 4 bytes: watch";
          };
    }
    answers.refuses(request, refusal);
    return true;
  }

  /** What {@link Histories} of another server sends. It needs no answer. */
  private @Nullable String notice(Request request, ByteBuffer frame, int payload, int length) {
    if (request.command != ClientCommand.WATCH
        || length != 8
        || routes.group(frame.getLong(payload)) == null) {
      return "UNSUPPORTED: watches are not forwarded";
    }
    histories.wantedElsewhere(frame.getLong(payload));
    return null;
  }

  private @Nullable String step(Request request, ByteBuffer frame, int offset, int length) {
    int step = TxnStep.step(frame, offset + TxnStep.ENTRY);
    long id = TxnStep.id(frame, offset + TxnStep.ENTRY);
    int number = frame.getInt(offset + FeedStep.NUMBER);
    return switch (step) {
      case FeedStep.OPEN ->
          watch(request, id, number, frame.slice(offset + FeedStep.WATCH, length - FeedStep.WATCH));
      case FeedStep.READ_CHANGES -> grant(request, id, number);
      default -> unwatch(request, id);
    };
  }

  /** Begins a client's watch or a peer's feed. The payload of the WATCH fills the buffer. */
  private @Nullable String watch(Request request, long id, int share, ByteBuffer payload) {
    String refusal = WatchFrames.problem(payload, 0, payload.capacity());
    if (refusal != null) {
      return refusal;
    }
    long number = payload.getLong(WatchFrames.GROUP);
    GroupService group = routes.group(number);
    if (group == null) {
      return "WRONG_GROUP: this node has no group " + number;
    }
    int options = payload.get(WatchFrames.OPTIONS);
    boolean isPrefix = (options & WatchFrames.PREFIX) != 0;
    ByteBuffer key = payload.slice(WatchFrames.KEY, WatchFrames.keyLength(payload, 0));
    long groupOfKey = isPrefix ? number : placement.groupOf(key, 0, key.limit());
    if (groupOfKey != number) {
      return "WRONG_GROUP: the key is in group " + groupOfKey;
    }
    Watch.Slot slot = new Watch.Slot(request.origin, id, share, 1 + key.limit() / 128);
    refusal = obstacle(slot);
    if (refusal != null) {
      return refusal;
    }
    if (group.raft().view().replica() == 0 || group.raft().view().isLoading()) {
      return relays(request, slot, group, payload)
          ? null
          : "BUSY: this node has no replica of group " + number + ", or still loads it";
    }
    if (group.state().isChanging()) {
      return "BUSY: this node is in the middle of a long transaction; watch again";
    }
    if (group.raft().mayJump()) {
      return "BUSY: this node still catches up with a new leader of group "
          + number
          + "; watch again";
    }
    GroupHistory history = histories.of(number);
    if (isPrefix && !history.takesPrefix(key.limit())) {
      return "BUSY: the watched prefixes of a group have at most 128 different lengths on a node";
    }
    histories.wantedHere(number);
    long after = payload.getLong(WatchFrames.AFTER);
    if (after < group.version()) {
      if ((options & WatchFrames.FROM_NOW) != 0) {
        after = group.version();
      } else if (!isPrefix) {
        Engine engine = group.state().engine();
        Presence presence =
            engine.peek(engine.hash(key, 0, key.limit()), key, 0, key.limit(), item);
        if (presence == Presence.UNKNOWN && after < history.floor()) {
          return "BUSY: the key is being fetched; watch again";
        }
        after = presence == Presence.PRESENT && isUnchanged(group, after) ? group.version() : after;
      }
    }
    if (after < history.floor()) {
      if (!relays(request, slot, group, payload)) {
        Watch.answer(answers, request, ClientAnswer.HISTORY_GONE, history, after, history.floor());
      }
      return null;
    }
    WatchCursor.Reader reader =
        new WatchCursor.Reader(
            request.origin,
            id,
            (options & WatchFrames.PREVIOUS) != 0,
            WatchFrames.token(payload, 0));
    WatchCursor cursor = history.watch(reader, key, isPrefix, after);
    if (request.forwarded()) {
      add(new Feed(slot, cursor, answers)).grant(request, 0);
    } else {
      add(new Watch.Local(slot, cursor, answers))
          .grant(request, payload.getInt(WatchFrames.CREDIT));
    }
    return null;
  }

  /** Lets the leader serve a client's watch, if that is possible. */
  private boolean relays(Request request, Watch.Slot slot, GroupService group, ByteBuffer payload) {
    if (request.forwarded()
        || group.raft().isLeader()
        || !maps.allows(FeatureGate.RELAYED_WATCHES)) {
      return false;
    }
    add(new RelayedWatch(slot, group.raft(), calls, answers, this::remove)).open(request, payload);
    return true;
  }

  /**
   * A key that is present proves by its version that no history is needed. But a place from before
   * a jump may be in a lost history, where the key had a later value.
   */
  private boolean isUnchanged(GroupService group, long since) {
    boolean mayBeLost = since <= group.version() - group.applied();
    return mayBeLost ? item.changed() == since : item.changed() <= since;
  }

  /** Why this node takes no watch now; null if it does. */
  private @Nullable String obstacle(Watch.Slot slot) {
    Owner owner = owners.get(slot.origin());
    if (owner != null && owner.watches.containsKey(slot.id())) {
      return "MALFORMED: this connection has a watch with this sequence already";
    }
    if (!life.isServing()) {
      return life.refusal();
    }
    int maxOfNode = knobs.get(Knob.NODE_WATCHES);
    int maxOfConnection = maxOfNode / 4;
    if (owner != null && slot.origin() > 0 && owner.count + slot.weight() > maxOfConnection) {
      knobs.reached(Knob.NODE_WATCHES);
      return "BUSY: a connection has at most " + maxOfConnection + " watches; end some";
    }
    int share = slot.share();
    if (Principal.isQuotaReached(share, countsOfShares.get(share), maxOfNode - count)) {
      return "BUSY: this caller has its share of the node's watches; end some, or ask another node";
    }
    return !knobs.allows(Knob.NODE_WATCHES, count + slot.weight() - 1)
        ? "BUSY: a node has at most " + maxOfNode + " watches; ask another one"
        : null;
  }

  private @Nullable String more(Request request, ByteBuffer frame, int payload, int length) {
    if (length != 8) {
      return "MALFORMED: WATCH_MORE has a payload of 8 bytes: watch and credit";
    }
    return grant(request, frame.getInt(payload), frame.getInt(payload + 4));
  }

  private @Nullable String grant(Request request, long id, int creditBytes) {
    String refusal = WatchFrames.creditProblem(creditBytes);
    Watch watch = refusal == null ? find(request, id) : null;
    if (watch != null) {
      watch.grant(request, creditBytes);
    }
    return refusal;
  }

  private @Nullable String unwatch(Request request, long id) {
    Watch watch = find(request, id);
    if (watch != null) {
      remove(watch);
      answers.empty(request, ClientAnswer.OK);
    }
    return null;
  }

  /** A watch of the request's origin; if there is none, the request is answered. */
  private @Nullable Watch find(Request request, long id) {
    Owner owner = owners.get(request.origin);
    Watch watch = owner == null ? null : owner.watches.get(id);
    if (watch == null) {
      answers.empty(request, ClientAnswer.NOT_FOUND);
    }
    return watch;
  }

  private Watch watchOf(WatchCursor cursor) {
    Owner owner = Objects.requireNonNull(owners.get(cursor.reader().connection()));
    return Objects.requireNonNull(owner.watches.get(cursor.reader().sequence()));
  }

  private <T extends Watch> T add(T watch) {
    Watch.Slot slot = watch.slot();
    Owner owner = owners.get(slot.origin());
    if (owner == null) {
      owner = new Owner();
      owners.put(slot.origin(), owner);
    }
    owner.watches.put(slot.id(), watch);
    count(owner, slot.share(), slot.weight());
    if (!(watch instanceof Watch.Local)) {
      needRound();
    }
    return watch;
  }

  private void count(Owner owner, int share, int weight) {
    owner.count += weight;
    count += weight;
    long ofShare = countsOfShares.remove(share) + weight;
    if (ofShare > 0) {
      countsOfShares.put(share, ofShare);
    }
  }

  private void remove(Watch watch) {
    Watch.Slot slot = watch.slot();
    Owner owner = Objects.requireNonNull(owners.get(slot.origin()));
    owner.watches.remove(slot.id());
    count(owner, slot.share(), -slot.weight());
    if (owner.count == 0) {
      owners.remove(slot.origin());
    }
    watch.close();
  }

  boolean hasAny(long connection) {
    return owners.get(connection) != null;
  }

  /** Frees the watches of a connection that is gone. */
  public void closed(long connection) {
    Owner owner = owners.get(connection);
    if (owner != null) {
      List.copyOf(owner.watches.values()).forEach(this::remove);
    }
  }

  /** Gives the watches that have something to send their turns, within a budget. */
  public void flush() {
    histories.flush();
    int budgetBytes = knobs.get(Knob.WATCH_FLUSH_BYTES);
    while (!histories.ready.isEmpty()
        && knobs.hasLeft(Knob.WATCH_FLUSH_BYTES, budgetBytes)
        && replies.hasRoom(ROWS + turnBytes)) {
      WatchCursor watch = Objects.requireNonNull(histories.ready.next());
      int bytes =
          watch.reader().connection() < 0 ? ((Feed) watchOf(watch)).read(pollBytes) : turn(watch);
      budgetBytes -= TURN_COST_BYTES + bytes + watch.workBytes();
      if (watch.end() != null) {
        remove(watchOf(watch));
      }
    }
    if (clock.nowNanos() >= roundAtNanos) {
      endRound();
    }
  }

  private void needRound() {
    roundAtNanos = Math.min(roundAtNanos, clock.nowNanos() + roundNanos);
  }

  private void endRound() {
    roundAtNanos = Long.MAX_VALUE;
    for (int i = owners.first(); i >= 0; i = owners.next(i)) {
      for (Watch watch : List.copyOf(owners.valueAt(i).watches.values())) {
        switch (watch) {
          case Watch.Local _ -> {}
          case RelayedWatch relayed -> {
            relayed.poll();
            needRound();
          }
          case Feed feed when feed.endRound(clock.nowNanos(), roundNanos, calls) -> needRound();
          case Feed abandoned -> remove(abandoned);
        }
      }
    }
  }

  /** Returns the bytes of changes that it has sent. */
  private int turn(WatchCursor watch) {
    int bytes = watch.read(replies.buffer(), replies.offset() + ROWS, turnBytes);
    if (bytes == turnBytes) {
      knobs.reached(Knob.WATCH_TURN_BYTES);
    }
    GroupHistory history = watch.history();
    if (bytes > 0) {
      sendNumbers(watch, ClientAnswer.CHANGES, history.applied(), bytes);
    } else if (watch.end() == WatchCursor.End.HISTORY_GONE) {
      sendNumbers(watch, ClientAnswer.HISTORY_GONE, history.floor(), 0);
    } else if (watch.end() == WatchCursor.End.REPLACED) {
      String message = "BUSY: this node has replaced or dropped its replica; watch again";
      int frameBytes =
          ClientFrame.text(replies.buffer(), replies.offset(), ClientAnswer.ERROR, 0, 0, message);
      send(watch, ClientAnswer.ERROR, frameBytes - PAYLOAD);
    }
    return bytes;
  }

  private void sendNumbers(WatchCursor watch, int code, long last, int rowsBytes) {
    int payload = replies.offset() + PAYLOAD;
    WatchFrames.putHead(replies.buffer(), payload, watch.history().group(), watch.complete(), last);
    send(watch, code, WatchFrames.HEAD_BYTES + rowsBytes);
  }

  /** Sends a further answer, whose payload stands in the replies already. */
  private void send(WatchCursor watch, int code, int payloadBytes) {
    ClientFrame.header(
        replies.buffer(),
        replies.offset(),
        code,
        ClientFrame.FLAG_FURTHER,
        config.node(),
        payloadBytes,
        (int) watch.reader().sequence());
    replies.add(watch.reader().connection(), PAYLOAD + payloadBytes);
  }

  /** When {@link #flush} must run at the latest. */
  public long nextDeadlineNanos() {
    return histories.ready.isEmpty()
        ? Math.min(roundAtNanos, histories.nextDeadlineNanos())
        : clock.nowNanos();
  }

  /** Reports the watches, and what they count against quotas. */
  public void forEachHeldResource(BiConsumer<String, Long> visitor) {
    long charged = 0;
    for (int i = countsOfShares.first(); i >= 0; i = countsOfShares.next(i)) {
      charged += countsOfShares.valueAt(i);
    }
    visitor.accept("watches", (long) count);
    visitor.accept("watches in quotas", charged);
  }

  /** Checks the quota counters against the watches and their limits, and the histories. */
  public void audit() {
    LongLongMap recounted = new LongLongMap(0);
    int limit = knobs.get(Knob.NODE_WATCHES);
    int total = 0;
    int unowned = histories.audit();
    for (int i = owners.first(); i >= 0; i = owners.next(i)) {
      Owner each = owners.valueAt(i);
      int sum = 0;
      for (Watch watch : each.watches.values()) {
        Watch.Slot slot = watch.slot();
        sum += slot.weight();
        recounted.put(slot.share(), recounted.get(slot.share()) + slot.weight());
        Check.that(
            watch instanceof Watch.Local || roundAtNanos <= clock.nowNanos() + roundNanos,
            "polls and feeds have a next round");
        if (watch instanceof RelayedWatch relayed) {
          relayed.audit();
        } else {
          unowned--;
        }
      }
      Check.that(!admission.hasLeft(owners.keyAt(i)), "watches end with their connection");
      Check.that(each.count == sum, "a connection's watches add up", each.count);
      Check.that(
          owners.keyAt(i) < 0 || each.watches.size() == 1 || sum <= limit / 4,
          "a connection keeps its limit",
          sum);
      total += sum;
    }
    Check.that(count == total && total <= limit, "a node counts and limits its watches", count);
    Check.that(recounted.hasSameEntries(countsOfShares), "each caller's watches add up");
    // The converse is false: a watch briefly outlives the history of a dropped replica.
    Check.that(unowned <= 0, "each cursor belongs to a watch or a feed", unowned);
  }
}
