package io.apexkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.AtomicPage;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.NodeMetrics;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A client of an ApexKV cluster. Any number of threads may share one; requests are pipelined.
 *
 * <pre>{@code
 * try (ApexClient client = ApexClient.connect("127.0.0.1:7001,127.0.0.1:7002")) {
 *   client.put("greeting", "hello");
 *   client.get("greeting").ifPresent(System.out::println);
 * }
 * }</pre>
 *
 * <p>The client follows the leaders, and retries a request until its time is over. Writes have
 * sessions, so none is applied twice. A request without a definite answer ends with {@link
 * FailedException} (certainly not applied, and never will be) or {@link UnknownOutcomeException}.
 * Requests that are pending at the same time may be applied in any order.
 *
 * <p>Keys have 1 to 4,096 bytes and values at most 1 MiB; others are refused with {@link
 * IllegalArgumentException}. Strings are UTF-8. Do not call blocking methods in callbacks of this
 * client's futures: these run on the client's own thread, and the methods throw {@link
 * IllegalStateException} there.
 */
public interface ApexClient extends AutoCloseable {

  /** The time to live of a key that does not expire. */
  Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  /**
   * A client with the usual settings.
   *
   * @param seeds one or more addresses, "host:port,host:port"
   * @throws IllegalArgumentException with a sentence for the user if they are none
   */
  static ApexClient connect(String seeds) {
    return builder(seeds).build();
  }

  /** Begins a client with other settings; see {@link #connect}. */
  static ApexClientBuilder builder(String seeds) {
    return new ApexClientBuilder(seeds);
  }

  /**
   * This client with another source for {@code get} and {@code getItem}, for example {@code
   * client.reading(ReadFrom.STALE).get("greeting")}. Both share connections and sessions, so
   * closing one closes the other.
   */
  ApexClient reading(ReadFrom from);

  /**
   * A handle for a quorum keyspace, which {@code apex keyspace create} has made. It costs nothing,
   * and shares this client's connections. If there is no such keyspace, its requests fail.
   *
   * @throws IllegalArgumentException if no quorum keyspace can have this name
   */
  QuorumKeyspace keyspace(String name);

  /**
   * A handle for a keyspace with history. It shares this client's connections. Keep it, because its
   * first request looks the name up.
   *
   * @throws IllegalArgumentException if no such keyspace can have this name
   * @throws UnsupportedOperationException if this client is {@linkplain #fenced fenced}
   */
  default HistoryKeyspace history(String name) {
    throw notDelegated("history(name)");
  }

  /** The value of a key, or empty if it is absent. */
  Optional<byte[]> get(byte[] key);

  /** See {@link #get(byte[])}. */
  Optional<String> get(String key);

  /** See {@link #get(byte[])}. */
  CompletableFuture<Optional<byte[]>> getAsync(byte[] key);

  /** See {@link #get(byte[])}. */
  CompletableFuture<Optional<String>> getAsync(String key);

  /** The value of a key with its version, or empty if the key is absent. */
  Optional<Item> getItem(byte[] key);

  /** See {@link #getItem(byte[])}. */
  Optional<Item> getItem(String key);

  /** See {@link #getItem(byte[])}. */
  CompletableFuture<Optional<Item>> getItemAsync(byte[] key);

  /** See {@link #getItem(byte[])}. */
  default CompletableFuture<Optional<Item>> getItemAsync(String key) {
    return getItemAsync(key.getBytes(UTF_8));
  }

  /** Sets a key to a value. It then does not expire. */
  void put(byte[] key, byte[] value);

  /** See {@link #put(byte[], byte[])}. */
  void put(String key, String value);

  /** See {@link #put(byte[], byte[])}; completes with true. */
  CompletableFuture<Boolean> putAsync(byte[] key, byte[] value);

  /** See {@link #put(byte[], byte[])}; completes with true. */
  CompletableFuture<Boolean> putAsync(String key, String value);

  /** Removes a key; false if there was nothing to remove. */
  boolean delete(byte[] key);

  /** See {@link #delete(byte[])}. */
  boolean delete(String key);

  /** See {@link #delete(byte[])}. */
  CompletableFuture<Boolean> deleteAsync(byte[] key);

  /** See {@link #delete(byte[])}. */
  CompletableFuture<Boolean> deleteAsync(String key);

  /**
   * Removes the keys that begin with a prefix. Every key that exists throughout the call is
   * removed, with its watch event. The deletion is not atomic, and a key that is written meanwhile
   * may stay.
   *
   * @return how many keys this call removed
   * @throws IllegalArgumentException if the prefix is empty
   * @throws UnknownOutcomeException if only some keys may be removed; call it again for the rest
   */
  default long deletePrefix(byte[] prefix) {
    throw notDelegated("deletePrefix");
  }

  /** See {@link #deletePrefix(byte[])}. */
  default long deletePrefix(String prefix) {
    return deletePrefix(prefix.getBytes(UTF_8));
  }

  /**
   * Like {@link #deletePrefix(byte[])}, for the keys that are at least {@code from}, and below
   * {@code to}. Neither may be empty.
   */
  default long deleteRange(byte[] from, byte[] to) {
    throw notDelegated("deleteRange");
  }

  /** See {@link #deleteRange(byte[], byte[])}. */
  default long deleteRange(String from, String to) {
    return deleteRange(from.getBytes(UTF_8), to.getBytes(UTF_8));
  }

  /**
   * Sets a key to a value if it holds what is expected; false if it does not.
   *
   * @param expected null if the key must be absent
   */
  boolean compareAndSet(byte[] key, byte @Nullable [] expected, byte[] value);

  /** See {@link #compareAndSet(byte[], byte[], byte[])}. */
  boolean compareAndSet(String key, @Nullable String expected, String value);

  /** See {@link #compareAndSet(byte[], byte[], byte[])}. */
  CompletableFuture<Boolean> compareAndSetAsync(
      byte[] key, byte @Nullable [] expected, byte[] value);

  /** See {@link #compareAndSet(byte[], byte[], byte[])}. */
  CompletableFuture<Boolean> compareAndSetAsync(
      String key, @Nullable String expected, String value);

  /**
   * Sets a key to a value if nobody has set it since {@link #getItem} told this version; false if
   * somebody has. Unlike a comparison of values, it notices a value that changed and changed back.
   *
   * @param version 1 or more
   */
  boolean compareAndSet(byte[] key, long version, byte[] value);

  /** See {@link #compareAndSet(byte[], long, byte[])}. */
  boolean compareAndSet(String key, long version, String value);

  /** See {@link #compareAndSet(byte[], long, byte[])}. */
  CompletableFuture<Boolean> compareAndSetAsync(byte[] key, long version, byte[] value);

  /** See {@link #compareAndSet(byte[], long, byte[])}. */
  default CompletableFuture<Boolean> compareAndSetAsync(String key, long version, String value) {
    return compareAndSetAsync(key.getBytes(UTF_8), version, value.getBytes(UTF_8));
  }

  /**
   * Runs a transaction, atomically and at most once.
   *
   * @throws FailedException also if it spans groups but may not, or if an increment fails
   */
  TransactionResult transact(Transaction transaction);

  /** See {@link #transact}. */
  CompletableFuture<TransactionResult> transactAsync(Transaction transaction);

  /** Adds to the decimal number in a key, and returns the sum. An absent key counts as 0. */
  default long increment(byte[] key, long delta) {
    return transact(new Transaction().increment(key, delta)).get(0).number();
  }

  /** See {@link #increment(byte[], long)}. */
  default long increment(String key, long delta) {
    return increment(key.getBytes(UTF_8), delta);
  }

  /** See {@link #increment(byte[], long)}. */
  default CompletableFuture<Long> incrementAsync(byte[] key, long delta) {
    return transactAsync(new Transaction().increment(key, delta))
        .thenApply(result -> result.get(0).number());
  }

  /** See {@link #increment(byte[], long)}. */
  default CompletableFuture<Long> incrementAsync(String key, long delta) {
    return incrementAsync(key.getBytes(UTF_8), delta);
  }

  /** Adds bytes at the end of a value, and returns its length. An absent key counts as empty. */
  default long append(byte[] key, byte[] value) {
    return transact(new Transaction().append(key, value)).get(0).number();
  }

  /** See {@link #append(byte[], byte[])}. */
  default long append(String key, String value) {
    return append(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** See {@link #append(byte[], byte[])}. */
  default CompletableFuture<Long> appendAsync(byte[] key, byte[] value) {
    return transactAsync(new Transaction().append(key, value))
        .thenApply(result -> result.get(0).number());
  }

  /** See {@link #append(byte[], byte[])}. */
  default CompletableFuture<Long> appendAsync(String key, String value) {
    return appendAsync(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Sets a key, and returns the value that it had; empty if it was absent. */
  default Optional<byte[]> getAndSet(byte[] key, byte[] value) {
    return Optional.ofNullable(transact(new Transaction().get(key).put(key, value)).get(0).value());
  }

  /** See {@link #getAndSet(byte[], byte[])}. */
  default Optional<String> getAndSet(String key, String value) {
    return transact(new Transaction().get(key).put(key, value)).get(0).text();
  }

  /** See {@link #getAndSet(byte[], byte[])}. */
  default CompletableFuture<Optional<byte[]>> getAndSetAsync(byte[] key, byte[] value) {
    return transactAsync(new Transaction().get(key).put(key, value))
        .thenApply(result -> Optional.ofNullable(result.get(0).value()));
  }

  /** See {@link #getAndSet(byte[], byte[])}. */
  default CompletableFuture<Optional<String>> getAndSetAsync(String key, String value) {
    return transactAsync(new Transaction().get(key).put(key, value))
        .thenApply(result -> result.get(0).text());
  }

  /** Removes a key if it holds what is expected; false if it does not. */
  default boolean compareAndDelete(byte[] key, byte[] expected) {
    return transact(new Transaction().ifValue(key, expected).delete(key)).succeeded();
  }

  /** See {@link #compareAndDelete(byte[], byte[])}. */
  default boolean compareAndDelete(String key, String expected) {
    return compareAndDelete(key.getBytes(UTF_8), expected.getBytes(UTF_8));
  }

  /** See {@link #compareAndDelete(byte[], byte[])}. */
  default CompletableFuture<Boolean> compareAndDeleteAsync(byte[] key, byte[] expected) {
    return transactAsync(new Transaction().ifValue(key, expected).delete(key))
        .thenApply(TransactionResult::succeeded);
  }

  /** See {@link #compareAndDelete(byte[], byte[])}. */
  default CompletableFuture<Boolean> compareAndDeleteAsync(String key, String expected) {
    return compareAndDeleteAsync(key.getBytes(UTF_8), expected.getBytes(UTF_8));
  }

  /** Removes a key if it has this version, which is 1 or more; false if it has not. */
  default boolean compareAndDelete(byte[] key, long version) {
    return transact(new Transaction().ifVersion(key, version).delete(key)).succeeded();
  }

  /** See {@link #compareAndDelete(byte[], long)}. */
  default boolean compareAndDelete(String key, long version) {
    return compareAndDelete(key.getBytes(UTF_8), version);
  }

  /** See {@link #compareAndDelete(byte[], long)}. */
  default CompletableFuture<Boolean> compareAndDeleteAsync(byte[] key, long version) {
    return transactAsync(new Transaction().ifVersion(key, version).delete(key))
        .thenApply(TransactionResult::succeeded);
  }

  /** See {@link #compareAndDelete(byte[], long)}. */
  default CompletableFuture<Boolean> compareAndDeleteAsync(String key, long version) {
    return compareAndDeleteAsync(key.getBytes(UTF_8), version);
  }

  /** Sets a key that expires after 1 ms to 100 years. */
  default void put(byte[] key, byte[] value, Duration timeToLive) {
    transact(new Transaction().put(key, value, timeToLive));
  }

  /** See {@link #put(byte[], byte[], Duration)}. */
  default void put(String key, String value, Duration timeToLive) {
    put(key.getBytes(UTF_8), value.getBytes(UTF_8), timeToLive);
  }

  /** See {@link #put(byte[], byte[], Duration)}; completes with true. */
  default CompletableFuture<Boolean> putAsync(byte[] key, byte[] value, Duration timeToLive) {
    return transactAsync(new Transaction().put(key, value, timeToLive))
        .thenApply(TransactionResult::succeeded);
  }

  /** See {@link #put(byte[], byte[], Duration)}; completes with true. */
  default CompletableFuture<Boolean> putAsync(String key, String value, Duration timeToLive) {
    return putAsync(key.getBytes(UTF_8), value.getBytes(UTF_8), timeToLive);
  }

  /** Lets a key expire after 1 ms to 100 years from now; false if it is absent. */
  default boolean expire(byte[] key, Duration timeToLive) {
    return transact(new Transaction().expire(key, timeToLive)).get(0).found();
  }

  /** See {@link #expire(byte[], Duration)}. */
  default boolean expire(String key, Duration timeToLive) {
    return expire(key.getBytes(UTF_8), timeToLive);
  }

  /** See {@link #expire(byte[], Duration)}. */
  default CompletableFuture<Boolean> expireAsync(byte[] key, Duration timeToLive) {
    return transactAsync(new Transaction().expire(key, timeToLive))
        .thenApply(result -> result.get(0).found());
  }

  /** See {@link #expire(byte[], Duration)}. */
  default CompletableFuture<Boolean> expireAsync(String key, Duration timeToLive) {
    return expireAsync(key.getBytes(UTF_8), timeToLive);
  }

  /** Lets a key never expire; false if it is absent. */
  default boolean persist(byte[] key) {
    return transact(new Transaction().persist(key)).get(0).found();
  }

  /** See {@link #persist(byte[])}. */
  default boolean persist(String key) {
    return persist(key.getBytes(UTF_8));
  }

  /** See {@link #persist(byte[])}. */
  default CompletableFuture<Boolean> persistAsync(byte[] key) {
    return transactAsync(new Transaction().persist(key)).thenApply(result -> result.get(0).found());
  }

  /** See {@link #persist(byte[])}. */
  default CompletableFuture<Boolean> persistAsync(String key) {
    return persistAsync(key.getBytes(UTF_8));
  }

  /** How long a key still lives: {@link #FOREVER} if it does not expire, empty if it is absent. */
  default Optional<Duration> timeToLive(byte[] key) {
    return timeLeft(transact(new Transaction().timeToLive(key)).get(0));
  }

  private static Optional<Duration> timeLeft(OperationResult result) {
    Duration left = result.number() < 0 ? FOREVER : Duration.ofMillis(result.number());
    return result.found() ? Optional.of(left) : Optional.empty();
  }

  /** See {@link #timeToLive(byte[])}. */
  default Optional<Duration> timeToLive(String key) {
    return timeToLive(key.getBytes(UTF_8));
  }

  /** See {@link #timeToLive(byte[])}. */
  default CompletableFuture<Optional<Duration>> timeToLiveAsync(byte[] key) {
    return transactAsync(new Transaction().timeToLive(key))
        .thenApply(result -> timeLeft(result.get(0)));
  }

  /** See {@link #timeToLive(byte[])}. */
  default CompletableFuture<Optional<Duration>> timeToLiveAsync(String key) {
    return timeToLiveAsync(key.getBytes(UTF_8));
  }

  /**
   * Begins a lease, and renews it until it is closed. Its name is a key. An earlier lease with this
   * name cannot be renewed any more.
   *
   * @param timeToLive how long its keys outlive the last renewal: 100 ms to a day
   * @throws FailedException also if a key with this name is no lease
   */
  Lease lease(String name, Duration timeToLive);

  /** See {@link #lease}. Cancelling the future revokes the lease. */
  default CompletableFuture<Lease> leaseAsync(String name, Duration timeToLive) {
    throw notDelegated("leaseAsync");
  }

  /** Waits for a lock with a time to live of 10 seconds; see {@link #tryLock}. */
  default Lock lock(String name) {
    return lock(name, Lock.USUAL_TIME_TO_LIVE);
  }

  /** Waits for a lock as long as it takes; see {@link #tryLock}. */
  default Lock lock(String name, Duration timeToLive) {
    return tryLock(name, timeToLive, FOREVER).orElseThrow();
  }

  /**
   * Waits for a lock. Clients get it in the order of their requests. Its name is a key that nothing
   * else uses.
   *
   * @param timeToLive how long the lock outlives the last renewal: 100 ms to a day
   * @param patience how long to wait for earlier clients; zero: not at all; over a year: for ever.
   *     A cluster that does not answer can add the time of three requests.
   * @return empty if they took longer
   * @throws ApexException if the cluster does not take the request, if 256 clients want the lock
   *     already, or if the thread is interrupted. The caller then does not hold the lock.
   */
  Optional<Lock> tryLock(String name, Duration timeToLive, Duration patience);

  /** See {@link #tryLock}. Cancelling the future leaves the lock's queue. */
  default CompletableFuture<Optional<Lock>> tryLockAsync(
      String name, Duration timeToLive, Duration timeout) {
    throw notDelegated("tryLockAsync");
  }

  /** A {@link #reentrantLock(String, Duration)} with a time to live of 10 seconds. */
  default FencedLock reentrantLock(String name) {
    return reentrantLock(name, Lock.USUAL_TIME_TO_LIVE);
  }

  /**
   * A lock as a {@link java.util.concurrent.locks.Lock}. This call sends no request. Keep and share
   * the result: reentrancy is per object.
   *
   * @param timeToLive how long the lock outlives the last renewal: 100 ms to a day
   */
  default FencedLock reentrantLock(String name, Duration timeToLive) {
    throw notDelegated("reentrantLock");
  }

  /** Joins a leader election with a time to live of 10 seconds, and without a listener. */
  default LeaderElection leaderElection(String name) {
    return leaderElection(name, Lock.USUAL_TIME_TO_LIVE, leadership -> {});
  }

  /**
   * Joins a leader election, without waiting. The candidate campaigns until it is closed.
   *
   * @param name the lock that the leader holds
   * @param timeToLive how long a crashed leader blocks its successor: 100 ms to a day
   */
  default LeaderElection leaderElection(
      String name, Duration timeToLive, LeaderElection.Listener listener) {
    throw notDelegated("leaderElection");
  }

  /**
   * This client with a fencing token on all its writes and transactions. They fail with {@link
   * FencedException} unless the token holds the lock when they are applied. The lock and their keys
   * must be in one group, unless the cluster allows cross-partition transactions. Closing the
   * result does nothing.
   */
  ApexClient fenced(String lock, long token);

  /**
   * The keys of a scan in all groups, in one order. The stream reads pages as it needs them, and
   * needs no closing. Each page is linearizable, but the stream is no snapshot: it has each key at
   * most once, and every key that exists for the whole time.
   *
   * @throws FailedException here or from the stream, if the cluster does not answer in time
   */
  Stream<KeyValue> scan(Scan scan);

  /** The keys that begin with a prefix, with their values; see {@link #scan(Scan)}. */
  default Stream<KeyValue> scan(String prefix) {
    return scan(Scan.prefix(prefix));
  }

  /** The keys of a scan without their values; see {@link #scan(Scan)}. */
  default Stream<byte[]> keys(Scan scan) {
    return scan(scan.keysOnly()).map(KeyValue::key);
  }

  /** The keys that begin with a prefix; see {@link #scan(Scan)}. */
  default Stream<String> keys(String prefix) {
    return scan(Scan.prefix(prefix).keysOnly()).map(KeyValue::keyText);
  }

  /**
   * The keys of a scan in all groups, as they were at one moment during this call. It reads the
   * whole range into memory, even if the scan has a limit. A key whose TTL ends during the call may
   * be included.
   *
   * @throws FailedException if a page does not come in time, if writers outpace the scan, or while
   *     the cluster is held at level 4
   */
  default List<KeyValue> scanAtomic(Scan scan) {
    NavigableMap<byte[], KeyValue> items = AtomicPage.newMap();
    scanAtomic(scan, page -> page.applyTo(items));
    return scan.select(items);
  }

  /**
   * Like {@link #scanAtomic(Scan)}, for more keys than fit into memory. It ignores the scan's order
   * and limit. The consumer must keep up with the cluster's writers.
   */
  default void scanAtomic(Scan scan, Consumer<AtomicPage> pages) {
    throw notDelegated("scanAtomic");
  }

  /** The groups that may have keys of a scan, for {@link #scanPage}. */
  default List<Long> groups(Scan scan) {
    return scan.groups(describe().placement());
  }

  /**
   * The first keys of a scan in one group, as they all were at one moment. {@link Scan#after} tells
   * how to go on.
   *
   * @throws FailedException also if there is no such group
   */
  Page scanPage(long group, Scan scan);

  /** See {@link #scanPage}. */
  CompletableFuture<Page> scanPageAsync(long group, Scan scan);

  /**
   * Begins a watch, and returns when all its groups have taken it. A watch from now sees every
   * write that begins after this returns, and none that was acknowledged before this call. So to
   * follow keys, watch first and then read them.
   *
   * @throws HistoryGoneException if it is to begin after a version that is too old
   * @throws FailedException if it could not begin within the time of a request
   */
  Watch watch(WatchRequest request);

  /** Watches one key from now; see {@link #watch(WatchRequest)}. */
  default Watch watch(String key) {
    return watch(WatchRequest.key(key));
  }

  /** See {@link #watch(WatchRequest)}. Cancelling the future closes the watch. */
  default CompletableFuture<Watch> watchAsync(WatchRequest request) {
    throw notDelegated("watchAsync");
  }

  /** What some node knows of the cluster. */
  ClusterDescription describe();

  /** What the node at an address ("host:port") knows of itself and the cluster. */
  ClusterDescription describe(String address);

  /** See {@link #describe(String)}; any node if the address is null. */
  CompletableFuture<ClusterDescription> describeAsync(@Nullable String address);

  /** What some node counted since it was started. */
  NodeMetrics metrics();

  /** What the node at an address ("host:port") counted since it was started. */
  NodeMetrics metrics(String address);

  /** See {@link #metrics(String)}; any node if the address is null. */
  CompletableFuture<NodeMetrics> metricsAsync(@Nullable String address);

  /** Returns when some node has given a sign of life. */
  void ping();

  /** Returns when the node at an address ("host:port") has given a sign of life. */
  void ping(String address);

  /** See {@link #ping(String)}; any node if the address is null. Completes with true. */
  CompletableFuture<Boolean> pingAsync(@Nullable String address);

  /**
   * Releases a lock that is built on plain keys, as {@link Lock#closeAsync} does: the client sends
   * a transaction until the cluster has answered, also through an outage.
   *
   * @param release asked before each attempt, and must not block. Its transaction may be applied
   *     more than once, so it must compare the lock's owner.
   * @param timeToLive how long to retry if the cluster refuses the transaction
   * @return completes normally when the first attempt has ended, or the cluster is unavailable
   */
  default CompletableFuture<Void> releaseAsync(Supplier<Transaction> release, Duration timeToLive) {
    return transactAsync(release.get()).handle((result, error) -> true).thenRun(() -> {});
  }

  /**
   * Submits a request without a future: the cheapest way. The completion is called on this client's
   * thread (or, if the request is refused, at once on the caller's) and must neither wait nor
   * throw.
   */
  void submit(ClientRequest request, Completion completion);

  /** Like {@link #submit} for each in turn, but the client's thread wakes only once. */
  default void submitAll(List<SubmittedRequest> submissions) {
    submissions.forEach(each -> submit(each.request(), each.completion()));
  }

  /**
   * Ends every pending request, closes the sessions as far as that can be done at once, and then
   * the connections. Later requests fail. It first waits, for at most one timeout, for locks and
   * leases that are being released.
   */
  @Override
  void close();

  private UnsupportedOperationException notDelegated(String method) {
    return new UnsupportedOperationException(
        getClass().getName() + " must pass " + method + " on to the client that it wraps");
  }
}
