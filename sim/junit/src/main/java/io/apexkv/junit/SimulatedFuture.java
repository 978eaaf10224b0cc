package io.apexkv.junit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future whose answer comes in simulated time. Waiting for it lets that time pass. */
final class SimulatedFuture<T> extends CompletableFuture<T> {

  private final SimulatedTime time;

  SimulatedFuture(SimulatedTime time) {
    this.time = time;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new SimulatedFuture<>(time);
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    time.waitInterruptiblyFor(this::isDone, SimulatedTime.NO_TIMEOUT);
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    time.waitInterruptiblyFor(this::isDone, unit.toNanos(timeout));
    return super.get(0, TimeUnit.NANOSECONDS);
  }

  @Override
  public T join() {
    time.waitFor(this::isDone, SimulatedTime.NO_TIMEOUT);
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
