package io.apexkv.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The tasks that a test has spawned: their futures, failures and cancellation. */
final class SpawnedTasks {

  private final Scheduler scheduler;
  private final SimulatedTime time;
  private final StandIn standIn;
  private final List<CompletableFuture<Void>> futures = new ArrayList<>();

  SpawnedTasks(Scheduler scheduler, SimulatedTime time, StandIn standIn) {
    this.scheduler = scheduler;
    this.time = time;
    this.standIn = standIn;
  }

  CompletableFuture<Void> start(Task task) {
    CompletableFuture<Void> future = new SimulatedFuture<>(time, () -> false, _ -> {});
    futures.add(future);
    standIn.began();
    TaskThread thread =
        scheduler.add("task " + futures.size(), () -> true, () -> run(task, future));
    var unusedStage = future.whenComplete((_, _) -> scheduler.run(() -> ended(future, thread)));
    return future;
  }

  private void run(Task task, CompletableFuture<Void> future) {
    try {
      task.run();
      scheduler.run(() -> future.complete(null));
    } catch (Exception | Error thrown) {
      String message = thrown instanceof AssertionError ? thrown.getMessage() : thrown.toString();
      if (!future.isCancelled()) {
        scheduler.run(
            () -> future.completeExceptionally(time.fail("In a task: " + message, thrown)));
      }
    }
  }

  private void ended(CompletableFuture<Void> future, TaskThread thread) {
    standIn.ended();
    if (future.isCancelled()) {
      thread.stop();
    }
  }

  void cancelAll() {
    List.copyOf(futures).forEach(future -> future.cancel(false));
  }
}
