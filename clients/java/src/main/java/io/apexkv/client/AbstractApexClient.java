package io.apexkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.AtomicPage;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.Era;
import io.apexkv.client.core.Fence;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.MergedScan;
import io.apexkv.client.core.NodeMetrics;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.RangeDeletion;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.client.core.WatchCore;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Placement;
import java.time.Duration;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The common part of all clients. Subclasses send the requests: over sockets, or to a simulated
 * cluster in a test.
 */
public abstract class AbstractApexClient implements ApexClient {

  private final ReadFrom readFrom;
  private final LongPollLimiter pollTurns = new LongPollLimiter(100);
  private final Releases releases = new Releases(this);

  /** A client without a connection. */
  protected AbstractApexClient(ReadFrom readFrom) {
    this.readFrom = readFrom;
  }

  /** Who answers this client's reads. */
  protected final ReadFrom readFrom() {
    return readFrom;
  }

  /** A future that another thread completes; subclasses decide how to wait for it. */
  protected <T> CompletableFuture<T> newFuture() {
    return new CompletableFuture<>();
  }

  /**
   * Called before somebody waits for an answer.
   *
   * @throws IllegalStateException if the answer can't come while this thread waits
   */
  protected void requireMayWait() {}

  /**
   * A future that completes after some time; to cancel it frees its timer. Here each completes on a
   * thread of its own, so that a callback that waits holds up no other renewal.
   */
  protected CompletableFuture<Void> after(Duration delay) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    Future<?> timer = BackgroundTasks.startAfter(delay, () -> over.complete(null));
    var unusedCancel = over.handle((done, cancelled) -> timer.cancel(false));
    return over;
  }

  /** Runs an application's listener later, where it may block. Here each gets its own thread. */
  protected void runListener(Runnable listener) {
    BackgroundTasks.start(listener);
  }

  /** A monotonic clock. It stands still by default, so that only {@link #after} measures time. */
  protected long nanoTime() {
    return 0;
  }

  /** Waits for a lock that another thread holds, by this client's clock. */
  protected boolean tryLockLocally(ReentrantLock lock, long timeoutNanos)
      throws InterruptedException {
    return lock.tryLock(timeoutNanos, TimeUnit.NANOSECONDS);
  }

  /** Runs a short task that does not block, after the core has finished its current input. */
  void defer(Runnable task) {
    var unusedStage = after(Duration.ZERO).thenRun(task);
  }

  /** Lets the thread that drives the core give its watches an input, with the time in ns. */
  protected abstract void withWatches(ObjLongConsumer<WatchCore> input);

  @Override
  public QuorumKeyspace keyspace(String name) {
    return new QuorumKeyspace(this, name);
  }

  @Override
  public HistoryKeyspace history(String name) {
    return new HistoryKeyspace(this, name);
  }

  /** Within a completion: the nodes' message if they keep refusing the login; else null. */
  @Nullable
  String lockout() {
    return null;
  }

  /** Runs a step when a future is done. It must be repeatable; see {@link Watchdog}. */
  <T> void when(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> step) {
    var unusedStage = future.whenComplete(step);
  }

  /** Like {@link #when}, unless the future fails. */
  final void then(CompletableFuture<?> future, Runnable step) {
    when(
        future,
        (result, error) -> {
          if (error == null) {
            step.run();
          }
        });
  }

  /** Runs a step of its own, so that its failure does not repeat the calling step. */
  final void now(Runnable step) {
    then(CompletableFuture.completedFuture(true), step);
  }

  /** Completes a future with false if the event loop has not completed it within the timeout. */
  void completeIfOverdue(CompletableFuture<Boolean> future) {}

  /** Passes a resource to its caller, repeatably; false if the caller has stopped waiting. */
  static <T> boolean deliver(CompletableFuture<T> caller, T resource) {
    return caller.complete(resource)
        || (!caller.isCompletedExceptionally() && resource.equals(caller.getNow(resource)));
  }

  Releases releases() {
    return releases;
  }

  @Override
  public CompletableFuture<Void> releaseAsync(Supplier<Transaction> release, Duration timeToLive) {
    return releases().release(release, timeToLive);
  }

  /** Those of all watches on this client's connections. */
  LongPollLimiter pollTurns() {
    return pollTurns;
  }

  @Override
  public Watch watch(WatchRequest request) {
    return Watch.open(this, request);
  }

  @Override
  public CompletableFuture<Watch> watchAsync(WatchRequest request) {
    return Watch.openAsync(this, request);
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return await(getAsync(key), false);
  }

  @Override
  public Optional<String> get(String key) {
    return get(key.getBytes(UTF_8)).map(AbstractApexClient::text);
  }

  @Override
  public CompletableFuture<Optional<byte[]>> getAsync(byte[] key) {
    return ask(
        ClientRequest.get(key, readFrom),
        outcome ->
            outcome instanceof Outcome.Value value ? Optional.of(value.bytes()) : absent(outcome));
  }

  @Override
  public CompletableFuture<Optional<String>> getAsync(String key) {
    return getAsync(key.getBytes(UTF_8)).thenApply(found -> found.map(AbstractApexClient::text));
  }

  @Override
  public Optional<Item> getItem(byte[] key) {
    return await(getItemAsync(key), false);
  }

  @Override
  public Optional<Item> getItem(String key) {
    return getItem(key.getBytes(UTF_8));
  }

  @Override
  public CompletableFuture<Optional<Item>> getItemAsync(byte[] key) {
    return ask(
        ClientRequest.getItem(key, readFrom),
        outcome ->
            outcome instanceof Outcome.Item item
                ? Optional.of(new Item(item.value(), item.version(), item.created()))
                : absent(outcome));
  }

  @Override
  public void put(byte[] key, byte[] value) {
    await(putAsync(key, value), true);
  }

  @Override
  public void put(String key, String value) {
    put(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  @Override
  public CompletableFuture<Boolean> putAsync(byte[] key, byte[] value) {
    return ask(ClientRequest.put(key, value), AbstractApexClient::applied);
  }

  @Override
  public CompletableFuture<Boolean> putAsync(String key, String value) {
    return putAsync(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  @Override
  public boolean delete(byte[] key) {
    return await(deleteAsync(key), true);
  }

  @Override
  public boolean delete(String key) {
    return delete(key.getBytes(UTF_8));
  }

  @Override
  public CompletableFuture<Boolean> deleteAsync(byte[] key) {
    return ask(ClientRequest.delete(key), AbstractApexClient::applied);
  }

  @Override
  public CompletableFuture<Boolean> deleteAsync(String key) {
    return deleteAsync(key.getBytes(UTF_8));
  }

  @Override
  public long deletePrefix(byte[] prefix) {
    return run(RangeDeletion.ofPrefix(prefix));
  }

  @Override
  public long deleteRange(byte[] from, byte[] to) {
    return run(RangeDeletion.ofRange(from, to));
  }

  private long run(RangeDeletion deletion) {
    try {
      Outcome end =
          deletion.run(request -> await(ask(request, Function.identity()), request.isWrite()));
      if (!(end instanceof Outcome.Done)) {
        throw misfit(end);
      }
      return deletion.count();
    } catch (ApexException failed) {
      throw deletion.count() == 0
          ? failed
          : new UnknownOutcomeException(deletion.partly(failed.getMessage()));
    }
  }

  @Override
  public boolean compareAndSet(byte[] key, byte @Nullable [] expected, byte[] value) {
    return await(compareAndSetAsync(key, expected, value), true);
  }

  @Override
  public boolean compareAndSet(String key, @Nullable String expected, String value) {
    return compareAndSet(
        key.getBytes(UTF_8),
        expected == null ? null : expected.getBytes(UTF_8),
        value.getBytes(UTF_8));
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(
      byte[] key, byte @Nullable [] expected, byte[] value) {
    return ask(ClientRequest.compareAndSet(key, expected, value), AbstractApexClient::applied);
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(
      String key, @Nullable String expected, String value) {
    return compareAndSetAsync(
        key.getBytes(UTF_8),
        expected == null ? null : expected.getBytes(UTF_8),
        value.getBytes(UTF_8));
  }

  @Override
  public boolean compareAndSet(byte[] key, long version, byte[] value) {
    return await(compareAndSetAsync(key, version, value), true);
  }

  @Override
  public boolean compareAndSet(String key, long version, String value) {
    return compareAndSet(key.getBytes(UTF_8), version, value.getBytes(UTF_8));
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(byte[] key, long version, byte[] value) {
    return ask(ClientRequest.compareAndSet(key, version, value), AbstractApexClient::applied);
  }

  @Override
  public TransactionResult transact(Transaction transaction) {
    boolean writes = transaction.clauses().stream().anyMatch(clause -> clause.kind().writes());
    return await(transactAsync(transaction), writes);
  }

  @Override
  public CompletableFuture<TransactionResult> transactAsync(Transaction transaction) {
    return ask(ClientRequest.transact(transaction), TransactionResult.class::cast);
  }

  @Override
  public Lease lease(String name, Duration timeToLive) {
    requireMayWait();
    return awaitResource(leaseAsync(name, timeToLive), () -> true, Lease::close);
  }

  @Override
  public CompletableFuture<Lease> leaseAsync(String name, Duration timeToLive) {
    return Lease.grant(this, name, timeToLive);
  }

  @Override
  public Optional<Lock> tryLock(String name, Duration timeToLive, Duration patience) {
    requireMayWait();
    AtomicBoolean isUnconfirmed = new AtomicBoolean(true);
    return awaitResource(
        LockWait.acquire(this, name, timeToLive, patience, () -> isUnconfirmed.set(false)),
        isUnconfirmed::get,
        late -> late.ifPresent(Lock::close));
  }

  @Override
  public CompletableFuture<Optional<Lock>> tryLockAsync(
      String name, Duration timeToLive, Duration timeout) {
    return LockWait.acquire(this, name, timeToLive, timeout, () -> {});
  }

  @Override
  public FencedLock reentrantLock(String name, Duration timeToLive) {
    return new FencedLock(this, name, timeToLive);
  }

  @Override
  public LeaderElection leaderElection(
      String name, Duration timeToLive, LeaderElection.Listener listener) {
    return LeaderElection.join(this, name, timeToLive, listener);
  }

  /** Waits for something that must be closed, and does not leak it after an interrupt. */
  private <T> T awaitResource(
      CompletableFuture<T> pending, BooleanSupplier isWriting, Consumer<T> close) {
    try {
      return await(pending, isWriting);
    } catch (ApexException | VirtualMachineError failed) {
      if (!pending.complete(null)) { // unlike cancel, it needs no heap
        var unusedStage = pending.thenAccept(close);
      }
      throw failed;
    }
  }

  @Override
  public ApexClient fenced(String lock, long token) {
    return fenced(new Fence(lock, token), era());
  }

  final ApexClient fenced(Fence fence, Era era) {
    return new FencedClient(this, fence, era, readFrom);
  }

  /** The time with the present cluster. A client that has only one cluster keeps this default. */
  Era era() {
    return new Era();
  }

  /**
   * Waits for a request if this thread may, however it ends. An earlier interrupt stays pending.
   */
  final void awaitEnd(CompletableFuture<?> request) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      await(request, true);
    } catch (ApexException | IllegalStateException ignored) {
      // The caller has nothing to do about it.
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public Stream<KeyValue> scan(Scan scan) {
    int traits = Spliterator.ORDERED | Spliterator.NONNULL;
    Placement placement = placement();
    return StreamSupport.stream(
        () -> Spliterators.spliteratorUnknownSize(begin(scan, placement), traits), traits, false);
  }

  @Override
  public void scanAtomic(Scan scan, Consumer<AtomicPage> pages) {
    Placement placement = placement();
    byte[] continuation = {};
    do {
      ClientRequest request = ClientRequest.scanAtomic(scan, placement, continuation);
      Outcome outcome = await(ask(request, Function.identity()), false);
      AtomicPage page =
          outcome instanceof Outcome.Value value ? AtomicPage.decode(value.bytes()) : null;
      if (page == null) {
        throw new FailedException("MALFORMED: a node's answer is no page of an atomic scan");
      }
      pages.accept(page);
      continuation = page.continuation();
    } while (continuation.length > 0);
  }

  /** Which group has which key. */
  Placement placement() {
    return describe().placement();
  }

  /**
   * Reads the first pages. A cluster that was made anew may have other groups, so that the scan
   * would miss keys. The client has greeted such a cluster before it gets any page from it.
   */
  private MergedScan begin(Scan scan, Placement placement) {
    MergedScan merged = new MergedScan(scan, scan.groups(placement), this::askForPage);
    FailedException failed = null;
    try {
      boolean _ = merged.hasNext();
    } catch (FailedException refused) {
      failed = refused;
    }
    Placement now = placement();
    if (!now.equals(placement)) {
      return new MergedScan(scan, scan.groups(now), this::askForPage);
    }
    if (failed != null) {
      throw failed;
    }
    return merged;
  }

  private Supplier<Page> askForPage(long group, Scan scan) {
    CompletableFuture<Page> page = scanPageAsync(group, scan);
    return () -> await(page, false);
  }

  @Override
  public Page scanPage(long group, Scan scan) {
    return await(scanPageAsync(group, scan), false);
  }

  @Override
  public CompletableFuture<Page> scanPageAsync(long group, Scan scan) {
    return ask(ClientRequest.scan(group, scan), Page.class::cast);
  }

  @Override
  public ClusterDescription describe() {
    return await(describeAsync(null), false);
  }

  @Override
  public ClusterDescription describe(String address) {
    return await(describeAsync(address), false);
  }

  @Override
  public CompletableFuture<ClusterDescription> describeAsync(@Nullable String address) {
    return ask(
        ClientRequest.describe(address),
        outcome -> {
          if (outcome instanceof Outcome.Described described) {
            return described.description();
          }
          throw misfit(outcome);
        });
  }

  @Override
  public NodeMetrics metrics() {
    return await(metricsAsync(null), false);
  }

  @Override
  public NodeMetrics metrics(String address) {
    return await(metricsAsync(address), false);
  }

  @Override
  public CompletableFuture<NodeMetrics> metricsAsync(@Nullable String address) {
    return ask(
        ClientRequest.metrics(address),
        outcome -> {
          if (outcome instanceof Outcome.Measured measured) {
            return measured.metrics();
          }
          throw misfit(outcome);
        });
  }

  @Override
  public void ping() {
    await(pingAsync(null), false);
  }

  @Override
  public void ping(String address) {
    await(pingAsync(address), false);
  }

  @Override
  public CompletableFuture<Boolean> pingAsync(@Nullable String address) {
    return ask(ClientRequest.ping(address), outcome -> outcome instanceof Outcome.Pong);
  }

  final <T> CompletableFuture<T> ask(ClientRequest request, Function<Outcome, T> result) {
    CompletableFuture<T> future = newFuture();
    RepeatableCompletion completion =
        outcome -> {
          if (outcome instanceof Outcome.Failed failed) {
            future.completeExceptionally(FailedException.of(failed.message()));
          } else if (outcome instanceof Outcome.Unknown unknown) {
            future.completeExceptionally(new UnknownOutcomeException(unknown.message()));
          } else {
            if (request.isWrite()) {
              releases().answered();
            }
            future.complete(result.apply(outcome));
          }
        };
    submit(request, completion);
    return future;
  }

  private static String text(byte[] value) {
    return new String(value, UTF_8);
  }

  /** Of a write: whether it changed something. */
  private static boolean applied(Outcome outcome) {
    if (outcome instanceof Outcome.Done) {
      return true;
    }
    if (outcome instanceof Outcome.NotFound || outcome instanceof Outcome.CasFailed) {
      return false;
    }
    throw misfit(outcome);
  }

  /** Of a read that brought no value. */
  private static <T> Optional<T> absent(Outcome outcome) {
    if (outcome instanceof Outcome.NotFound) {
      return Optional.empty();
    }
    throw misfit(outcome);
  }

  private static IllegalStateException misfit(Outcome outcome) {
    return new IllegalStateException("the core lets no other answer through, but got " + outcome);
  }

  final <T> T await(CompletableFuture<T> future, boolean write) {
    return await(future, () -> write);
  }

  private <T> T await(CompletableFuture<T> future, BooleanSupplier isWriting) {
    requireMayWait();
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw rethrown(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      String message = "INTERRUPTED: the thread was interrupted while it waited";
      throw isWriting.getAsBoolean()
          ? new UnknownOutcomeException(message, e)
          : new FailedException(message, e);
    }
  }

  /** The same with the caller's stack, which is what helps to find it. */
  static RuntimeException rethrown(@Nullable Throwable cause) {
    if (cause instanceof FencedException e) {
      return new FencedException(String.valueOf(e.getMessage()), e);
    }
    if (cause instanceof FailedException e) {
      return new FailedException(String.valueOf(e.getMessage()), e);
    }
    if (cause instanceof UnknownOutcomeException e) {
      return new UnknownOutcomeException(String.valueOf(e.getMessage()), e);
    }
    return new CompletionException(cause);
  }
}
