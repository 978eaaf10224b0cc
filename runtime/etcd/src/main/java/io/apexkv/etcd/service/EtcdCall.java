package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HubStream;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.etcd.link.LeaderStatus;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The context of one etcd RPC. A service rejects the call by throwing a {@link
 * StatusRuntimeException}. Responses sent after the call has ended are dropped.
 */
final class EtcdCall<R> {

  private static final Logger LOG = LoggerFactory.getLogger(EtcdCall.class);

  /** The memory charged per call, in addition to its messages. */
  private static final int OVERHEAD_BYTES = 1024;

  final EtcdCaller caller;

  // Callbacks that the service may set.
  Runnable onReady = () -> {};
  Runnable onHalfClose = () -> {};
  Runnable onCancel = () -> {};

  private final ServiceContext served;
  private final OutboundStream<R> replies;
  private @Nullable HubStream stream;
  private long reservedBytes;

  /** Whether a write has completed, so that later reads are part of that write's response. */
  private boolean readsForWrite;

  private boolean hasEnded;

  EtcdCall(ServiceContext served, EtcdCaller caller, OutboundStream<R> replies) {
    this.served = served;
    this.caller = caller;
    this.replies = replies;
  }

  /** Runs an action of this call on the services' thread. Thread-safe. */
  void enter(Runnable action) {
    if (served.isOwnThread()) {
      run(action);
    } else {
      later(action);
    }
  }

  /** Like {@link #enter}, but always queues the action. */
  void later(Runnable action) {
    served.later(() -> run(action));
  }

  private void run(Runnable action) {
    try {
      action.run();
    } catch (StatusRuntimeException refusal) {
      end(refusal.getStatus());
    } catch (RuntimeException bug) {
      LOG.error("a call has failed; this is a bug in ApexKV, please report it", bug);
      end(Status.INTERNAL.withDescription("apexkv: a bug; see the endpoint's log"));
    }
  }

  /** Refuses the call before its request is read, if it can't be served. */
  void admit() {
    EtcdErrors.requireNone(served.rejection(caller.needsLeader()));
    EtcdErrors.require(
        served.authorizerOf(caller).mayAccessKeyspace(), EtcdErrors.PERMISSION_DENIED);
    reserve(OVERHEAD_BYTES);
  }

  /** Reserves memory until the call is closed, or rejects the call. */
  void reserve(long bytes) {
    refuseIf(served.memory.tryReserve(reservedBytes, bytes));
    reservedBytes += bytes;
  }

  /** A rejection implies that nothing has changed, so after a write it becomes a timeout. */
  private void refuseIf(@Nullable Status refusal) {
    if (refusal != null) {
      throw (readsForWrite ? EtcdErrors.TIMEOUT : refusal).asRuntimeException();
    }
  }

  long reservedBytes() {
    return reservedBytes;
  }

  void release(long bytes) {
    long freed = Math.min(bytes, reservedBytes);
    served.memory.free(freed);
    reservedBytes -= freed;
  }

  /** Releases the memory of read results that a long-lived call has discarded. */
  void releaseAnswers() {
    release(Math.max(0, reservedBytes - OVERHEAD_BYTES));
  }

  /** The keyspace, with the caller's permissions. Reads never complete once the call has ended. */
  HistoryCalls keyspace() {
    return new HistoryCalls(
        (request, then) -> submit(request, outcome -> complete(request.isWrite(), outcome, then)),
        served.keyspace());
  }

  /** Like {@link #keyspace}, for cleanup after the call has ended. */
  HistoryCalls keyspaceForCleanup() {
    return new HistoryCalls(this::submit, served.keyspace());
  }

  private void submit(ClientRequest request, Completion completion) {
    readsForWrite &= !request.isWrite();
    refuseIf(served.knowsUsers() ? null : EtcdErrors.NO_CLUSTER);
    refuseIf(served.authorizerOf(caller).allows(request) ? null : EtcdErrors.PERMISSION_DENIED);
    served.submit(request, outcome -> run(() -> completion.completed(outcome)), this::hasEnded);
  }

  private void complete(boolean isWrite, Outcome outcome, Completion completion) {
    if (isWrite) {
      readsForWrite = true;
    } else if (hasEnded) {
      return;
    } else if (outcome instanceof Outcome.Value page) {
      reserve(page.bytes().length);
    }
    completion.completed(outcome);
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
        .setMemberId(leaderStatus.cluster())
        .setRaftTerm(leaderStatus.term())
        .setRevision(revision)
        .build();
  }

  /** Registers a call that may run indefinitely. */
  void markLongLived() {
    EtcdErrors.requireNone(served.rejection(caller.needsLeader()));
    served.supervise(this);
  }

  /** The hub reads with the endpoint's permissions, so check this before each watch. */
  boolean mayWatch(KeyInterval keys) {
    return served.authorizerOf(caller).mayWatch(keys);
  }

  /** Replaces the call's stream of watches. It is closed with the call. */
  HubStream openStream(LongConsumer progress) {
    markLongLived();
    closeStream();
    stream = served.hub().open(new StreamListener(progress));
    return stream;
  }

  private void closeStream() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  boolean hasEnded() {
    return hasEnded;
  }

  boolean isReady() {
    return !hasEnded && replies.isReady();
  }

  void askForRequest() {
    replies.askForRequest();
  }

  void resume() {
    if (stream != null) {
      later(stream::resume);
    }
    onReady.run();
  }

  void send(R reply) {
    if (!hasEnded) {
      run(() -> replies.send(reply)); // one caller's exception must not reach the hub
    }
  }

  void answer(R reply) {
    send(reply);
    end(Status.OK);
  }

  void fail(HistoryFailure failure) {
    end(EtcdErrors.of(failure));
  }

  void end(Status status) {
    if (markEnded()) {
      replies.end(status);
    }
  }

  void close() {
    release(reservedBytes);
    if (markEnded()) {
      onCancel.run();
    }
  }

  /** False if it had ended before. */
  private boolean markEnded() {
    if (hasEnded) {
      return false;
    }
    hasEnded = true;
    served.forget(this);
    if (stream != null) {
      later(this::closeStream); // the hub may be the caller
    }
    return true;
  }

  private final class StreamListener implements HubStream.Listener {

    private final LongConsumer progress;

    StreamListener(LongConsumer progress) {
      this.progress = progress;
    }

    @Override
    public boolean isWritable() {
      return isReady();
    }

    @Override
    public void progressed(long revision) {
      progress.accept(revision);
    }

    @Override
    public void leaderLost() {
      if (caller.needsLeader()) {
        end(EtcdErrors.NO_LEADER);
      }
    }

    @Override
    public void ended(HistoryFailure failure) {
      fail(failure);
    }
  }
}
