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
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.oracle.Convergence;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Asks a healed cluster. Each call lets the world run until its answer, which is owed. */
final class PatientCalls {
  private static final long PATIENCE_NANOS = 30_000_000_000L;
  private static final long PAUSE_NANOS = 50_000_000;

  /** One of the two. */
  record Told<T>(@Nullable T result, @Nullable HistoryFailure failure) {}

  private final World world;
  private final CoreDriver core;

  PatientCalls(World world) {
    this.world = world;
    core = CoreDriver.withoutSessions(world, world.plan().workload().clients());
  }

  /** Whether the same request may work later. */
  static boolean mayPass(HistoryFailure failure) {
    return failure.reason() == Reason.FAILED || failure.reason() == Reason.UNKNOWN;
  }

  HistorySender sender() {
    return core::submit;
  }

  HistoryCalls of(int keyspace) {
    return new HistoryCalls(sender(), keyspace);
  }

  List<HistoryName> list() {
    return get("a list of keyspaces", told -> HistoryCalls.list(sender(), told));
  }

  HistoryStatus status(HistoryCalls calls) {
    return get("a status", calls::status);
  }

  StepResult run(String what, HistoryCalls calls, HistoryStep step) {
    return get(what, told -> calls.run(step, told));
  }

  <T> Told<T> once(Consumer<HistoryCallback<T>> call) {
    List<Told<T>> told = new ArrayList<>();
    call.accept(
        HistoryCallback.of(
            result -> told.add(new Told<>(result, null)),
            failure -> told.add(new Told<>(null, failure))));
    long bound = world.nowNanos() + PATIENCE_NANOS;
    while (told.isEmpty()) {
      if (!world.queue().stepUntil(bound)) {
        throw new Violation(Convergence.NAME, "a call to a keyspace with history never ends");
      }
    }
    return told.getFirst();
  }

  /** Repeats it until the keyspace itself answers. */
  <T> Told<T> insist(String what, Consumer<HistoryCallback<T>> call) {
    long bound = world.nowNanos() + PATIENCE_NANOS;
    while (true) {
      Told<T> told = once(call);
      HistoryFailure failure = told.failure();
      if (failure == null || !mayPass(failure)) {
        return told;
      }
      if (world.nowNanos() > bound) {
        throw unserved(what, told);
      }
      world.runUntil(world.nowNanos() + PAUSE_NANOS);
    }
  }

  /** The same for a call that must succeed. */
  <T> T get(String what, Consumer<HistoryCallback<T>> call) {
    Told<T> told = insist(what, call);
    T result = told.result();
    if (result == null) {
      throw unserved(what, told);
    }
    return result;
  }

  private static Violation unserved(String what, Told<?> told) {
    return new Violation(
        Convergence.NAME,
        "with history, the healed cluster refuses " + what + ": " + told.failure());
  }
}
