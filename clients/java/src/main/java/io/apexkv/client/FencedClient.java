package io.apexkv.client;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Era;
import io.apexkv.client.core.Fence;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.WatchCore;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Placement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;

/** A client all of whose writes carry a fencing token. */
final class FencedClient extends AbstractApexClient {

  private final AbstractApexClient client;
  private final Fence fence;
  private final Era fenceEra;

  FencedClient(AbstractApexClient client, Fence fence, Era fenceEra, ReadFrom readFrom) {
    super(readFrom);
    this.client = client;
    this.fence = fence;
    this.fenceEra = fenceEra;
  }

  @Override
  public ApexClient reading(ReadFrom from) {
    return new FencedClient(client, fence, fenceEra, from);
  }

  @Override
  public QuorumKeyspace keyspace(String name) {
    throw new UnsupportedOperationException(
        "a quorum keyspace can't check a fencing token; use a client without one");
  }

  @Override
  public HistoryKeyspace history(String name) {
    throw new UnsupportedOperationException(
        "a keyspace with history can't check a fencing token; use a client without one");
  }

  @Override
  Releases releases() {
    return client.releases();
  }

  @Override
  <T> void when(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> step) {
    client.when(future, step);
  }

  @Override
  void completeIfOverdue(CompletableFuture<Boolean> future) {
    client.completeIfOverdue(future);
  }

  @Override
  Era era() {
    return client.era();
  }

  @Override
  Placement placement() {
    return client.placement();
  }

  @Override
  public void submit(ClientRequest request, Completion completion) {
    if (request.isTransaction()) {
      client.submit(fence.guard(request).within(fenceEra), completion);
    } else if (request.isWrite()) {
      Completion plain = outcome -> completion.completed(Fence.plain(outcome));
      client.submit(
          fence.guard(request).within(fenceEra),
          completion instanceof RepeatableCompletion
              ? (RepeatableCompletion) plain::completed
              : plain);
    } else {
      client.submit(request, completion);
    }
  }

  @Override
  protected <T> CompletableFuture<T> newFuture() {
    return client.newFuture();
  }

  @Override
  protected void requireMayWait() {
    client.requireMayWait();
  }

  @Override
  protected CompletableFuture<Void> after(Duration delay) {
    return client.after(delay);
  }

  @Override
  protected void runListener(Runnable listener) {
    client.runListener(listener);
  }

  @Override
  protected boolean tryLockLocally(ReentrantLock lock, long timeoutNanos)
      throws InterruptedException {
    return client.tryLockLocally(lock, timeoutNanos);
  }

  @Override
  protected long nanoTime() {
    return client.nanoTime();
  }

  @Override
  void defer(Runnable task) {
    client.defer(task);
  }

  @Override
  protected void withWatches(ObjLongConsumer<WatchCore> input) {
    client.withWatches(input);
  }

  /** Does nothing: the connections belong to the client that this one was made from. */
  @Override
  public void close() {}
}
