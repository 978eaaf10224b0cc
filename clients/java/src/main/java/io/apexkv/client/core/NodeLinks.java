package io.apexkv.client.core;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The connections to all nodes that were heard of, and what is in flight on each.
 *
 * <p>A connection that leaves a request unanswered for too long is closed, so that every call has
 * at most one sending under way and every sending ends: by an answer, or with its connection. The
 * time in which a frame {@linkplain NodeLink#progressed is on its way} does not count.
 *
 * <p>While a link {@linkplain #isBusy is busy}, a renewal takes the link's <em>bypass</em>: a
 * second link to the same address. It connects at its first use and closes with the main
 * connection. If it can't be opened, the main connection takes its renewals. No other class sees a
 * bypass: its answers count as the main link's, and its failure says nothing about the node.
 *
 * <p>A {@linkplain Transaction#hedge hedge} takes the <em>spare</em>, because both other
 * connections may hang. The spare is like a bypass, but closes whenever it is idle.
 */
final class NodeLinks {

  /** Addresses that a client remembers at most; more can only be a mistake. */
  static final int MOST_LINKS = 256;

  /** A node that forwards or coordinates waits for others, and answers if that was in vain. */
  private static final int ATTEMPTS_OF_FORWARDED = 2;

  /**
   * A node is silent after this part of an attempt: usually 250 ms, about the time of an election.
   */
  private static final int SILENCES_OF_ATTEMPT = 6;

  private static final int DOUBTS_OF_SILENCE = 3;

  /** How often it is looked for a leader that can't be reached. */
  private static final long PROBE_NANOS = 5_000_000_000L;

  /** Multiplies the backoff after a refused login. The result stays below the default timeout. */
  private static final int REFUSED_BACKOFF_FACTOR = 8;

  /** Fewer refusals may come from a node that has not applied a new secret yet. */
  private static final int REFUSALS_OF_LOCKOUT = 6;

  /** A link is busy with this many calls in flight, or with an older call than this. */
  private static final int BUSY_CALLS = 8;

  private static final long BUSY_NANOS = 100_000_000L;

  /** Told what becomes of calls. */
  interface Owner {
    /** A connection was made: asks the node there of which cluster it is. */
    Call greeting();

    /** Ends the greeting of a bypass; true if its node is known to be of the client's cluster. */
    boolean admits(Call greeting, ByteBuffer frame, int offset, int length);

    /** An answer to a call that has not ended; false if it can't be understood. */
    boolean answered(Call call, NodeLink link, ByteBuffer frame, int offset, int length);

    /** A call's sending ended without an answer, or it could not be sent to this link at all. */
    void lost(Call call, boolean sent, String why);

    /** A link {@linkplain NodeLink#isSilent is silent}; told again and again while that lasts. */
    void silent(NodeLink link);

    /** A connection was lost or could not be made; its calls are told after this. */
    void down(NodeLink link, String why);

    /** The same, after its calls were told. */
    void gone(NodeLink link);
  }

  /** Told what concerns watches, which have no calls. */
  interface Listener {
    /** A link is connected. */
    void opened(NodeLink link);

    /** A frame that answers no call; false if it can't be understood. */
    boolean frame(NodeLink link, ByteBuffer frame, int offset, int length);

    /** A connection was lost or could not be made. */
    void down(NodeLink link);

    /** Whether a link carries a watch. */
    boolean hasWatchOn(NodeLink link);

    /** A seed is of another cluster now. */
    void otherCluster();
  }

  private final ClientSettings settings;
  private final Backoff backoff;
  final Transport transport;
  private final Owner owner;
  private final List<NodeLink> links = new ArrayList<>();
  private final LongMap<NodeLink> byConnection = new LongMap<>();
  private final TimerQueue timers = new TimerQueue();
  private @Nullable Listener listener;
  private long lastConnection;
  private int lastSequence;
  private int turn;
  private int seedTurn;

  NodeLinks(ClientSettings settings, Backoff backoff, Transport transport, Owner owner) {
    this.settings = settings;
    this.backoff = backoff;
    this.transport = transport;
    this.owner = owner;
  }

  /**
   * The link to an address; null if too many addresses were heard of already.
   *
   * @param trusted whether it is, if it is new: see {@link NodeLink#trusted}
   */
  @Nullable
  NodeLink to(String address, boolean trusted) {
    for (NodeLink link : links) {
      if (link.address.equals(address)) {
        return link;
      }
    }
    if (links.size() == MOST_LINKS) {
      return null;
    }
    NodeLink link = new NodeLink(links.size(), address, trusted);
    links.add(link);
    return link;
  }

  void listen(Listener only) {
    listener = only;
  }

  /** All links, not to be changed. */
  List<NodeLink> all() {
    return links;
  }

  /** A new list of the links that lead to the cluster, as far as is known. */
  List<NodeLink> trusted() {
    List<NodeLink> trusted = new ArrayList<>(links);
    trusted.removeIf(link -> !link.trusted);
    return trusted;
  }

  /** How many different addresses the user gave. */
  int seeds() {
    return (int) links.stream().filter(link -> link.isSeed).count();
  }

  /** Whether a node of the right cluster is connected. */
  boolean isAnyOpen() {
    return links.stream().anyMatch(link -> link.state == NodeLink.State.CONNECTED);
  }

  /** The message of a node that keeps refusing the login, while no node is connected; else null. */
  @Nullable
  String lockout() {
    for (NodeLink link : links) {
      if (link.hasAnswered && link.refusals >= REFUSALS_OF_LOCKOUT && !isAnyOpen()) {
        return link.refusal;
      }
    }
    return null;
  }

  /** For a frame that is no call. */
  int nextSequence() {
    return ++lastSequence;
  }

  /** Remembers an address that the user gave. */
  void addSeed(String address) {
    NodeLink link = to(address, true);
    if (link != null) {
      link.isSeed = true;
    }
  }

  /**
   * A link to any node of the cluster, by turns, rather a connected one that is not silent; null if
   * all rest after failures.
   */
  @Nullable
  NodeLink any(long nowNanos) {
    NodeLink usable = null;
    NodeLink silent = null;
    for (int i = 0; i < links.size(); i++) {
      NodeLink link = links.get((turn + i) % links.size());
      if (!link.trusted) {
        continue;
      }
      if (link.isSilent()) {
        silent = link;
      } else if (link.state == NodeLink.State.CONNECTED) {
        turn = link.id + 1;
        return link;
      } else if (usable == null && link.isUsable(nowNanos)) {
        usable = link;
      }
    }
    if (usable == null) {
      return silent;
    }
    turn = usable.id + 1;
    return usable;
  }

  /**
   * The seeds by turns; null if all have failed. One that has failed is connected again, and left
   * out until it answers.
   */
  @Nullable
  NodeLink nextSeed(long nowNanos) {
    for (int i = 0; i < links.size(); i++) {
      NodeLink link = links.get((seedTurn + i) % links.size());
      if (link.isSeed && link.isUsable(nowNanos)) {
        if (link.failures == 0) {
          seedTurn = link.id + 1;
          return link;
        }
        connect(link, nowNanos);
      }
    }
    return null;
  }

  /** Sends a call now or as soon as the link is connected. The link must be usable. */
  void send(NodeLink link, Call call, long nowNanos) {
    if (link.state != NodeLink.State.CONNECTED) {
      link.waiting.addLast(call);
      connect(link, nowNanos);
    } else if (call.request.isRenewal()
        && link.main == null
        && (call.request.isHedge || isBusy(link, nowNanos))
        && bypassOf(link, call.request.isHedge).isUsable(nowNanos)) {
      send(bypassOf(link, call.request.isHedge), call, nowNanos);
    } else {
      transmit(link, call, nowNanos);
    }
  }

  /** Whether a renewal could queue there: behind many calls, a slow call, or a watch backlog. */
  private boolean isBusy(NodeLink link, long nowNanos) {
    LongMap<Call> calls = link.inFlight;
    return calls.size() >= BUSY_CALLS
        || (!calls.isEmpty() && nowNanos - calls.valueAt(calls.first()).sentNanos > BUSY_NANOS)
        || (listener != null && listener.hasWatchOn(link));
  }

  private static NodeLink bypassOf(NodeLink link, boolean isSpare) {
    NodeLink bypass = isSpare ? link.spare : link.bypass;
    if (bypass == null) {
      bypass = new NodeLink((isSpare ? 2 : 1) * MOST_LINKS + link.id, link.address, false);
      bypass.main = link;
      if (isSpare) {
        link.spare = bypass;
      } else {
        link.bypass = bypass;
      }
    }
    return bypass;
  }

  /** Begins to connect to every seed that is not among some links, unless it rests. */
  void connectSeedsBut(List<NodeLink> known, long nowNanos) {
    for (int i = 0; i < links.size(); i++) {
      NodeLink link = links.get(i);
      if (link.isSeed && link.isUsable(nowNanos) && !known.contains(link)) {
        connect(link, nowNanos);
      }
    }
  }

  /** Looks whether a leader that is out of reach can be reached by now. */
  void probe(@Nullable NodeLink leader, long nowNanos) {
    if (leader != null && leader.isToBeProbed(nowNanos)) {
      leader.probeAtNanos = nowNanos + PROBE_NANOS;
      connect(leader, nowNanos);
    }
  }

  /** Begins to connect if nothing is under way. The link must be usable. */
  void connect(NodeLink link, long nowNanos) {
    if (link.state == NodeLink.State.IDLE) {
      link.state = NodeLink.State.CONNECTING;
      link.connection = ++lastConnection;
      link.connectDeadlineNanos = nowNanos + settings.connectTimeoutNanos();
      byConnection.put(link.connection, link);
      timers.set(link.id, link.connectDeadlineNanos);
      transport.connect(link.connection, link.address);
    }
  }

  /** Sends a request whose answer nobody waits for. The link must be connected. */
  void sendOnly(NodeLink link, ClientRequest request) {
    int offset = request.finishPlain(++lastSequence, ClientFrame.FLAG_REDIRECT);
    transport.send(link.connection, request.frame(), offset, request.bytes() - offset);
  }

  private void transmit(NodeLink link, Call call, long nowNanos) {
    int sequence = ++lastSequence;
    call.inFlight = true;
    call.sentNanos = nowNanos;
    call.patientSinceNanos = nowNanos;
    call.firstSentNanos = Math.min(call.firstSentNanos, nowNanos);
    if (link.inFlight.isEmpty()) {
      link.heardNanos = nowNanos;
      timers.set(link.id, Math.min(patienceEndsNanos(call), doubtNanos(link)));
    }
    link.inFlight.put(Integer.toUnsignedLong(sequence), call);
    int offset = call.finishFrame(sequence);
    transport.send(link.connection, call.request.frame(), offset, call.request.bytes() - offset);
  }

  void onConnected(long connection, long nowNanos) {
    NodeLink link = byConnection.get(connection);
    if (link == null || link.state != NodeLink.State.CONNECTING) {
      return;
    }
    transmit(link, owner.greeting(), nowNanos);
  }

  /** A node has answered there. The link stays CONNECTING until it is opened or dismissed. */
  void hold(NodeLink link) {
    link.isHeld = true;
    timers.cancel(link.id);
  }

  /** A node of the right cluster answers there: what waited for that goes out. */
  void open(NodeLink link, long nowNanos) {
    link.state = NodeLink.State.CONNECTED;
    link.isHeld = false;
    link.hasAnswered = true;
    link.refusals = 0;
    for (Call call = link.waiting.poll(); call != null; call = link.waiting.poll()) {
      send(link, call, nowNanos);
    }
    if (listener != null && link.main == null) {
      listener.opened(link);
    }
  }

  void onDisconnected(long connection, String reason, long nowNanos) {
    NodeLink link = byConnection.get(connection);
    if (link != null) {
      fail(link, reason, nowNanos);
    }
  }

  void onProgress(long connection, long nowNanos) {
    NodeLink link = byConnection.get(connection);
    if (link != null) {
      link.progressed(nowNanos);
    }
  }

  void onFrame(long connection, ByteBuffer buffer, int offset, int length, long nowNanos) {
    NodeLink link = byConnection.get(connection);
    if (link == null) {
      return;
    }
    if (length < ClientFrame.HEADER_BYTES
        || ClientFrame.lengthOf(buffer, offset, length) != length) {
      closeAndFail(link, "it sent bytes that are not a frame of this protocol", nowNanos);
      return;
    }
    if (ClientFrame.command(buffer, offset) == ClientAnswer.PROGRESS) {
      link.progressed(nowNanos);
      return;
    }
    link.failures = 0;
    link.heardNanos = nowNanos;
    long sequence = Integer.toUnsignedLong(ClientFrame.sequence(buffer, offset));
    boolean isFurther = (ClientFrame.flags(buffer, offset) & ClientFrame.FLAG_FURTHER) != 0;
    if (isFurther) {
      link.extendDeadlines(length - ClientFrame.HEADER_BYTES, nowNanos);
    }
    Call call = isFurther ? null : link.takeAnswered(sequence, nowNanos);
    if (call == null) {
      if (listener != null && link.main == null && !listener.frame(link, buffer, offset, length)) {
        closeAndFail(link, "it sent a frame that doesn't fit a watch", nowNanos);
      }
      return;
    }
    call.inFlight = false;
    NodeLink node = link.main == null ? link : link.main;
    if (call.greeting && link.main != null) {
      if (owner.admits(call, buffer, offset, length)) {
        open(link, nowNanos);
      } else {
        closeAndFail(link, "it is not known to be of this cluster", nowNanos);
      }
    } else if (!call.isEnded() && !owner.answered(call, node, buffer, offset, length)) {
      String why =
          "it gave an answer that doesn't fit: 0x"
              + Integer.toHexString(ClientFrame.command(buffer, offset));
      owner.lost(call, true, link.address + ": " + why);
      closeAndFail(link, why, nowNanos);
    }
    if (link == node.spare && link.state == NodeLink.State.CONNECTED && link.inFlight.isEmpty()) {
      close(link);
    }
  }

  void onTime(long nowNanos) {
    for (int id = timers.pollDue(nowNanos); id >= 0; id = timers.pollDue(nowNanos)) {
      NodeLink node = links.get(id % MOST_LINKS);
      NodeLink link = id < MOST_LINKS ? node : bypassOf(node, id >= 2 * MOST_LINKS);
      if (link.state == NodeLink.State.CONNECTING) {
        closeAndFail(link, "it could not be connected in time", nowNanos);
      } else if (!link.inFlight.isEmpty()) {
        Call oldest = link.inFlight.valueAt(link.inFlight.first());
        long deadlineNanos = patienceEndsNanos(oldest);
        if (deadlineNanos <= nowNanos) {
          closeAndFail(link, "it left a request unanswered for too long", nowNanos);
        } else {
          boolean isDoubted = doubtNanos(link) <= nowNanos;
          link.doubtedNanos = isDoubted ? nowNanos : link.doubtedNanos;
          timers.set(id, Math.min(deadlineNanos, doubtNanos(link)));
          if (isDoubted) {
            owner.silent(link);
          }
        }
      }
    }
  }

  /** When the owner is told next of its silence. A new connection has its own timeout. */
  private long doubtNanos(NodeLink link) {
    if (link.state != NodeLink.State.CONNECTED || link.main != null) {
      return TimerQueue.NONE;
    }
    long silenceNanos = settings.attemptTimeoutNanos() / SILENCES_OF_ATTEMPT;
    return 1
        + (link.isSilent()
            ? link.doubtedNanos + silenceNanos / DOUBTS_OF_SILENCE
            : link.heardNanos + silenceNanos);
  }

  private long patienceEndsNanos(Call call) {
    int attempts = call.forwarded || call.request.isInKeyspace() ? ATTEMPTS_OF_FORWARDED : 1;
    return call.patientSinceNanos + attempts * settings.attemptTimeoutNanos();
  }

  long nextDeadlineNanos() {
    return timers.nextDeadlineNanos();
  }

  /** Its calls need not wait for the end of their attempt. */
  void abandon(NodeLink link, long nowNanos) {
    closeAndFail(link, "it is silent, and another node leads now", nowNanos);
  }

  /** The node there is not known to be of this cluster: the address is left alone for a while. */
  void dismiss(NodeLink link, String why, long restNanos, long nowNanos) {
    closeAndFail(link, why, nowNanos);
    link.hasAnswered = false;
    link.retryAtNanos = nowNanos + restNanos;
  }

  /** Closes all connections but one; addresses that nodes told mean nothing any more. */
  void beginAnew(NodeLink seed, String why, long nowNanos) {
    if (listener != null) {
      listener.otherCluster();
    }
    for (NodeLink link : List.copyOf(links)) {
      if (link != seed) {
        closeAndFail(link, why, nowNanos);
      }
      if (!link.isSeed) {
        link.trusted = false;
        link.hasAnswered = false;
        link.retryAtNanos = nowNanos;
      }
    }
  }

  /** Closes all connections, without a word to anybody. */
  void closeAll() {
    for (NodeLink link : links) {
      close(link);
      close(link.bypass);
      close(link.spare);
    }
  }

  private void close(@Nullable NodeLink link) {
    if (link != null && link.state != NodeLink.State.IDLE) {
      transport.close(link.connection);
      reset(link);
    }
  }

  private void closeAndFail(NodeLink link, String why, long nowNanos) {
    if (link.state != NodeLink.State.IDLE) {
      transport.close(link.connection);
      fail(link, why, nowNanos);
    }
  }

  private void fail(NodeLink link, String reason, long nowNanos) {
    LongMap<Call> sent = link.inFlight;
    List<Call> unsent = new ArrayList<>();
    for (Call call = link.waiting.poll(); call != null; call = link.waiting.poll()) {
      unsent.add(call);
    }
    NodeLink main = link.main;
    // The retry of a renewal needs the bypass again.
    boolean mustRest = main == null || link.state != NodeLink.State.CONNECTED;
    reset(link);
    link.firstFailureNanos = link.failures == 0 ? nowNanos : link.firstFailureNanos;
    link.lastFailureNanos = nowNanos;
    link.failures++;
    long pauseNanos = backoff.nanos(-link.id - 1, link.failures);
    if (ErrorWord.REFUSED.matches(reason)) {
      link.refusal = reason;
      link.refusals++;
      pauseNanos = REFUSED_BACKOFF_FACTOR * backoff.nanos(-link.id - 1, link.refusals);
    } else {
      link.refusals = 0;
    }
    link.retryAtNanos = mustRest ? nowNanos + pauseNanos : nowNanos;
    String why = link.address + ": " + reason;
    if (link.bypass != null) {
      closeAndFail(link.bypass, reason, nowNanos);
      link.bypass = null;
    }
    if (link.spare != null) {
      closeAndFail(link.spare, reason, nowNanos);
      link.spare = null;
    }
    if (main == null) {
      owner.down(link, why);
      if (listener != null) {
        listener.down(link);
      }
    }
    for (int entry = sent.first(); entry >= 0; entry = sent.next(entry)) {
      Call call = sent.valueAt(entry);
      call.inFlight = false;
      if (!call.isEnded()) {
        owner.lost(call, true, why);
      }
    }
    for (Call call : unsent) {
      if (call.isEnded()) {
        continue;
      }
      if (main != null && main.state == NodeLink.State.CONNECTED) {
        transmit(main, call, nowNanos);
      } else {
        owner.lost(call, false, why);
      }
    }
    if (main == null) {
      owner.gone(link);
    }
  }

  private void reset(NodeLink link) {
    byConnection.remove(link.connection);
    timers.cancel(link.id);
    link.state = NodeLink.State.IDLE;
    link.isHeld = false;
    link.inFlight = new LongMap<>();
  }
}
