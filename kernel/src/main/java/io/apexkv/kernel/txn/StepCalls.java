package io.apexkv.kernel.txn;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.clients.ForwardLink;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.route.Retry;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends {@link TxnStep}s to the leaders of their groups, which may be this node. Each is delivered
 * at most once, and gets exactly one callback, during a later {@link #flush}.
 */
public final class StepCalls {

  /** An answer. Its error is empty unless its code is ERROR. */
  public record Reply(int code, ByteBuffer payload, String error) {
    static Reply failed(String error) {
      return new Reply(ClientAnswer.ERROR, KeySpan.OPEN, error);
    }

    /** Whether the step never left this node. */
    public boolean isUnsent() {
      return error.equals(NOT_SENT.error);
    }

    /** Whether the step may have been applied despite an error. */
    public boolean isInDoubt() {
      return ErrorWord.UNKNOWN.matches(error);
    }
  }

  private record Call(
      long group, int leader, long term, long sentNanos, Consumer<Reply> callback) {}

  /** The group of a call that is for a server. */
  private static final long NO_GROUP = -1;

  private static final Reply NOT_SENT = Reply.failed("NO_LEADER: the step was not sent");
  private static final Reply NO_ANSWER = Reply.failed("UNKNOWN: the leader did not answer");

  private final KernelClock clock;
  private final GroupServices groups;
  private final ForwardLink link;
  private final long timeoutNanos;

  /** By forward number. */
  private final LongMap<Call> inFlight = new LongMap<>();

  /** Local steps and callbacks. They are deferred, because request handling is not reentrant. */
  private final ArrayDeque<Consumer<Retry>> deferred = new ArrayDeque<>();

  public StepCalls(Timing timing, KernelClock clock, GroupServices groups, ForwardLink link) {
    this.clock = clock;
    this.groups = groups;
    this.link = link;
    timeoutNanos = timing.patienceNanos();
  }

  /** Whether this node leads the group, or is connected to its leader. */
  public boolean reaches(long group) {
    int leader = groups.get(group).raft().leaderNode();
    return leader == link.node() || link.isConnected(leader);
  }

  /** See {@link ForwardLink#deadlineNanos}. */
  public long deadlineNanos(int peer, long sinceNanos, long waitNanos) {
    return link.deadlineNanos(peer, sinceNanos, waitNanos);
  }

  /** A number that this node has never used, also in earlier boots. */
  public long newId() {
    return link.takeNumber();
  }

  public void send(ByteBuffer frame, Consumer<Reply> callback) {
    long group = frame.getLong(ClientFrame.HEADER_BYTES);
    Group raft = groups.get(group).raft();
    Call call = new Call(group, raft.leaderNode(), raft.view().term(), clock.nowNanos(), callback);
    long number = link.takeNumber();
    Check.that(inFlight.put(number, call) == null, "a step has its own number", number);
    if (call.leader == link.node()) {
      deferred.addLast(
          here -> here.again(localRequest(number, call.term, frame), frame, frame.capacity()));
    } else if (!reaches(group)
        || !link.forward(call.leader, number, call.term, frame, 0, frame.capacity())) {
      end(number, NOT_SENT);
    }
  }

  /** Sends any request to a peer, whatever it leads, with these fields of a forward. */
  public void sendTo(int peer, int stream, long term, ByteBuffer frame, Consumer<Reply> callback) {
    long number = link.takeNumber();
    inFlight.put(number, new Call(NO_GROUP, peer, term, clock.nowNanos(), callback));
    if (!link.forward(peer, number, stream, term, frame, 0, frame.capacity())) {
      end(number, NOT_SENT);
    }
  }

  /** Sends a RELEASE once. If it is lost, the participant's {@link TxnRecovery} asks. */
  void release(long group, long coordinator, long id) {
    send(TxnStep.frame(TxnStep.RELEASE, group, coordinator, id, KeySpan.OPEN), _ -> {});
  }

  /** Runs an action during a later {@link #flush}. */
  void defer(Runnable action) {
    deferred.addLast(_ -> action.run());
  }

  private Request localRequest(long number, long term, ByteBuffer frame) {
    Request request = new Request();
    request.origin = -link.node();
    request.answerNumber = number;
    request.term = term;
    request.command = ClientCommand.TXN_STEP;
    request.bytes = frame.capacity();
    request.startedNanos = clock.nowNanos();
    return request;
  }

  /** A node's answer to a forwarded frame; false if that was no step. */
  public boolean answered(int node, long number, ByteBuffer frame, int offset, int length) {
    Call call = inFlight.get(number);
    if (call == null || call.leader != node) {
      return false;
    }
    int code = ClientFrame.command(frame, offset);
    int header = ClientFrame.HEADER_BYTES;
    end(
        number,
        code == ClientAnswer.ERROR
            ? Reply.failed(ClientFrame.textOf(frame, offset, length))
            : new Reply(code, KeySpan.copyOf(frame, offset + header, length - header), ""));
    return true;
  }

  public void peerDown(int peer) {
    fail(call -> call.leader == peer);
  }

  /** Fails the calls that have timed out, or whose leader was deposed and will not answer. */
  void expire() {
    fail(
        call -> {
          long deadlineNanos = link.deadlineNanos(call.leader, call.sentNanos, timeoutNanos);
          if (call.group == NO_GROUP) {
            return clock.nowNanos() >= deadlineNanos;
          }
          Group raft = groups.get(call.group).raft();
          return clock.nowNanos() >= deadlineNanos
              || (raft.view().term() != call.term
                  && clock.nowNanos() >= raft.oldLeaderAnswersUntilNanos());
        });
  }

  private void fail(Predicate<Call> isLost) {
    for (int i = inFlight.first(); i >= 0; i = inFlight.next(i)) {
      if (isLost.test(inFlight.valueAt(i))) {
        end(inFlight.keyAt(i), NO_ANSWER);
      }
    }
  }

  private void end(long number, Reply reply) {
    Call call = Objects.requireNonNull(inFlight.remove(number));
    deferred.addLast(_ -> call.callback.accept(reply));
  }

  /** Runs the local steps and the callbacks; false if there were none. */
  public boolean flush(Retry here) {
    boolean hasWork = !deferred.isEmpty();
    while (!deferred.isEmpty()) {
      deferred.removeFirst().accept(here);
    }
    return hasWork;
  }

  boolean isIdle() {
    return inFlight.isEmpty() && deferred.isEmpty();
  }
}
