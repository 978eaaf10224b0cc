package io.apexkv.etcd.service;

import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HubStream;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.WatchResponse;
import java.util.function.LongConsumer;

/**
 * The streaming of one {@link EtcdCall}: its flow control, replies in parts, and stream of watches.
 * A call is either flowing, or blocked with one continuation, which the next {@link #resume} runs.
 */
final class CallOutput {

  final SendBufferBudget.Buffer unsent;
  private final EtcdCall<?> call;
  private final ServiceContext served;
  private final OutboundStream<?> replies;
  private @Nullable HubStream stream;

  /** Null unless the call is blocked. */
  private @Nullable Runnable continuation;

  CallOutput(EtcdCall<?> call, ServiceContext served, OutboundStream<?> replies) {
    this.call = call;
    this.served = served;
    this.replies = replies;
    unsent = served.sendBuffers.new Buffer(() -> call.run(this::resume), replies::abort);
  }

  boolean isReady() {
    return accepts(/* isSmall= */ false);
  }

  /** See {@link SendBufferBudget.Buffer#accepts}. After false, {@link #resume} follows. */
  boolean accepts(boolean isSmall) {
    return !call.hasEnded() && replies.isReady() && unsent.accepts(isSmall);
  }

  /** Runs an action once, as soon as the transport is writable. */
  void whenReady(Runnable action) {
    if (isReady()) {
      continuation = null;
      action.run();
    } else {
      block(() -> whenReady(action));
    }
  }

  /** Replaces the continuation. */
  void block(Runnable next) {
    continuation = next;
  }

  void resume() {
    if (stream != null) {
      call.later(stream::resume);
    }
    Runnable next = continuation;
    continuation = null;
    if (next != null) {
      next.run();
    }
  }

  /** See {@link InboundStream#drained(long)}. */
  void drained(long bytes) {
    call.memory.account.noteProgress();
    unsent.add(-bytes);
  }

  void askForRequest() {
    replies.askForRequest();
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
    call.refuseIf(bytes <= Integer.MAX_VALUE ? null : EtcdErrors.REPLY_TOO_LARGE);
  }

  /** Replaces the call's stream of watches, and makes the call long-lived. */
  HubStream openStream(CallAccess.Needs needs, LongConsumer progress) {
    call.access.supervise(needs);
    closeStream();
    stream = served.hub().open(new StreamListener(call, progress));
    return stream;
  }

  private void closeStream() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  void close() {
    unsent.close();
    if (stream != null) {
      call.later(this::closeStream); // the hub may be the caller
    }
  }

  private record StreamListener(EtcdCall<?> call, LongConsumer progress)
      implements HubStream.Listener {

    @Override
    public boolean isWritable() {
      return call.output.isReady();
    }

    @Override
    public void progressed(long revision) {
      progress.accept(revision);
    }

    @Override
    public void leaderLost() {
      if (call.caller.needsLeader()) {
        call.end(EtcdErrors.NO_LEADER);
      }
    }

    @Override
    public void ended(HistoryFailure failure) {
      call.fail(failure);
    }
  }
}
