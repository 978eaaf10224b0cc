package io.apexkv.junit;

import io.apexkv.client.AbstractApexClient;
import io.apexkv.client.ApexClient;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.WatchCore;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.sim.client.CoreDriver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/** The production client's session and retry core, on the simulated network and in its time. */
final class SimulatedClient extends AbstractApexClient {

  private final SimulatedCluster cluster;
  private final int number;
  private final CoreDriver core;
  private final LostAnswers lost;

  SimulatedClient(SimulatedCluster cluster, int number, CoreDriver core) {
    this(cluster, number, core, new LostAnswers(), ReadFrom.LEADER);
    core.loseAnswersIf(lost::loses);
  }

  private SimulatedClient(
      SimulatedCluster cluster, int number, CoreDriver core, LostAnswers lost, ReadFrom readFrom) {
    super(readFrom);
    this.cluster = cluster;
    this.number = number;
    this.core = core;
    this.lost = lost;
  }

  @Override
  public ApexClient reading(ReadFrom from) {
    return new SimulatedClient(cluster, number, core, lost, from);
  }

  @Override
  public HistoryKeyspace history(String name) {
    if (!FeatureGate.HISTORY_KEYSPACES.isOpenAt(cluster.level())) {
      throw new IllegalStateException(
          "a keyspace with history needs SimulatedCluster.startAtLevel2, startAtLatestLevel,"
              + " or @LatestLevel");
    }
    return super.history(name);
  }

  @Override
  protected <T> CompletableFuture<T> newFuture() {
    return new SimulatedFuture<>(cluster.time());
  }

  @Override
  protected void requireMayWait() {
    cluster.time().requireMayWait();
  }

  @Override
  protected CompletableFuture<Void> after(Duration delay) {
    CompletableFuture<Void> over = newFuture();
    cluster.time().later(TimeUnit.NANOSECONDS.convert(delay), () -> over.complete(null));
    return over;
  }

  @Override
  protected void runListener(Runnable listener) {
    cluster.time().runBetweenEvents(listener);
  }

  @Override
  public void submit(ClientRequest request, Completion completion) {
    Runnable send =
        () -> {
          Completion noted = cluster.asked(number, request, completion);
          core.submit(request, request.isWrite() ? lost.writing(noted) : noted);
        };
    cluster.standIn().send(send, completion);
  }

  @Override
  protected void withWatches(ObjLongConsumer<WatchCore> input) {
    synchronized (cluster) {
      core.withWatches(input);
    }
  }

  LostAnswers lostAnswers() {
    return lost;
  }

  @Override
  public void close() {
    synchronized (cluster) {
      core.close();
    }
  }
}
