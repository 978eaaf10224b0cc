package io.apexkv.bench.growth;

import io.apexkv.bench.growth.RequestKind.Scope;
import io.apexkv.cli.exchange.RedisConnection;
import io.apexkv.client.ApexClient;
import io.apexkv.client.Watch;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.WatchRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The default keyspace, through the Java client, the Redis protocol and HTTP. */
public final class DefaultDataSet extends DataSet {

  private static final String JOBS = "job/";
  private static final String BLOBS = "blob/";
  private static final int BLOB_BYTES = 64 << 10;
  private static final int TXN_KEYS = 50;
  private static final int LEASE_KEYS = 1000;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** In the order in which they run. The last one deletes all keys. */
  public static final List<RequestKind<DefaultDataSet>> KINDS =
      List.of(
          new RequestKind<>("get", Scope.FIXED, data -> data.get(data.randomKey())),
          new RequestKind<>("put", Scope.FIXED, data -> data.put(data.randomKey())),
          new RequestKind<>("txn", Scope.FIXED, DefaultDataSet::transact),
          new RequestKind<>("ttl", Scope.FIXED, data -> data.client.expire(data.randomKey(), HOUR)),
          new RequestKind<>("lock", Scope.FIXED, data -> data.client.lock("lock").close()),
          new RequestKind<>("watch", Scope.FIXED, DefaultDataSet::watch),
          new RequestKind<>(
              "scan", Scope.FIXED, data -> data.scan(Scan.all().from(data.randomKey()), PAGE_KEYS)),
          new RequestKind<>("http-get", Scope.FIXED, data -> data.http("/" + data.randomKey())),
          new RequestKind<>("http-list", Scope.FIXED, data -> data.http("?limit=" + PAGE_KEYS)),
          new RequestKind<>("redis-mget", Scope.FIXED, data -> data.redisOnKeys("MGET", PAGE_KEYS)),
          new RequestKind<>("redis-exists", Scope.FIXED, data -> data.redisOnKeys("EXISTS", 5000)),
          new RequestKind<>("redis-mset", Scope.FIXED, DefaultDataSet::mset),
          new RequestKind<>(
              "redis-scan", Scope.FIXED, data -> data.redis("SCAN", "0", "COUNT", "100")),
          new RequestKind<>("redis-dbsize", Scope.FIXED, data -> data.redis("DBSIZE")),
          new RequestKind<>(
              "redis-keys", Scope.LINEAR, data -> expect(0, data.redis("KEYS", "*none"))),
          new RequestKind<>(
              "lease-renew", Scope.FIXED, data -> data.grant(1), data -> data.renew(0, HOUR)),
          new RequestKind<>(
              "queue-head",
              Scope.FIXED,
              DefaultDataSet::consumeJobs,
              data -> data.scan(Scan.prefix(JOBS), 1)),
          new RequestKind<>(
              "key-page",
              Scope.FIXED,
              DefaultDataSet::writeBlobs,
              data -> data.scan(Scan.prefix(BLOBS).keysOnly(), 4 * PAGE_KEYS)),
          new RequestKind<>("lease-expiry", Scope.STEPWISE, DefaultDataSet::letLeasesEnd, _ -> {}),
          new RequestKind<>("redis-flush", Scope.STEPWISE, data -> data.redis("FLUSHALL")));

  private final ApexClient client;
  private final ApexClient bystander;
  private final RedisConnection redis;
  private final int httpPort;
  private final List<Long> leaseIds = new ArrayList<>();

  public DefaultDataSet(
      int keys, Supplier<ApexClient> clients, InetSocketAddress node, int httpPort)
      throws IOException {
    super(keys);
    this.httpPort = httpPort;
    Socket socket = new Socket(node.getAddress(), node.getPort());
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.setTcpNoDelay(true);
    redis = new RedisConnection(socket);
    client = clients.get();
    bystander = clients.get();
  }

  @Override
  void write(int first, int end) {
    inBatches(first, end, Transaction::new, (batch, i) -> batch.put(key(PREFIX, i), VALUE));
  }

  @Override
  void get(String key) throws IOException {
    expect(1, client.get(key).stream().count());
  }

  @Override
  void put(String key) {
    client.put(key, VALUE);
  }

  @Override
  void putAsBystander() {
    bystander.put("bystander", "v");
  }

  private void transact() {
    inBatches(0, TXN_KEYS, Transaction::new, (batch, _) -> batch.put(randomKey(), VALUE));
  }

  private void watch() throws IOException {
    try (Watch watch = client.watch(WatchRequest.prefix(PREFIX).withPrevious())) {
      put(randomKey());
      expect(1, watch.next(TIMEOUT).stream().count());
    }
  }

  private void scan(Scan scan, int limit) throws IOException {
    expect(limit, client.scan(scan.limit(limit)).toList().size());
  }

  /** Leaves one job behind a deleted job for every fifth key. */
  private void consumeJobs() {
    inBatches(0, keys / 5 + 1, Transaction::new, (batch, i) -> batch.put(key(JOBS, i), VALUE));
    inBatches(0, keys / 5, Transaction::new, (batch, i) -> batch.delete(key(JOBS, i)));
  }

  private void writeBlobs() {
    String blob = "b".repeat(BLOB_BYTES);
    for (int i = 0; i < 8 * PAGE_KEYS; i++) {
      client.put(key(BLOBS, i), blob);
    }
  }

  /** Grants leases, each with its keys, until there are so many. */
  private void grant(int leases) {
    while (leaseIds.size() < leases) {
      String name = key("lease/", leaseIds.size());
      long id = client.transact(new Transaction().grant(name, HOUR)).get(0).version();
      leaseIds.add(id);
      inBatches(
          0,
          LEASE_KEYS,
          () -> new Transaction().inLease(name, id),
          (batch, i) -> batch.putLeased(key(name, i), VALUE));
    }
  }

  private void renew(int lease, Duration timeToLive) {
    String name = key("lease/", lease);
    client.transact(new Transaction().inLease(name, leaseIds.get(lease)).renew(name, timeToLive));
  }

  /**
   * Adds a leased key for every fifth key, which exceeds both cold nodes' memtables. It returns
   * when all leases are about to expire.
   */
  private void letLeasesEnd() {
    grant(Math.ceilDiv(keys / 5, LEASE_KEYS));
    long marginNanos = TimeUnit.MILLISECONDS.toNanos(50);
    long endNanos = System.nanoTime() + leaseIds.size() * marginNanos;
    for (int lease = 0; lease < leaseIds.size(); lease++) {
      renew(lease, Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()) + marginNanos));
    }
    CostMeter.sleep(endNanos - System.nanoTime());
  }

  private void inBatches(
      int first,
      int end,
      Supplier<Transaction> empty,
      BiFunction<Transaction, Integer, Transaction> add) {
    for (int next = first; next < end; ) {
      Transaction batch = empty.get();
      for (int last = Math.min(end, next + TXN_KEYS); next < last; next++) {
        batch = add.apply(batch, next);
      }
      client.transact(batch);
    }
  }

  private void http(String suffix) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + httpPort + "/v1/kv" + suffix);
    try (InputStream body = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
      body.transferTo(OutputStream.nullOutputStream());
    }
  }

  private void redisOnKeys(String command, int count) throws IOException {
    String[] words = new String[1 + count];
    Arrays.setAll(words, i -> i == 0 ? command : randomKey());
    expect(count, redis(words));
  }

  private void mset() throws IOException {
    String[] words = new String[1 + 2 * PAGE_KEYS];
    Arrays.setAll(words, i -> i == 0 ? "MSET" : i % 2 == 1 ? randomKey() : VALUE);
    redis(words);
  }

  /** Reads the whole reply, and returns its integer or length. */
  private long redis(String... words) throws IOException {
    return consume(redis.ask(words));
  }

  private long consume(RedisConnection.RedisReply reply) throws IOException {
    if (reply.isError()) {
      throw new IOException(reply.text());
    }
    for (int i = 0; reply.type() == '*' && i < reply.number(); i++) {
      consume(redis.read(0));
    }
    return reply.number();
  }

  @Override
  public void close() throws IOException {
    client.close();
    bystander.close();
    redis.close();
  }
}
