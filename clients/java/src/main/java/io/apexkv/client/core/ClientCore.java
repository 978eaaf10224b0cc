package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;

/**
 * A client without sockets, threads and clocks: what it does follows from its settings and inputs
 * alone. The simulator and the socket client drive this same class.
 *
 * <p>It learns the cluster from its seeds, sends each operation to the leader of its group, and
 * tries again after redirects, lost connections, silence and errors until the operation's time is
 * over. Writes go under a session of their group, so that what is sent again is applied once; see
 * {@link Outcome} for what FAILED and UNKNOWN promise. Requests that are pending together have no
 * order among each other. Those in quorum keyspaces go to any node: see {@link Coordinators}.
 *
 * <p>Every input carries the time: monotonic nanoseconds, never going back. After each, {@link
 * #nextDeadlineNanos} says when {@link #onTime} is due.
 */
public final class ClientCore {

  /** What {@link #nextDeadlineNanos} answers if no time is awaited. */
  public static final long NO_DEADLINE = TimerQueue.NONE;

  private final ClientSettings settings;
  private final Calls calls;
  final NodeLinks links;
  final Topology topology;
  private final Writes writes;
  private final Refusals refusals;
  private final Coordinators coordinators;
  final ClusterVerifier rollCall;

  /** Operations whose group is not known: they wait for a node to describe the cluster. */
  final CallQueue unrouted = new CallQueue();

  @Nullable Call describing;
  private String lastTrouble = "no node has answered";
  long nowNanos = Long.MIN_VALUE;
  private boolean telling;
  private boolean closed;

  /** A core that knows its settings' seeds and has sent nothing. */
  public ClientCore(ClientSettings settings, Transport transport) {
    this.settings = settings;
    Backoff backoff = new Backoff(settings);
    calls = new Calls(settings, backoff);
    Handler handler = new Handler();
    links = new NodeLinks(settings, backoff, transport, handler);
    topology = new Topology(links);
    writes = new Writes(settings, handler);
    refusals = new Refusals(handler, topology, writes);
    coordinators = new Coordinators(links, handler);
    ClusterVerifierCallbacks welcomes =
        new ClusterVerifierCallbacks(this, calls, writes, coordinators);
    rollCall = new ClusterVerifier(links, topology, welcomes);
    for (String seed : settings.seeds()) {
      links.addSeed(seed);
    }
  }

  /**
   * Tells a new core the id of its cluster. It then begins with the first node of that id that
   * answers, and does not ask the other seeds.
   */
  public void expect(long clusterHigh, long clusterLow) {
    rollCall.expect(new ToldIdentity(clusterHigh, clusterLow, 0, false));
  }

  /**
   * A new core of the same cluster and era, to replace this one after an input has thrown. The
   * driver must end this core's requests.
   */
  public ClientCore successor(Transport transport) {
    ClientCore next = new ClientCore(settings, transport);
    next.rollCall.inherit(rollCall);
    links.trusted().forEach(link -> next.links.to(link.address, true));
    return next;
  }

  /** Submits a request with the usual timeout; the completion is told its outcome exactly once. */
  public void submit(long nowNanos, ClientRequest request, Completion completion) {
    submit(nowNanos, request, settings.operationTimeoutNanos(), completion);
  }

  /**
   * Submits a request.
   *
   * @param timeoutNanos how long it may take, at least 1
   * @throws IllegalStateException if the request was submitted before
   */
  public void submit(
      long nowNanos, ClientRequest request, long timeoutNanos, Completion completion) {
    if (!request.submit()) {
      throw new IllegalStateException("a request is submitted once");
    }
    begin(nowNanos);
    String refusal = refusal(request);
    long deadlineNanos = this.nowNanos + Math.max(1, timeoutNanos);
    Call call = calls.begin(request, completion, deadlineNanos);
    if (refusal != null) {
      end(call, new Outcome.Failed(refusal));
    } else {
      rollCall.prepare(this.nowNanos);
      route(call);
    }
    tell();
  }

  private @Nullable String refusal(ClientRequest request) {
    if (closed) {
      return ErrorCause.CLOSED.message("this client was closed");
    }
    if (request.isOutdated()) {
      return Era.OVER;
    }
    return request.isRenewal() || calls.hasRoom(request)
        ? null
        : "BUSY: " + calls.pendingRequests() + " requests of this client are pending";
  }

  /** A connection that the transport was asked for is established. */
  public void onConnected(long nowNanos, long connection) {
    begin(nowNanos);
    links.onConnected(connection, this.nowNanos);
    tell();
  }

  /**
   * A connection could not be made or was lost.
   *
   * @param reason for the messages of outcomes, such as "connection refused"
   */
  public void onDisconnected(long nowNanos, long connection, String reason) {
    begin(nowNanos);
    links.onDisconnected(connection, reason, this.nowNanos);
    tell();
  }

  /** The nodes' message if they keep refusing this client's login; else null. */
  public @Nullable String lockout() {
    return links.lockout();
  }

  /** One whole frame came; the bytes are the caller's again when this returns. */
  public void onFrame(long nowNanos, long connection, ByteBuffer buffer, int offset, int length) {
    begin(nowNanos);
    links.onFrame(connection, buffer, offset, length, this.nowNanos);
    tell();
  }

  /** A part of a frame came. So the connection lives, however slow it is. */
  public void onProgress(long nowNanos, long connection) {
    begin(nowNanos);
    links.onProgress(connection, this.nowNanos);
  }

  /** Time has passed. */
  public void onTime(long nowNanos) {
    begin(nowNanos);
    links.onTime(this.nowNanos);
    rollCall.onTime(this.nowNanos);
    if (!closed) {
      writes.onTime(this.nowNanos);
    }
    for (Call call = calls.pollDue(this.nowNanos);
        call != null;
        call = calls.pollDue(this.nowNanos)) {
      if (this.nowNanos >= call.deadlineNanos) {
        expire(call);
      } else if (call.queue == null && !call.inFlight) {
        resume(call);
      }
    }
    tell();
  }

  /** Asks a node which servers the cluster has now. A driver calls it now and then. */
  public void refresh(long nowNanos) {
    begin(nowNanos);
    if (!closed && topology.isKnown()) {
      describe();
    }
    tell();
  }

  /** When {@link #onTime} is due, or {@link #NO_DEADLINE}. */
  public long nextDeadlineNanos() {
    long nanos = Math.min(calls.nextDeadlineNanos(), links.nextDeadlineNanos());
    nanos = closed ? nanos : Math.min(nanos, writes.nextDeadlineNanos());
    return Math.min(nanos, rollCall.nextDeadlineNanos());
  }

  /** The time with the present cluster. Any thread may ask. */
  public Era era() {
    return rollCall.era();
  }

  /**
   * Which group has which key, as the last node said that was asked or newly connected; or null.
   * Any thread may ask.
   */
  public @Nullable Placement placement() {
    return topology.placement();
  }

  /** Requests submitted and not ended. */
  public int pendingRequests() {
    return calls.pendingRequests();
  }

  /**
   * Ends every pending request, as FAILED or UNKNOWN, and says farewell: sessions are closed with
   * one frame each, whose answers nobody waits for. The connections stay open until {@link
   * #disconnect}, so that the transport can send what it holds. Later requests fail; closing again
   * does nothing.
   */
  public void close(long nowNanos) {
    begin(nowNanos);
    if (closed) {
      return;
    }
    closed = true;
    for (Call call : calls.open()) {
      giveUp(call, ErrorCause.CLOSED.message("this client was closed"));
    }
    writes.forEachSession(
        (group, session) -> {
          NodeLink leader = topology.leader(group);
          if (leader != null && leader.state == NodeLink.State.CONNECTED) {
            links.sendOnly(leader, ClientRequest.closeSession(group, session));
          }
        });
    tell();
  }

  /** Closes all connections; the last act. */
  public void disconnect() {
    links.closeAll();
  }

  private void begin(long nowNanos) {
    this.nowNanos = Math.max(this.nowNanos, nowNanos);
  }

  /** Tells the outcomes of this input, after everything else; completions may submit more. */
  private void tell() {
    if (telling) {
      return;
    }
    telling = true;
    try {
      for (Call call = calls.pollEnded(); call != null; call = calls.pollEnded()) {
        Completion completion = call.completion;
        Outcome outcome = call.outcome;
        if (completion != null && outcome != null) {
          completion.completed(outcome);
        }
      }
    } finally {
      telling = false;
    }
  }

  /** Sends a call where it belongs, as soon as this is known. */
  private void route(Call call) {
    if (call.request.isInKeyspace() && call.request.address() == null) {
      coordinators.dispatch(call, nowNanos);
    } else if (!call.request.isOperation()) {
      dispatch(call);
    } else if (!topology.isPlaced()) {
      unrouted.addLast(call);
      describe();
    } else {
      call.group = topology.groupOf(call.request);
      if (call.request.isWrite()) {
        writes.add(call, nowNanos);
      } else {
        dispatch(call);
      }
    }
  }

  private void dispatch(Call call) {
    NodeLink link = topology.choose(call, nowNanos);
    if (link == null) {
      pause(call, lastTrouble);
    } else {
      call.forwarded = call.group != 0 && topology.isThrough(call.group, link);
      links.send(link, call, nowNanos);
      if (call.forwarded) {
        links.probe(topology.leader(call.group), nowNanos);
      }
    }
  }

  /** The end of a pause. The core's own requests stop where nobody waits for them any more. */
  private void resume(Call call) {
    if (call == describing && unrouted.isEmpty()) {
      drop(call);
    } else if (call.request.code() == ClientCommand.OPEN_SESSION && !writes.isWanted(call)) {
      drop(call);
      writes.dropped(call);
    } else if (topology.isMisplaced(call)) {
      refusals.misplaced(call, nowNanos);
    } else if (call.group == 0) {
      route(call);
    } else {
      dispatch(call);
    }
  }

  void drop(Call call) {
    if (call == describing) {
      describing = null;
    }
    end(call, new Outcome.Failed(ErrorCause.CLOSED.message("nobody waits for it")));
  }

  private void pause(Call call, String why) {
    if (call.greeting) {
      drop(call);
      return;
    }
    // Other calls cite this reason, and must not claim that they may have been applied.
    lastTrouble =
        ErrorWord.of(why) == ErrorWord.UNKNOWN ? "the cluster is slow, or has lost a leader" : why;
    calls.pause(call, nowNanos, why);
  }

  void describe() {
    if (describing == null) {
      Call call = calls.beginOwn(ClientRequest.describe(null));
      describing = call;
      dispatch(call);
    }
  }

  void described(ClusterDescription description, NodeLink from) {
    topology.learn(description, from);
    for (NodeLink deposed : topology.replaceSilentLeaders(description)) {
      links.abandon(deposed, nowNanos);
    }
    for (Call call = topology.isPlaced() ? unrouted.poll() : null;
        call != null;
        call = unrouted.poll()) {
      route(call);
    }
  }

  /**
   * Sends a write without effect under the number of an unanswered call. If the call was applied,
   * the session answers with its cached result. Otherwise the call can't be applied any more.
   */
  private void resolveLater(Call call, Session session) {
    Call probe = calls.begin(call.request.probe(), call.request::completeLate, Call.NO_DEADLINE);
    session.transfer(call, probe);
    calls.pause(probe, nowNanos, call.trouble);
  }

  private void expire(Call call) {
    if (call.request.lateListener != null && call.session != null && call.mayBeApplied()) {
      resolveLater(call, call.session);
    }
    String trouble = call.trouble.isEmpty() ? lastTrouble : call.trouble;
    giveUp(
        call,
        call.inFlight
            ? ErrorCause.TIMEOUT.message("no answer came in time")
            : ErrorCause.RETRIES_TIMED_OUT.message(trouble));
  }

  /** Ends a call without a definite answer: UNKNOWN if it may be applied, else FAILED. */
  void giveUp(Call call, String message) {
    end(call, call.mayBeApplied() ? new Outcome.Unknown(message) : new Outcome.Failed(message));
  }

  private void end(Call call, Outcome outcome) {
    calls.end(call, outcome);
    coordinators.ended(call);
    if (!closed) {
      writes.settled(call, nowNanos);
    }
  }

  /** What links and writes tell and ask; kept off the public face. */
  private final class Handler
      implements NodeLinks.Owner, Writes.Core, Refusals.Core, Coordinators.Core {

    @Override
    public Call greeting() {
      Call call = calls.beginOwn(ClientRequest.describe(null));
      call.greeting = true;
      return call;
    }

    @Override
    public boolean admits(Call greeting, ByteBuffer frame, int offset, int length) {
      drop(greeting);
      int answer = ClientFrame.command(frame, offset);
      int payload = offset + ClientFrame.HEADER_BYTES;
      int payloadBytes = length - ClientFrame.HEADER_BYTES;
      return AnswerCodec.decode(ClientCommand.DESCRIBE, answer, frame, payload, payloadBytes)
              instanceof Outcome.Described described
          && rollCall.known().admits(ToldIdentity.of(described.description()));
    }

    @Override
    public boolean answered(Call call, NodeLink link, ByteBuffer frame, int offset, int length) {
      int answer = ClientFrame.command(frame, offset);
      int payload = offset + ClientFrame.HEADER_BYTES;
      int payloadBytes = length - ClientFrame.HEADER_BYTES;
      if (call.greeting && answer != ClientAnswer.DESCRIPTION) {
        return false;
      }
      if (answer == ClientAnswer.ERROR || answer == ClientAnswer.REDIRECT) {
        String text = AnswerCodec.text(frame, payload, payloadBytes);
        if (text == null) {
          return false;
        }
        if (answer == ClientAnswer.ERROR) {
          coordinators.refused(call, link, text, nowNanos);
          refusals.refused(call, link, text, nowNanos);
        } else {
          refusals.redirected(call, link, text, nowNanos);
        }
        return true;
      }
      if (call.request.code() == ClientCommand.OPEN_SESSION) {
        return answer == ClientAnswer.SESSION && opened(call, link, frame, payload, payloadBytes);
      }
      Outcome outcome =
          AnswerCodec.decode(call.request.answeredAs(), answer, frame, payload, payloadBytes);
      if (outcome == null) {
        return false;
      }
      if (!call.request.isForAnyReplica()) {
        learnLeader(call, link, ClientFrame.sender(frame, offset));
      }
      if (call.session != null) {
        call.session.used(call, call.request.isTransaction() ? payloadBytes : 0, nowNanos);
      }
      boolean own = call == describing;
      ClientCore.this.end(call, outcome);
      if (outcome instanceof Outcome.Described described) {
        describing = own ? null : describing;
        if (call.greeting) {
          rollCall.greeted(link, described.description(), nowNanos);
        } else if (!rollCall.described(link, described.description(), nowNanos)) {
          describe();
        } else if (own) {
          described(described.description(), link);
        }
      }
      return true;
    }

    private boolean opened(Call call, NodeLink link, ByteBuffer frame, int payload, int bytes) {
      if (!writes.opened(call, frame, payload, bytes, nowNanos)) {
        return false;
      }
      int sender = ClientFrame.sender(frame, payload - ClientFrame.HEADER_BYTES);
      learnLeader(call, link, sender);
      drop(call);
      return true;
    }

    /** Only the leader answers so. A node that forwards passes the leader's answer on. */
    private void learnLeader(Call call, NodeLink link, int sender) {
      NodeLink leader = call.forwarded ? topology.member(sender) : link;
      if (leader != null && leader != topology.leader(call.group) && !topology.isMisplaced(call)) {
        topology.leads(call.group, leader);
      }
    }

    @Override
    public void lost(Call call, boolean sent, String why) {
      call.doubt |= sent && call.request.isWrite();
      if (call.mayBeApplied() && call.session == null) {
        giveUp(call, "DISCONNECTED: " + why);
      } else {
        pause(call, why);
      }
    }

    /** A leader that hangs says nothing, but the others know who has taken its place. */
    @Override
    public void silent(NodeLink link) {
      if (!topology.isReplaceableLeader(link)) {
        return;
      }
      Call question = describing;
      if (question != null && link.carries(question)) {
        drop(question);
      }
      describe();
    }

    @Override
    public void down(NodeLink link, String why) {
      coordinators.down(why, nowNanos);
      if (topology.down(link) && calls.pendingRequests() > 0) {
        describe();
      }
    }

    @Override
    public void gone(NodeLink link) {
      rollCall.down(link, nowNanos);
    }

    @Override
    public void dispatch(Call call) {
      ClientCore.this.dispatch(call);
    }

    @Override
    public Call begin(ClientRequest request, long group) {
      Call call = calls.beginOwn(request);
      call.group = group;
      ClientCore.this.dispatch(call);
      return call;
    }

    @Override
    public void closeSession(long group, long session) {
      ClientRequest request = ClientRequest.closeSession(group, session).within(era());
      dispatch(calls.begin(request, _ -> {}, nowNanos + settings.operationTimeoutNanos()));
    }

    @Override
    public void end(Call call, Outcome outcome) {
      ClientCore.this.end(call, outcome);
    }

    @Override
    public void pause(Call call, String why) {
      ClientCore.this.pause(call, why);
    }

    @Override
    public void giveUp(Call call, String message) {
      ClientCore.this.giveUp(call, message);
    }

    @Override
    public void expire(Call call) {
      ClientCore.this.expire(call);
    }

    @Override
    public void describeAgain() {
      describe();
    }
  }
}
