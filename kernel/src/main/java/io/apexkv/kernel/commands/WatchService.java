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
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.Histories;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.watch.WatchCursor;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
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
 */
public final class WatchService implements CommandHandler {

  /** A turn takes about as long as to copy so many bytes, even if it sends nothing. */
  private static final int TURN_COST_BYTES = 256;

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final int ROWS = PAYLOAD + WatchFrames.HEAD_BYTES;

  /** The watches of a connection, by the sequence of their WATCH. */
  private static final class Owner {
    /** A tree, because it shrinks, and because clients choose its keys. */
    final TreeMap<Integer, WatchCursor> watches = new TreeMap<>();

    int count;

    /** For whom they count: the client of the first one. */
    final int share;

    Owner(int share) {
      this.share = share;
    }
  }

  private final Knobs knobs;
  private final int turnBytes;
  private final Admission admission;
  private final Config config;
  private final KernelClock clock;
  private final Lifecycle life;
  private final Answers answers;
  private final ReplyQueue replies;
  private final Routes routes;
  private final Histories histories;
  private final Placement placement;
  private final ValueRef item = new ValueRef();

  /** By connection: those that have watches. */
  private final LongMap<Owner> owners = new LongMap<>();

  private int count;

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
      Histories histories) {
    knobs = config.knobs();
    turnBytes = knobs.get(Knob.WATCH_TURN_BYTES);
    this.config = config;
    this.clock = clock;
    this.life = life;
    this.admission = admission;
    this.answers = answers;
    this.replies = replies;
    this.routes = routes;
    this.histories = histories;
    placement = config.placement();
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int frameBytes) {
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
            case ClientCommand.WATCH -> watch(request, frame, payload, length);
            case ClientCommand.WATCH_MORE -> more(request, frame, payload, length);
            default -> unwatch(request, frame, payload, length);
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

  private @Nullable String watch(Request request, ByteBuffer frame, int payload, int length) {
    String refusal = WatchFrames.problem(frame, payload, length);
    if (refusal != null) {
      return refusal;
    }
    long number = frame.getLong(payload + WatchFrames.GROUP);
    GroupService group = routes.group(number);
    if (group == null) {
      return "WRONG_GROUP: this node has no group " + number;
    }
    int options = frame.get(payload + WatchFrames.OPTIONS);
    boolean isPrefix = (options & WatchFrames.PREFIX) != 0;
    ByteBuffer key = frame.slice(payload + WatchFrames.KEY, WatchFrames.keyLength(frame, payload));
    long groupOfKey = isPrefix ? number : placement.groupOf(key, 0, key.limit());
    if (groupOfKey != number) {
      return "WRONG_GROUP: the key is in group " + groupOfKey;
    }
    refusal = obstacle(request, group.raft().view(), weight(key.limit()));
    if (refusal != null) {
      return refusal;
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
    long after = frame.getLong(payload + WatchFrames.AFTER);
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
      answer(request, ClientAnswer.HISTORY_GONE, number, after, history.floor());
      return null;
    }
    WatchCursor.Reader reader =
        new WatchCursor.Reader(
            request.origin,
            request.sequence,
            (options & WatchFrames.PREVIOUS) != 0,
            WatchFrames.token(frame, payload));
    WatchCursor watch = history.watch(reader, key, isPrefix, after);
    add(watch, admission.quotaKeyOf(request));
    grant(request, watch, frame.getInt(payload + WatchFrames.CREDIT));
    return null;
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
  private @Nullable String obstacle(Request request, GroupView view, int weight) {
    Owner owner = owners.get(request.origin);
    if (owner != null && owner.watches.containsKey(request.sequence)) {
      return "MALFORMED: this connection has a watch with this sequence already";
    }
    if (!life.isServing()) {
      return life.refusal();
    }
    if (view.replica() == 0 || view.isLoading()) {
      return "BUSY: this node has no replica of group " + view.group() + ", or still loads it";
    }
    int maxOfNode = knobs.get(Knob.NODE_WATCHES);
    int maxOfConnection = maxOfNode / 4;
    if (owner != null && owner.count + weight > maxOfConnection) {
      knobs.reached(Knob.NODE_WATCHES);
      return "BUSY: a connection has at most " + maxOfConnection + " watches; end some";
    }
    int share = admission.quotaKeyOf(request);
    if (Principal.isQuotaReached(share, countsOfShares.get(share), maxOfNode - count)) {
      return "BUSY: this caller has its share of the node's watches; end some, or ask another node";
    }
    return !knobs.allows(Knob.NODE_WATCHES, count + weight - 1)
        ? "BUSY: a node has at most " + maxOfNode + " watches; ask another one"
        : null;
  }

  private @Nullable String more(Request request, ByteBuffer frame, int payload, int length) {
    if (length != 8) {
      return "MALFORMED: WATCH_MORE has a payload of 8 bytes: watch and credit";
    }
    int creditBytes = frame.getInt(payload + 4);
    String refusal = WatchFrames.creditProblem(creditBytes);
    WatchCursor watch = refusal == null ? find(request, frame.getInt(payload)) : null;
    if (watch != null) {
      grant(request, watch, creditBytes);
    }
    return refusal;
  }

  private @Nullable String unwatch(Request request, ByteBuffer frame, int payload, int length) {
    if (length != 4) {
      return "MALFORMED: UNWATCH has a payload of 4 bytes: watch";
    }
    WatchCursor watch = find(request, frame.getInt(payload));
    if (watch != null) {
      remove(watch);
      answers.empty(request, ClientAnswer.OK);
    }
    return null;
  }

  /** A watch of the request's connection; if there is none, the request is answered. */
  private @Nullable WatchCursor find(Request request, int sequence) {
    Owner owner = owners.get(request.origin);
    WatchCursor watch = owner == null ? null : owner.watches.get(sequence);
    if (watch == null) {
      answers.empty(request, ClientAnswer.NOT_FOUND);
    }
    return watch;
  }

  private void grant(Request request, WatchCursor watch, int creditBytes) {
    watch.grant(creditBytes);
    GroupHistory history = watch.history();
    answer(request, ClientAnswer.CHANGES, history.group(), watch.complete(), history.applied());
  }

  private void answer(Request to, int code, long group, long complete, long last) {
    answers.encoded(
        to,
        code,
        WatchFrames.HEAD_BYTES,
        (buffer, at) -> WatchFrames.putHead(buffer, at, group, complete, last));
  }

  private static int weight(int keyLength) {
    return 1 + keyLength / 128;
  }

  private void add(WatchCursor watch, int share) {
    Owner owner = owners.get(watch.reader().connection());
    if (owner == null) {
      owner = new Owner(share);
      owners.put(watch.reader().connection(), owner);
    }
    owner.watches.put(watch.reader().sequence(), watch);
    count(owner, weight(watch.keyLength()));
  }

  private void count(Owner owner, int weight) {
    owner.count += weight;
    count += weight;
    long ofShare = countsOfShares.remove(owner.share) + weight;
    if (ofShare > 0) {
      countsOfShares.put(owner.share, ofShare);
    }
  }

  private void remove(WatchCursor watch) {
    Owner owner = Objects.requireNonNull(owners.get(watch.reader().connection()));
    owner.watches.remove(watch.reader().sequence());
    count(owner, -weight(watch.keyLength()));
    if (owner.count == 0) {
      owners.remove(watch.reader().connection());
    }
    watch.history().remove(watch);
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
      budgetBytes -= TURN_COST_BYTES + turn(Objects.requireNonNull(histories.ready.next()));
    }
  }

  /** Returns the work, in bytes. */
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
    if (watch.end() != null) {
      remove(watch);
    }
    return bytes + watch.workBytes();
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
        watch.reader().sequence());
    replies.add(watch.reader().connection(), PAYLOAD + payloadBytes);
  }

  /** When {@link #flush} must run at the latest. */
  public long nextDeadlineNanos() {
    return histories.ready.isEmpty() ? histories.nextDeadlineNanos() : clock.nowNanos();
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
    for (int i = owners.first(); i >= 0; i = owners.next(i)) {
      Owner each = owners.valueAt(i);
      int sum = 0;
      for (WatchCursor watch : each.watches.values()) {
        sum += weight(watch.keyLength());
      }
      Check.that(!admission.hasLeft(owners.keyAt(i)), "watches end with their connection");
      Check.that(each.count == sum, "a connection's watches add up", each.count);
      Check.that(each.watches.size() == 1 || sum <= limit / 4, "a connection keeps its limit", sum);
      recounted.put(each.share, recounted.get(each.share) + sum);
      total += sum;
    }
    Check.that(count == total && total <= limit, "a node counts and limits its watches", count);
    Check.that(recounted.hasSameEntries(countsOfShares), "each caller's watches add up");
    histories.audit();
  }
}
