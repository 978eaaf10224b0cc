package io.apexkv.junit;

import io.apexkv.client.Lock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A future whose answer comes in simulated time. Waiting for it lets that time pass. */
final class SimulatedFuture<T> extends CompletableFuture<T> {

  private final SimulatedTime time;
  private final BooleanSupplier isPaused;
  private final Consumer<Lock> onLock;

  /**
   * @param isPaused whether its client is paused, so that a waiting thread can't continue
   * @param onLock called just before the client hands out a lock. Every kind of lock and election
   *     does that by completing a future with an {@code Optional<Lock>}.
   */
  SimulatedFuture(SimulatedTime time, BooleanSupplier isPaused, Consumer<Lock> onLock) {
    this.time = time;
    this.isPaused = isPaused;
    this.onLock = onLock;
  }

  @Override
  public boolean complete(T value) {
    if (!isDone() && value instanceof Optional<?> won && won.orElse(null) instanceof Lock lock) {
      onLock.accept(lock);
    }
    return super.complete(value);
  }

  /** The end of a wait that begins now. */
  private BooleanSupplier waitIsOver() {
    return isDone() ? () -> true : () -> isDone() && !isPaused.getAsBoolean();
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new SimulatedFuture<>(time, isPaused, _ -> {});
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    time.waitInterruptiblyFor(waitIsOver(), SimulatedTime.NO_TIMEOUT);
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    time.waitInterruptiblyFor(waitIsOver(), unit.toNanos(timeout));
    return super.get(0, TimeUnit.NANOSECONDS);
  }

  @Override
  public T join() {
    time.waitFor(waitIsOver(), SimulatedTime.NO_TIMEOUT);
    return super.join();
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    time.later(unit.toNanos(timeout), () -> completeExceptionally(new TimeoutException()));
    return this;
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    time.later(unit.toNanos(timeout), () -> complete(value));
    return this;
  }
}
