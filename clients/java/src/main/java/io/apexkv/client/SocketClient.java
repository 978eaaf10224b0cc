package io.apexkv.client;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.ClientSettings;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Era;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.client.core.WatchCore;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.RevisionRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/** A client over TCP. */
final class SocketClient extends AbstractApexClient {

  private final ClientSettings settings;
  private final ClientLoop loop;
  private final LongPollLimiter turns;

  SocketClient(
      ClientSettings settings,
      @Nullable ClientTls tls,
      Supplier<byte[]> login,
      AddressTranslator translator) {
    this(
        settings,
        new ClientLoop(settings, tls, login, translator),
        new LongPollLimiter(pollMillis(settings)),
        ReadFrom.LEADER);
    loop.start();
  }

  private SocketClient(
      ClientSettings settings, ClientLoop loop, LongPollLimiter turns, ReadFrom readFrom) {
    super(readFrom);
    this.settings = settings;
    this.loop = loop;
    this.turns = turns;
  }

  @Override
  public ApexClient reading(ReadFrom from) {
    return new SocketClient(settings, loop, turns, from);
  }

  @Override
  Era era() {
    return loop.era();
  }

  @Override
  @Nullable
  String lockout() {
    return loop.lockout();
  }

  @Override
  LongPollLimiter pollTurns() {
    return turns;
  }

  /** How long a node may hold a request for changes, without seeming dead to this client. */
  private static long pollMillis(ClientSettings settings) {
    long nanos = Math.min(settings.attemptTimeoutNanos(), settings.operationTimeoutNanos());
    return Math.min(TimeUnit.NANOSECONDS.toMillis(nanos / 3), RevisionRequest.MAX_WAIT_MILLIS);
  }

  @Override
  Placement placement() {
    Placement known = loop.placement();
    return known == null ? super.placement() : known;
  }

  @Override
  protected void requireMayWait() {
    if (loop.isCurrentThread()) {
      throw new IllegalStateException(
          "the client's own thread can't wait for the client; use the methods named Async");
    }
  }

  @Override
  public void submit(ClientRequest request, Completion completion) {
    loop.add(request, settings.operationTimeoutNanos(), completion);
    loop.wake();
  }

  @Override
  public void submitAll(List<SubmittedRequest> submissions) {
    for (SubmittedRequest each : submissions) {
      loop.add(each.request(), settings.operationTimeoutNanos(), each.completion());
    }
    loop.wake();
  }

  @Override
  protected long nanoTime() {
    return System.nanoTime();
  }

  @Override
  void defer(Runnable task) {
    loop.later(task);
  }

  @Override
  protected void withWatches(ObjLongConsumer<WatchCore> input) {
    loop.withWatches(input);
  }

  @Override
  public void close() {
    loop.close();
  }
}
