package io.apexkv.junit;

import io.apexkv.client.AbstractApexClient;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.WatchCore;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.CoreDriver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;

/** The production client's session and retry core, on the simulated network and in its time. */
final class SimulatedClient extends AbstractApexClient {

  private final SimulatedCluster cluster;
  private final int number;
  private final CoreDriver core;
  private final Chronicle chronicle;

  SimulatedClient(SimulatedCluster cluster, int number, CoreDriver core, Chronicle chronicle) {
    this(cluster, number, core, chronicle, ReadFrom.LEADER);
  }

  private SimulatedClient(
      SimulatedCluster cluster,
      int number,
      CoreDriver core,
      Chronicle chronicle,
      ReadFrom readFrom) {
    super(readFrom);
    this.cluster = cluster;
    this.number = number;
    this.core = core;
    this.chronicle = chronicle;
  }

  @Override
  public ApexClient reading(ReadFrom from) {
    return new SimulatedClient(cluster, number, core, chronicle, from);
  }

  @Override
  protected <T> CompletableFuture<T> newFuture() {
    return new SimulatedFuture<>(cluster);
  }

  @Override
  protected CompletableFuture<Void> after(Duration delay) {
    CompletableFuture<Void> over = newFuture();
    cluster.later(delay, () -> over.complete(null));
    return over;
  }

  @Override
  public void submit(ClientRequest request, Completion completion) {
    synchronized (cluster) {
      cluster.asked();
      Transaction meaning = request.readFrom() == ReadFrom.STALE ? null : request.meaning();
      core.submit(
          request,
          meaning == null
              ? completion
              : chronicle.noted(meaning, request.isTransaction(), completion));
    }
  }

  @Override
  public CompletableFuture<Optional<byte[]>> getAsync(byte[] key) {
    if (readFrom() == ReadFrom.STALE) {
      return super.getAsync(key); // it has no place in a linearizable history
    }
    synchronized (cluster) {
      int operation = chronicle.read(number, key);
      return chronicle.ends(
          super.getAsync(key), value -> chronicle.found(operation, value), operation);
    }
  }

  @Override
  public CompletableFuture<Boolean> putAsync(byte[] key, byte[] value) {
    synchronized (cluster) {
      int operation = chronicle.write(number, key, value);
      return chronicle.ends(
          super.putAsync(key, value), done -> chronicle.written(operation), operation);
    }
  }

  @Override
  public CompletableFuture<Boolean> deleteAsync(byte[] key) {
    synchronized (cluster) {
      int operation = chronicle.delete(number, key);
      return chronicle.ends(
          super.deleteAsync(key), found -> chronicle.deleted(operation, found), operation);
    }
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(
      byte[] key, byte @Nullable [] expected, byte[] value) {
    synchronized (cluster) {
      int operation = chronicle.swap(number, key, expected, value);
      return chronicle.ends(
          super.compareAndSetAsync(key, expected, value),
          set -> chronicle.swapped(operation, set),
          operation);
    }
  }

  @Override
  protected void withWatches(ObjLongConsumer<WatchCore> input) {
    synchronized (cluster) {
      core.withWatches(input);
    }
  }

  /** Lets the next answer to an operation be lost on its way. */
  void loseNextAnswer() {
    core.loseNextAnswer();
  }

  @Override
  public void close() {
    synchronized (cluster) {
      core.close();
    }
  }
}
