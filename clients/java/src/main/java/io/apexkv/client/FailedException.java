package io.apexkv.client;

import io.apexkv.client.history.HistoryFailure;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.util.Optional;

/** The request was certainly not applied and never will be. */
public sealed class FailedException extends ApexException permits FencedException {

  private final transient @Nullable HistoryFailure historyFailure;

  FailedException(String message) {
    super(message);
    historyFailure = null;
  }

  FailedException(String message, Throwable cause) {
    super(message, cause);
    historyFailure = cause instanceof FailedException first ? first.historyFailure : null;
  }

  FailedException(HistoryFailure failure) {
    super(failure.message());
    historyFailure = failure;
  }

  /** Why a request of a {@link HistoryKeyspace} has failed; empty for other requests. */
  public Optional<HistoryFailure> historyFailure() {
    return Optional.ofNullable(historyFailure);
  }

  /** Whether a request of a {@link HistoryKeyspace} has failed for this reason. */
  public boolean hasReason(HistoryFailure.Reason reason) {
    return historyFailure != null && historyFailure.reason() == reason;
  }

  /** The exception for the message of a request that has failed. */
  static FailedException of(String message) {
    boolean isFenced =
        ErrorCause.FENCED.matches(message) || ErrorCause.LEASE_ENDED.matches(message);
    return isFenced ? new FencedException(message) : new FailedException(message);
  }
}
