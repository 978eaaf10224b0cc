package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.StepResult;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.oracle.Convergence;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * An MVCC client for a healed cluster. Each call runs the simulation until the response arrives; a
 * timeout is a violation.
 */
final class BlockingMvccClient {
  private static final long TIMEOUT_NANOS = 30_000_000_000L;
  private static final long PAUSE_NANOS = 50_000_000;

  /** Either a result or a failure. */
  record Response<T>(@Nullable T result, @Nullable HistoryFailure failure) {}

  private final World world;
  private final CoreDriver core;

  BlockingMvccClient(World world) {
    this.world = world;
    core = CoreDriver.withoutSessions(world, world.plan().workload().clients());
  }

  /** Whether the same request may work later. */
  static boolean isRetryable(HistoryFailure failure) {
    return (failure.reason() == Reason.FAILED || failure.reason() == Reason.UNKNOWN)
        && !ErrorWord.MALFORMED.matches(failure.message());
  }

  HistorySender sender() {
    return core::submit;
  }

  HistoryCalls of(int keyspace) {
    return new HistoryCalls(sender(), keyspace);
  }

  List<HistoryName> list() {
    return get("a list of keyspaces", response -> HistoryCalls.list(sender(), response));
  }

  HistoryStatus status(HistoryCalls calls) {
    return get("a status", calls::status);
  }

  StepResult run(String what, HistoryCalls calls, HistoryStep step) {
    return get(what, response -> calls.run(step, response));
  }

  <T> Response<T> once(Consumer<HistoryCallback<T>> call) {
    List<Response<T>> response = new ArrayList<>();
    call.accept(
        HistoryCallback.of(
            result -> response.add(new Response<>(result, null)),
            failure -> response.add(new Response<>(null, failure))));
    long bound = world.nowNanos() + TIMEOUT_NANOS;
    while (response.isEmpty()) {
      if (!world.queue().stepUntil(bound)) {
        throw new Violation(Convergence.NAME, "a call to a keyspace with history never ends");
      }
    }
    return response.getFirst();
  }

  /** Retries a call until it succeeds or fails with a non-retryable error. */
  <T> Response<T> retry(String what, Consumer<HistoryCallback<T>> call) {
    long bound = world.nowNanos() + TIMEOUT_NANOS;
    while (true) {
      Response<T> response = once(call);
      HistoryFailure failure = response.failure();
      if (failure == null || !isRetryable(failure)) {
        return response;
      }
      if (world.nowNanos() > bound) {
        throw unserved(what, response);
      }
      world.runUntil(world.nowNanos() + PAUSE_NANOS);
    }
  }

  /** Like {@link #retry}, but the call must succeed. */
  <T> T get(String what, Consumer<HistoryCallback<T>> call) {
    Response<T> response = retry(what, call);
    T result = response.result();
    if (result == null) {
      throw unserved(what, response);
    }
    return result;
  }

  private static Violation unserved(String what, Response<?> response) {
    return new Violation(
        Convergence.NAME,
        "with history, the healed cluster refuses " + what + ": " + response.failure());
  }
}
