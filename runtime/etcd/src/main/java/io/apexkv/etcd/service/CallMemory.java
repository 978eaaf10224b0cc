package io.apexkv.etcd.service;

import io.grpc.Status;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The share of one {@link EtcdCall} in the {@link CallMemoryBudget}. A shortage rejects the call.
 */
final class CallMemory {

  private static final Logger LOG = LoggerFactory.getLogger(CallMemory.class);

  /** The memory charged per call, in addition to its messages. */
  private static final int OVERHEAD_BYTES = 1024;

  /** A larger response is streamed. Buffering it would cost more in garbage collection. */
  private static final int MAX_BUFFER_BYTES = 8 << 20;

  final CallMemoryBudget.Account account;
  private final EtcdCall<?> call;
  private final CallMemoryBudget budget;

  CallMemory(EtcdCall<?> call, CallMemoryBudget budget, OutboundStream<?> replies) {
    this.call = call;
    this.budget = budget;
    account = budget.new Account(replies::abortIfStalled);
  }

  void reserveOverhead() {
    reserve(overheadBytes());
  }

  private int overheadBytes() {
    return OVERHEAD_BYTES + call.caller.token().length() + call.caller.url().length();
  }

  /** Reserves memory until the call is closed, or rejects the call. */
  void reserve(long bytes) {
    requireWithinLimit(bytes);
    call.refuseIf(account.tryReserveRequest(bytes) ? null : EtcdErrors.TOO_MANY_REQUESTS);
  }

  /** Reserves memory for a response that could be streamed instead. One value has no pages. */
  boolean tryBuffer(long bytes, boolean isOneValue) {
    boolean isSmall = reservedBytes() + bytes <= CallMemoryBudget.SMALL_CALL_BYTES;
    return (isOneValue || isSmall || isPlentiful()) && account.tryReserveResponse(bytes);
  }

  boolean isPlentiful() {
    return budget.isPlentiful();
  }

  /** About the size of the largest response that is buffered. */
  long bufferBytes() {
    return Math.min(MAX_BUFFER_BYTES, maxBytes() / 4);
  }

  /** The limit for a streamed page. Short pages let many slow clients share little memory. */
  long pageBytes() {
    return isPlentiful() ? Long.MAX_VALUE : CallMemoryBudget.SMALL_CALL_BYTES / 2;
  }

  /** Rejects a call that would not fit even if no other call held memory. */
  void requireWithinLimit(long moreBytes) {
    long limit = maxBytes();
    if (reservedBytes() + moreBytes > limit) {
      String problem =
          "the call needs over "
              + limit
              + " bytes; read with a limit, or raise the endpoint's heap (APEX_JAVA_OPTS=-Xmx8g)"
              + " and any --call-memory";
      LOG.warn("a call is refused: {}", problem);
      call.refuseIf(Status.RESOURCE_EXHAUSTED.withDescription("apexkv: " + problem));
    }
  }

  long maxBytes() {
    return budget.maxBytesPerCall();
  }

  long reservedBytes() {
    return account.reservedBytes();
  }

  void release(long bytes) {
    account.release(bytes);
  }

  /** Releases the memory of read results that a long-lived call has discarded. */
  void releaseAnswers() {
    releaseAnswers(0);
  }

  void releaseAnswers(long keptBytes) {
    release(Math.max(0, reservedBytes() - overheadBytes() - keptBytes));
  }

  /** See {@link CallMemoryBudget.Account#await}. The call is rejected if that fails. */
  void await(long minBytes, long wantedBytes, Runnable next) {
    Consumer<Boolean> proceed =
        isGranted -> {
          if (!isGranted) {
            LOG.warn("a call has given up waiting for memory; raise --call-memory");
            call.refuseIf(EtcdErrors.TOO_MANY_REQUESTS);
          } else if (!call.hasEnded()) {
            next.run();
          }
        };
    account.await(minBytes, wantedBytes, isGranted -> call.run(() -> proceed.accept(isGranted)));
  }
}
