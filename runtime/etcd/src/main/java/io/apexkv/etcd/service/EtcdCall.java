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
import io.apexkv.etcd.link.LeaderTimeouts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.UserTable;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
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
  final SendBufferBudget.Buffer unsent;

  // Callbacks that the service may set.
  Runnable onReady = () -> {};
  Runnable onHalfClose = () -> {};

  /**
   * Lets a long-lived call of one of etcd's users check what it still may do. Without this, the
   * call ends when its caller loses any permission.
   */
  @Nullable Consumer<CallerAuthorizer> onAccessChange;

  /** Gets the final status. */
  Consumer<Status> onEnd = _ -> {};

  private final ServiceContext served;
  private final OutboundStream<R> replies;
  private @Nullable HubStream stream;
  private final CallMemoryBudget.Account memory;

  /** Starts the call's reads from the beginning; null if they can't be repeated. */
  private @Nullable Runnable restart;

  /** No read of this call is below this revision. */
  private final long oldestRevision;

  private long bytesBeforeReads;
  private int restarts;

  /** Whether a write has completed, so that later reads are part of that write's response. */
  private boolean readsForWrite;

  /** Whether the call has changed keys, so that a failed read must not look like a refusal. */
  boolean hasChangedKeys;

  /** Null while the call needs a leader. */
  private @Nullable SerializableReads staleReads;

  /** Whether a long-lived call needs no permission. */
  boolean isPublic;

  /** Whether the call only renews leases, which must not wait for a current user table. */
  boolean renewsLeases;

  /** The id of the etcd user that has logged in, who outlasts a change of password; else 0. */
  private int etcdUser;

  private boolean hasEnded;

  EtcdCall(ServiceContext served, EtcdCaller caller, OutboundStream<R> replies) {
    this.served = served;
    this.caller = caller;
    this.replies = replies;
    oldestRevision = served.holds().compactRevision();
    memory = served.memory.new Account(replies::abortIfStalled);
    unsent = served.sendBuffers.new Buffer(() -> run(this::resume), replies::abort);
  }

  int maxRequestBytes() {
    return served.maxRequestBytes;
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
                      } else if (!hasEnded) {
                        next.accept(work.join());
                      }
                    }));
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

  /**
   * Refuses the call before its request is read, if it can't be served.
   *
   * @param outlastsOutages whether the call needs no leader, or can wait for one
   */
  void admit(boolean outlastsOutages) {
    EtcdErrors.requireNone(served.rejection(caller.needsLeader()));
    EtcdErrors.require(outlastsOutages || served.knowsUsers(), EtcdErrors.NO_CLUSTER);

    reserve(overheadBytes());
  }

  /** Runs an action once the user table is current. If that times out, the call fails. */
  void withCurrentUsers(Runnable action) {
    if (served.userGate.isOpen()) {
      action.run();
      return;
    }
    served.userGate.await(
        isCurrent -> {
          if (!isCurrent) {
            end(EtcdErrors.NO_CLUSTER);
          } else if (!hasEnded) {
            run(action);
          }
        });
  }

  private int overheadBytes() {
    return OVERHEAD_BYTES + caller.token().length() + caller.url().length();
  }

  /**
   * Lets a read-only call use a replica and its users during an outage, if the endpoint allows
   * that.
   */
  void allowStaleReads(boolean isSerializable) {
    staleReads = isSerializable ? served.serializableReads : null;
  }

  /** Reserves memory until the call is closed, or rejects the call. */
  void reserve(long bytes) {
    requireWithinLimit(bytes);
    refuseIf(memory.tryReserveRequest(bytes) ? null : EtcdErrors.TOO_MANY_REQUESTS);
  }

  /** Reserves memory for a response that could be streamed instead. */
  boolean tryBuffer(long bytes, boolean isFirstPage) {
    return (isFirstPage || served.memory.isPlentiful()) && memory.tryReserveResponse(bytes);
  }

  private void requireWithinLimit(long moreBytes) {
    long limit = maxBytes();
    if (reservedBytes() + moreBytes > limit) {
      String problem =
          "the call needs over "
              + limit
              + " bytes; read with a limit, or raise the endpoint's heap (APEX_JAVA_OPTS=-Xmx8g)"
              + " and any --call-memory";
      LOG.warn("a call is refused: {}", problem);
      refuseIf(Status.RESOURCE_EXHAUSTED.withDescription("apexkv: " + problem));
    }
  }

  /** A rejection implies that nothing has changed, so after a write it becomes a timeout. */
  private void refuseIf(@Nullable Status refusal) {
    if (refusal != null) {
      throw (readsForWrite ? EtcdErrors.TIMEOUT : refusal).asRuntimeException();
    }
  }

  long maxBytes() {
    return served.memory.maxBytesPerCall();
  }

  long reservedBytes() {
    return memory.reservedBytes();
  }

  void release(long bytes) {
    memory.release(bytes);
  }

  /** Releases the memory of read results that a long-lived call has discarded. */
  void releaseAnswers() {
    release(Math.max(0, reservedBytes() - overheadBytes()));
  }

  /** The keyspace, with the caller's permissions. Reads never complete once the call has ended. */
  HistoryCalls keyspace() {
    return new HistoryCalls((request, then) -> fetch(request, then, () -> {}), served.keyspace());
  }

  /** Like {@link #keyspace}, for reads whose pages are discarded, or reserved by the service. */
  HistoryCalls keyspaceForScan() {
    return new HistoryCalls(this::read, served.keyspace());
  }

  /** Like {@link #keyspace}, but holds one page at a time, and reads only as fast as the client. */
  HistoryCalls keyspaceForStreaming() {
    return new HistoryCalls(
        (request, then) -> whenDrained(() -> fetch(request, then, this::releaseAnswers)),
        served.keyspace());
  }

  /** Lets the call's reads outlast a compaction; see {@link HistoryHolds}. */
  void holdHistory() {
    holdHistory(oldestRevision);
  }

  void holdHistory(long revision) {
    if (!hasEnded) {
      served.holds().add(this, revision);
    }
  }

  void releaseHistory() {
    served.holds().remove(this);
  }

  /** Continues a streamed response once the client has read enough. Earlier reads are final. */
  void whenDrained(Runnable action) {
    restart = null;
    if (!hasEnded) {
      memory.setSending(true);
      whenReady(
          () -> {
            memory.setSending(false);
            action.run();
          });
    }
  }

  /** Runs an action once, as soon as the transport is writable. */
  void whenReady(Runnable action) {
    if (isReady()) {
      onReady = () -> {};
      action.run();
    } else {
      onReady = () -> whenReady(action);
    }
  }

  /**
   * Runs work that buffers its reads. If memory runs out before a write, the work discards them,
   * waits, and starts again. So two calls never wait for each other's memory.
   */
  void restartable(Runnable work) {
    restart = work;
    bytesBeforeReads = reservedBytes();
    work.run();
  }

  private void submit(ClientRequest request, Completion completion) {
    readsForWrite &= !request.isWrite();
    refuseIf(staleReads != null || served.knowsUsers() ? null : EtcdErrors.NO_CLUSTER);
    CallerAuthorizer authorizer = authorizer();
    refuseIf(authorizer.allows(request) ? null : authorizer.denial());
    Completion checked = reauthorizing(request, completion);
    if (authorizer.sharesLeases()) {
      new LeaseAccess(this).submit(request, checked);
    } else {
      submitUnchecked(request, checked);
    }
  }

  /** A delayed request can return data from after its caller has lost its access. */
  private Completion reauthorizing(ClientRequest request, Completion completion) {
    UserTable users = served.leaderStatus().users();
    ByteBuffer payload = request.historyPayload();
    boolean isWrite = request.isWrite();
    return outcome -> {
      if (!(outcome instanceof Outcome.Value)
          || served.leaderStatus().users().equals(users)
          || authorizer().allows(payload)) {
        completion.completed(outcome);
      } else if (isWrite) {
        completion.completed(new Outcome.Unknown("the caller has lost its permission"));
      } else {
        refuseIf(authorizer().denial());
      }
    };
  }

  /** The keyspace with the endpoint's permissions, for what the service authorizes itself. */
  HistoryCalls keyspaceUnchecked() {
    return new HistoryCalls(this::submitUnchecked, served.keyspace());
  }

  private void submitUnchecked(ClientRequest request, Completion completion) {
    Completion guarded = outcome -> run(() -> completion.completed(outcome));
    if (staleReads == null) {
      Completion gated = renewsLeases ? guarded : served.userGate.guard(request, guarded);
      served.submit(request, gated, () -> hasEnded ? 0 : replies.millisLeft());
    } else {
      staleReads.submit(request, guarded);
    }
  }

  private void read(ClientRequest request, Completion then) {
    int attempt = restarts;
    submit(
        request,
        outcome -> {
          if (!hasEnded && attempt == restarts) {
            then.completed(outcome);
          }
        });
  }

  /** Sends a request. A page for which there is no memory is dropped, and read again later. */
  private void fetch(ClientRequest request, Completion then, Runnable onPage) {
    if (request.isWrite()) {
      restart = null;
      submit(
          request,
          outcome -> {
            readsForWrite = true;
            then.completed(outcome);
          });
      return;
    }
    read(
        request.copyOfHistory(),
        outcome -> {
          onPage.run();
          int bytes = outcome instanceof Outcome.Value page ? page.bytes().length : 0;
          if (memory.tryReserveResponse(bytes)) {
            then.completed(outcome);
          } else {
            awaitMemory(bytes, () -> fetch(request, then, onPage));
          }
        });
  }

  private void awaitMemory(long pageBytes, Runnable readAgain) {
    requireWithinLimit(pageBytes);
    if (restart == null) {
      memory.await(pageBytes, pageBytes, afterWait(readAgain));
    } else {
      long buffered = Math.max(0, reservedBytes() - bytesBeforeReads);
      release(buffered);
      restarts++;
      memory.await(buffered + pageBytes, 2 * (buffered + pageBytes), afterWait(restart));
    }
  }

  private Consumer<Boolean> afterWait(Runnable next) {
    return isGranted ->
        run(
            () -> {
              if (!isGranted) {
                LOG.warn("a call has given up waiting for memory; raise --call-memory");
                refuseIf(EtcdErrors.TOO_MANY_REQUESTS);
              } else if (!hasEnded) {
                next.run();
              }
            });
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

  /** Registers a call that may run indefinitely. */
  void markLongLived() {
    EtcdErrors.requireNone(served.termination(caller.needsLeader()));
    served.supervise(this);
  }

  LeaderTimeouts timeouts() {
    return served.timeouts;
  }

  CallerAuthorizer authorizer() {
    CallerAuthorizer current = loginAuthorizer();
    if (current.isLikeEtcd()) {
      etcdUser = current.user().id();
    }
    return etcdUser != 0 && current.mustLogIn() ? served.authorizerOf(caller, etcdUser) : current;
  }

  /** What the caller's credentials would allow in a new call. */
  CallerAuthorizer loginAuthorizer() {
    return served.authorizerOf(caller);
  }

  /**
   * The hub reads with the endpoint's permissions, so call this before watching. The call ends if
   * its caller may not read the keys, now or later.
   */
  void requireWatch(KeyInterval keys) {
    onAccessChange = now -> EtcdErrors.require(now.mayWatch(keys), now.denial());
    onAccessChange.accept(authorizer());
  }

  /** Applies a changed user table to a long-lived call, which it may end. */
  void recheckAccess(CallerAuthorizer before) {
    if (isPublic) {
      return;
    }
    CallerAuthorizer now = authorizer();
    if (now.isAskedToLogIn(before)) {
      end(EtcdErrors.AUTH_WAS_ENABLED);
    } else if (onAccessChange != null && (before.isLikeEtcd() || now.isLikeEtcd())) {
      Consumer<CallerAuthorizer> check = onAccessChange;
      run(() -> check.accept(now));
    } else if (!now.covers(before)) {
      end(EtcdErrors.PERMISSION_DENIED);
    }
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
    return !hasEnded && replies.isReady() && unsent.accepts(/* isSmall= */ false);
  }

  /** Like {@link #isReady}, but other calls' responses never hold up a lease renewal. */
  boolean takesRequests() {
    return !hasEnded && replies.isReady() && unsent.accepts(/* isSmall= */ true);
  }

  /** See {@link InboundStream#drained(long)}. */
  void drained(long bytes) {
    memory.noteProgress();
    unsent.add(-bytes);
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

  /** See {@link OutboundStream#sizeOfPart}. */
  long sizeOfPart(WatchResponse part) {
    return replies.sizeOfPart(part);
  }

  /** See {@link OutboundStream#sendInParts}. */
  ReplyParts sendInParts(long totalBytes) {
    requireSendable(totalBytes);
    return replies.sendInParts((int) totalBytes);
  }

  /** Refuses a reply that exceeds protobuf's limit. */
  void requireSendable(long bytes) {
    refuseIf(bytes <= Integer.MAX_VALUE ? null : EtcdErrors.REPLY_TOO_LARGE);
  }

  /** Ends a stream in the middle of a reply, in a way that makes the client resume. */
  void abort() {
    if (markEnded(Status.UNAVAILABLE)) {
      replies.abort();
    }
  }

  void answer(R reply) {
    send(reply);
    end(Status.OK);
  }

  void fail(HistoryFailure failure) {
    if (hasChangedKeys) {
      LOG.warn("a write was applied, but its results can't be read: {}", failure.message());
    }
    end(hasChangedKeys ? EtcdErrors.TIMEOUT : EtcdErrors.of(failure));
  }

  void end(Status status) {
    if (markEnded(status)) {
      memory.setSending(true);
      replies.end(status);
    }
  }

  void close() {
    memory.setSending(false);
    release(reservedBytes());
    var _ = markEnded(Status.CANCELLED);
  }

  /** False if it had ended before. */
  private boolean markEnded(Status status) {
    if (hasEnded) {
      return false;
    }
    hasEnded = true;
    memory.dropGrant();
    unsent.close();
    onEnd.accept(status);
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
