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
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/** A client over TCP. */
final class SocketClient extends AbstractApexClient {

  private final ClientSettings settings;
  private final ClientLoop loop;
  private final LongPollLimiter turns;
  private final Releases sharedReleases;
  private final Watchdog watchdog;

  SocketClient(
      ClientSettings settings,
      @Nullable ClientTls tls,
      boolean isLoopbackOnly,
      Supplier<byte[]> login,
      AddressTranslator translator) {
    this(
        settings,
        new ClientLoop(settings, tls, isLoopbackOnly, login, translator),
        new LongPollLimiter(pollMillis(settings)),
        null,
        ReadFrom.LEADER);
    loop.start();
  }

  private SocketClient(
      ClientSettings settings,
      ClientLoop loop,
      LongPollLimiter turns,
      @Nullable Releases releases,
      ReadFrom readFrom) {
    super(readFrom);
    this.settings = settings;
    this.loop = loop;
    this.turns = turns;
    sharedReleases = releases == null ? super.releases() : releases;
    watchdog = loop.watchdog();
  }

  @Override
  public ApexClient reading(ReadFrom from) {
    return new SocketClient(settings, loop, turns, sharedReleases, from);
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
    watchdog.ensure(() -> true, task, loop::later);
  }

  @Override
  protected void runListener(Runnable listener) {
    watchdog.ensure(() -> true, watchdog.inContext(listener), BackgroundTasks::start);
  }

  @Override
  protected CompletableFuture<Void> after(Duration delay) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    long startNanos = System.nanoTime();
    watchdog.ensure(
        () -> System.nanoTime() - startNanos >= TimeUnit.NANOSECONDS.convert(delay),
        () -> over.complete(null),
        step -> {
          Future<?> timer = BackgroundTasks.startAfter(delay, watchdog.inContext(step));
          var unusedStage =
              over.handle(
                  (done, cancelled) -> {
                    step.run();
                    return timer.cancel(false);
                  });
        });
    return over;
  }

  @Override
  <T> void when(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action) {
    watchdog.ensure(
        future::isDone,
        () -> {
          Throwable error = failureOf(future);
          action.accept(error == null ? future.join() : null, error);
        },
        step -> super.when(future, (result, error) -> step.run()));
  }

  private static @Nullable Throwable failureOf(CompletableFuture<?> done) {
    return done.isCompletedExceptionally() ? done.handle((result, error) -> error).join() : null;
  }

  @Override
  void completeIfOverdue(CompletableFuture<Boolean> future) {
    long startNanos = System.nanoTime();
    watchdog.ensure(
        () ->
            System.nanoTime() - startNanos - Watchdog.GRACE_NANOS
                >= settings.operationTimeoutNanos(),
        () -> future.complete(false),
        step -> super.when(future, (result, error) -> step.run()));
  }

  @Override
  Releases releases() {
    return sharedReleases;
  }

  @Override
  protected void withWatches(ObjLongConsumer<WatchCore> input) {
    loop.withWatches(input);
  }

  @Override
  public void close() {
    loop.close(sharedReleases.drained());
  }
}
