package io.apexkv.etcd.service;

import com.google.common.base.Preconditions;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.etcd.link.LeaderStatus;
import io.apexkv.etcd.link.LeaderTimeouts;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One etcd RPC, from its start until the transport closes it. A service rejects the call by
 * throwing a {@link StatusRuntimeException}. Any other exception ends only this call.
 *
 * <pre>
 *   from     to       when
 *   ACTIVE   WRITTEN  a write completes
 *   WRITTEN  ACTIVE   the next write is sent
 *   WRITTEN  APPLIED  the write's result shows changed keys
 *   those    ENDED    the service ends or aborts the call
 *   any      CLOSED   the transport closes it
 * </pre>
 */
final class EtcdCall<R> {

  enum State {
    /** An error tells the client that nothing has changed. */
    ACTIVE,
    /** Later reads are part of a write's response, so a rejection becomes a timeout. */
    WRITTEN,
    /** The call has changed keys, so each failure becomes a timeout. */
    APPLIED,
    /** The status is final, and later responses are dropped. The memory is still reserved. */
    ENDED,
    /** The call holds no memory. */
    CLOSED;

    boolean mayBecome(State next) {
      return switch (next) {
        case ACTIVE, WRITTEN -> this == ACTIVE || this == WRITTEN;
        case APPLIED -> this == WRITTEN;
        case ENDED -> this != ENDED && this != CLOSED;
        case CLOSED -> true;
      };
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(EtcdCall.class);

  final EtcdCaller caller;
  final CallAccess access;
  final CallMemory memory;
  final CallRequests requests;
  final CallOutput output;

  private final ServiceContext served;
  private final OutboundStream<R> replies;
  private State state = State.ACTIVE;
  private Consumer<Status> endListeners = _ -> {};
  private Runnable halfCloseListener = () -> {};

  EtcdCall(ServiceContext served, EtcdCaller caller, OutboundStream<R> replies) {
    this.served = served;
    this.caller = caller;
    this.replies = replies;
    access = new CallAccess(this, served, replies);
    memory = new CallMemory(this, served.memory, replies);
    requests = new CallRequests(this, served);
    output = new CallOutput(this, served, replies);
  }

  int maxRequestBytes() {
    return served.maxRequestBytes;
  }

  LeaderTimeouts timeouts() {
    return served.timeouts;
  }

  CallerAuthorizer authorizer() {
    return access.authorizer();
  }

  /** The keyspace, with the caller's permissions. Reads never complete once the call has ended. */
  HistoryCalls keyspace() {
    return requests.buffered();
  }

  /** Runs an action of this call on the services' thread. Thread-safe. */
  void enter(Runnable action) {
    if (served.scheduler.isOwnThread()) {
      run(action);
    } else {
      later(action);
    }
  }

  /** Like {@link #enter}, but always queues the action. */
  void later(Runnable action) {
    served.later(() -> run(action));
  }

  /** Continues with the result of another thread. A failure ends the call. */
  <T> void after(CompletableFuture<T> work, Consumer<T> next) {
    var _ =
        work.whenComplete(
            (_, failure) ->
                later(
                    () -> {
                      if (failure != null
                          && failure.getCause() instanceof StatusRuntimeException refusal) {
                        end(refusal.getStatus());
                      } else if (!hasEnded()) {
                        next.accept(work.join());
                      }
                    }));
  }

  /** Runs an action now, and ends the call if it throws. */
  void run(Runnable action) {
    try {
      action.run();
    } catch (StatusRuntimeException refusal) {
      end(refusal.getStatus());
    } catch (RuntimeException bug) {
      LOG.error("a call has failed; this is a bug in ApexKV, please report it", bug);
      end(Status.INTERNAL.withDescription("apexkv: a bug; see the endpoint's log"));
    }
  }

  /** A callback that continues with the result; a failure ends the call. */
  <T> HistoryCallback<T> then(Consumer<T> next) {
    return HistoryCallback.of(next, this::fail);
  }

  /** A callback that converts the result to a reply, and completes the call. */
  <T> HistoryCallback<T> answering(Function<T, R> reply) {
    return then(result -> answer(reply.apply(result)));
  }

  ResponseHeader header(long revision) {
    LeaderStatus leaderStatus = served.leaderStatus();
    return ResponseHeader.newBuilder()
        .setClusterId(leaderStatus.cluster())
        .setMemberId(served.memberId())
        .setRaftTerm(leaderStatus.term())
        .setRevision(revision)
        .build();
  }

  /** Adds a listener, which gets the final status. */
  void onEnd(Consumer<Status> listener) {
    endListeners = endListeners.andThen(listener);
  }

  void onHalfClose(Runnable listener) {
    halfCloseListener = listener;
  }

  /** The caller has sent all its requests. */
  void halfClose() {
    halfCloseListener.run();
  }

  boolean hasEnded() {
    return state == State.ENDED || state == State.CLOSED;
  }

  /** Notes the progress of a write. A write may outlast its call. */
  void advance(State next) {
    if (!hasEnded()) {
      moveTo(next);
    }
  }

  private void moveTo(State next) {
    Preconditions.checkState(state.mayBecome(next), "a call is %s, and can't be %s", state, next);
    state = next;
  }

  /** A rejection implies that nothing has changed, so after a write it becomes a timeout. */
  void refuseIf(@Nullable Status refusal) {
    if (refusal != null) {
      throw (state == State.ACTIVE ? refusal : EtcdErrors.TIMEOUT).asRuntimeException();
    }
  }

  void send(R reply) {
    if (!hasEnded()) {
      run(() -> replies.send(reply)); // one caller's exception must not reach the hub
    }
  }

  void answer(R reply) {
    send(reply);
    end(Status.OK);
  }

  void fail(HistoryFailure failure) {
    if (state == State.APPLIED) {
      LOG.warn("a write was applied, but its results can't be read: {}", failure.message());
    }
    end(state == State.APPLIED ? EtcdErrors.TIMEOUT : EtcdErrors.of(failure));
  }

  void end(Status status) {
    if (markEnded(status)) {
      memory.account.setSending(true);
      replies.end(status);
    }
  }

  /** Ends a stream in the middle of a reply, in a way that makes the client resume. */
  void abort() {
    if (markEnded(Status.UNAVAILABLE)) {
      replies.abort();
    }
  }

  void close() {
    memory.account.setSending(false);
    memory.release(memory.reservedBytes());
    var _ = markEnded(Status.CANCELLED);
    moveTo(State.CLOSED);
  }

  /** False if it had ended before. */
  private boolean markEnded(Status status) {
    if (hasEnded()) {
      return false;
    }
    moveTo(State.ENDED);
    memory.account.dropGrant();
    output.close();
    endListeners.accept(status);
    served.forget(this);
    return true;
  }
}
