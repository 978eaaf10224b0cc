package io.apexkv.junit;

import io.apexkv.client.AbstractApexClient;
import io.apexkv.client.ApexClient;
import io.apexkv.client.Watch;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.WatchCore;
import io.apexkv.client.core.WatchRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ObjLongConsumer;

/** The production client's session and retry core, on the simulated network and in its time. */
final class SimulatedClient extends AbstractApexClient {

  private final SimulatedCluster cluster;
  private final ClientProcess process;

  SimulatedClient(SimulatedCluster cluster, ClientProcess process, ReadFrom readFrom) {
    super(readFrom);
    this.cluster = cluster;
    this.process = process;
  }

  ClientProcess process() {
    return process;
  }

  @Override
  public ApexClient reading(ReadFrom from) {
    return new SimulatedClient(cluster, process, from);
  }

  @Override
  protected <T> CompletableFuture<T> newFuture() {
    return new SimulatedFuture<>(
        cluster.time(), process::isPaused, lock -> cluster.granted(process, lock));
  }

  @Override
  protected void requireMayWait() {
    cluster.time().requireMayWait();
  }

  @Override
  protected CompletableFuture<Void> after(Duration delay) {
    CompletableFuture<Void> over = newFuture();
    cluster
        .time()
        .later(
            TimeUnit.NANOSECONDS.convert(delay), () -> process.execute(() -> over.complete(null)));
    return over;
  }

  @Override
  protected boolean tryLockLocally(ReentrantLock lock, long timeoutNanos)
      throws InterruptedException {
    if (cluster.scheduler().currentTask() == null) {
      return super.tryLockLocally(lock, timeoutNanos);
    }
    cluster.time().waitInterruptiblyFor(() -> !lock.isLocked(), timeoutNanos);
    return lock.tryLock();
  }

  @Override
  protected long nanoTime() {
    return cluster.nowNanos();
  }

  @Override
  protected void runListener(Runnable listener) {
    // As a task, it may wait for the client, and holds up no other listener meanwhile.
    Scheduler scheduler = cluster.scheduler();
    scheduler.run(() -> scheduler.add("a listener", () -> !process.isPaused(), listener));
  }

  @Override
  public void submit(ClientRequest request, Completion completion) {
    cluster.standIn().send(() -> cluster.send(process, request, completion), completion);
  }

  @Override
  public Watch watch(WatchRequest request) {
    cluster.beforeWatch(process);
    Watch watch = super.watch(request);
    cluster.scheduler().run(() -> cluster.events().add(process.name(), "opens a watch"));
    return watch;
  }

  @Override
  public CompletableFuture<Watch> watchAsync(WatchRequest request) {
    cluster.beforeWatch(process);
    return super.watchAsync(request);
  }

  @Override
  protected void withWatches(ObjLongConsumer<WatchCore> input) {
    cluster.scheduler().run(() -> process.withWatches(input));
  }

  @Override
  public void close() {
    cluster.scheduler().run(process::close);
  }
}
