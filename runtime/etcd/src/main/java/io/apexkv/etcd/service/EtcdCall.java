package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HubStream;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.etcd.link.LeaderNews;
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
 * One call, as its service sees it. A service refuses the call by throwing a {@link
 * StatusRuntimeException}. Whatever it sends after the end is dropped.
 */
final class EtcdCall<R> {

  private static final Logger LOG = LoggerFactory.getLogger(EtcdCall.class);

  /** What a call counts besides its messages. */
  private static final int OWN_BYTES = 1024;

  final EtcdCaller caller;

  // What the service wants to hear of.
  Runnable onReady = () -> {};
  Runnable onLastRequest = () -> {};
  Runnable onCallerLeft = () -> {};

  private final ServedKeyspace served;
  private final EtcdReplies<R> replies;
  private @Nullable HubStream stream;
  private long heldBytes;

  /** Whether its last write was answered, so that the reads since then belong to that. */
  private boolean readsForWrite;

  private boolean hasEnded;

  EtcdCall(ServedKeyspace served, EtcdCaller caller, EtcdReplies<R> replies) {
    this.served = served;
    this.caller = caller;
    this.replies = replies;
  }

  /** Runs an action of this call on the services' thread. For any thread. */
  void enter(Runnable action) {
    if (served.isOwnThread()) {
      run(action);
    } else {
      later(action);
    }
  }

  /** The same, but never at once. */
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
    EtcdErrors.requireNone(served.obstacle(caller.needsLeader()));
    EtcdErrors.require(served.permitOf(caller).mayEnter(), EtcdErrors.PERMISSION_DENIED);
    hold(OWN_BYTES);
  }

  /** Counts memory until the call is closed, or refuses the call. */
  void hold(long bytes) {
    refuseIf(served.memory.take(heldBytes, bytes));
    heldBytes += bytes;
  }

  /** Callers take a refusal to mean that nothing has changed, so none may follow a write. */
  private void refuseIf(@Nullable Status refusal) {
    if (refusal != null) {
      throw (readsForWrite ? EtcdErrors.TIMEOUT : refusal).asRuntimeException();
    }
  }

  long heldBytes() {
    return heldBytes;
  }

  void release(long bytes) {
    long freed = Math.min(bytes, heldBytes);
    served.memory.free(freed);
    heldBytes -= freed;
  }

  /** For a lasting call that has dropped what it has read. */
  void releaseAnswers() {
    release(Math.max(0, heldBytes - OWN_BYTES));
  }

  /** The keyspace, with the caller's rights. Once the call has ended, reads get no answer. */
  HistoryCalls keyspace() {
    return new HistoryCalls(this::submit, served.keyspace());
  }

  private void submit(ClientRequest request, Completion completion) {
    boolean isWrite = request.isWrite();
    readsForWrite &= !isWrite;
    refuseIf(served.knowsUsers() ? null : EtcdErrors.NO_CLUSTER);
    refuseIf(served.permitOf(caller).allows(request) ? null : EtcdErrors.PERMISSION_DENIED);
    served.submit(
        request, outcome -> run(() -> complete(isWrite, outcome, completion)), this::hasEnded);
  }

  private void complete(boolean isWrite, Outcome outcome, Completion completion) {
    if (isWrite) {
      readsForWrite = true;
    } else if (hasEnded) {
      return;
    } else if (outcome instanceof Outcome.Value page) {
      hold(page.bytes().length);
    }
    completion.completed(outcome);
  }

  /** Goes on with a result; a failure ends the call. */
  <T> HistoryCallback<T> then(Consumer<T> next) {
    return HistoryCallback.of(next, this::fail);
  }

  /** Ends the call with the reply that is made of a result. */
  <T> HistoryCallback<T> answering(Function<T, R> reply) {
    return then(result -> answer(reply.apply(result)));
  }

  ResponseHeader header(long revision) {
    LeaderNews news = served.news();
    return ResponseHeader.newBuilder()
        .setClusterId(news.cluster())
        .setMemberId(news.cluster())
        .setRaftTerm(news.term())
        .setRevision(revision)
        .build();
  }

  /** Tells that the call could go on forever. */
  void last() {
    EtcdErrors.requireNone(served.obstacle(caller.needsLeader()));
    served.supervise(this);
  }

  /** The hub reads with the endpoint's rights, so ask this before each watch. */
  boolean mayWatch(KeyInterval keys) {
    return served.permitOf(caller).mayWatch(keys);
  }

  /** Replaces the call's stream of watches. It is closed with the call. */
  HubStream openStream(LongConsumer progress) {
    last();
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
      run(() -> replies.send(reply)); // one caller's trouble must not reach the hub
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
    release(heldBytes);
    if (markEnded()) {
      onCallerLeft.run();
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
