package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.FencedLock;
import io.apexkv.client.Item;
import io.apexkv.client.LeaderElection;
import io.apexkv.client.Lease;
import io.apexkv.client.Lock;
import io.apexkv.client.Watch;
import io.apexkv.client.core.AtomicPage;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The calls of {@link ApexClient} for {@link PartitionsDifferentialTest}. It finds them by
 * reflection, so a new one takes part by itself.
 */
record JavaCalls(ApexClient client, Draws draws, Set<Object> used)
    implements PartitionsDifferentialTest.Calls {

  private static final Duration HOUR = Duration.ofHours(1);

  /** They have a story of their own below. */
  private static final String IN_STORIES =
      "(lease|lock|tryLock|reentrantLock|leaderElection|fenced|watch|reading)(Async)?";

  /** They are about nodes, partitions, other keyspaces or the client itself. */
  private static final String LEFT_OUT =
      "(describe|metrics|ping|groups|scanPage|keyspace|history|submit|submitAll|close|release)"
          + "(Async)?";

  /** Only the Redis port sends them. */
  private static final Set<Object> REDIS_CLAUSES =
      Set.of(ClauseKind.PUT_KEEP_TTL, ClauseKind.EXPIRE_IF);

  /** Records the methods and the kinds of clauses that the program uses. */
  static JavaCalls of(ApexClient client, Draws draws) {
    Set<Object> used = new HashSet<>();
    InvocationHandler recorder =
        (_, method, arguments) -> {
          used.add(method);
          if (arguments != null && arguments[0] instanceof Transaction transaction) {
            transaction.clauses().forEach(clause -> used.add(clause.kind()));
          }
          try {
            return method.invoke(client, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    Class<?>[] types = {ApexClient.class};
    Object proxy = Proxy.newProxyInstance(ApexClient.class.getClassLoader(), types, recorder);
    return new JavaCalls((ApexClient) proxy, draws, used);
  }

  private static Stream<Method> methods() {
    return Stream.of(ApexClient.class.getMethods())
        .filter(method -> !Modifier.isStatic(method.getModifiers()))
        .filter(method -> !method.getName().matches(LEFT_OUT))
        .sorted(Comparator.comparing(Method::toString));
  }

  @Override
  public List<String> unused() {
    return Stream.concat(methods(), Stream.of(ClauseKind.values()))
        .filter(each -> !used.contains(each) && !REDIS_CLAUSES.contains(each))
        .map(Object::toString)
        .toList();
  }

  @Override
  public List<Callable<String>> all() {
    List<Callable<String>> calls = new ArrayList<>();
    methods()
        .filter(method -> !method.getName().matches(IN_STORIES))
        .filter(method -> !List.of(method.getParameterTypes()).contains(Consumer.class))
        .forEach(method -> calls.add(() -> call(method)));
    for (int i = 0; i < 10; i++) {
      int comparison = i % 6;
      calls.add(() -> "transact: " + outcome(() -> client.transact(transaction(comparison))));
    }
    calls.addAll(List.of(this::lease, this::leaseClauses, this::lock, this::lockClauses));
    calls.addAll(List.of(this::election, this::watch, this::replicaReads, this::atomicPages));
    return calls;
  }

  private String call(Method method) throws IllegalAccessException {
    Object[] arguments = arguments(method);
    Object result;
    try {
      result = method.invoke(client, arguments);
    } catch (InvocationTargetException e) {
      result = e.getCause();
    }
    return method.getName() + " " + text(arguments[0]) + ": " + text(result);
  }

  private Object[] arguments(Method method) {
    String name = method.getName();
    String key = name.matches("scan.*|keys|deletePrefix") ? draws.prefix() : draws.key();
    Class<?>[] types = method.getParameterTypes();
    Object[] arguments = new Object[types.length];
    for (int i = 0; i < types.length; i++) {
      String word = i == 0 ? key : name.equals("deleteRange") ? draws.key() : draws.value();
      arguments[i] =
          switch (types[i].getSimpleName()) {
            case "String" -> word;
            case "byte[]" -> word.getBytes(UTF_8);
            case "long" -> name.startsWith("increment") ? 3L : version(key);
            case "Duration" -> HOUR;
            case "Transaction" -> transaction();
            case "Scan" -> scan();
            default -> throw new AssertionError("draw the arguments of " + method);
          };
    }
    return arguments;
  }

  /** The key's version, or one that it never had. */
  private long version(String key) {
    long version = client.getItem(key).map(Item::version).orElse(Long.MAX_VALUE);
    return draws.random().nextBoolean() ? version : Long.MAX_VALUE;
  }

  private Scan scan() {
    Scan scan = Scan.prefix(draws.prefix());
    return draws.oneOf(List.of(scan, scan.backwards(), scan.limit(2), scan.from(draws.key())));
  }

  private Transaction transaction() {
    return transaction(draws.random().nextInt(6));
  }

  private Transaction transaction(int comparison) {
    Transaction transaction = new Transaction();
    String key = draws.key();
    switch (comparison) {
      case 0 -> transaction.ifAbsent(key);
      case 1 -> transaction.ifPresent(key);
      case 2 -> transaction.ifValue(key, draws.value());
      case 3 -> transaction.ifVersion(key, version(key));
      default -> {}
    }
    return operations(operations(transaction).otherwise());
  }

  private Transaction operations(Transaction transaction) {
    for (int left = draws.oneOf(List.of(1, 2, 4, 30)); left > 0; left--) {
      String key = draws.key();
      switch (draws.random().nextInt(9)) {
        case 0 -> transaction.get(key);
        case 1 -> transaction.delete(key);
        case 2 -> transaction.increment(left > 4 ? "counter" + key : key, 1);
        case 3 -> transaction.append(key, "0");
        case 4 -> transaction.put(key, draws.value(), HOUR);
        case 5 -> transaction.expire(key, HOUR);
        case 6 -> transaction.persist(key);
        case 7 -> transaction.timeToLive(key);
        default -> transaction.put(key, draws.value());
      }
    }
    return transaction;
  }

  /** Keys join a lease, are named by a transaction, and end with the lease. */
  private String lease() throws InterruptedException {
    List<Object> seen = new ArrayList<>();
    List<String> keys = Stream.generate(() -> "leased:" + draws.key()).limit(6).toList();
    try (Lease lease = client.leaseAsync("lease:" + draws.key(), HOUR).join()) {
      keys.subList(0, 4).forEach(key -> lease.put(key, draws.value()));
      Transaction more =
          lease.transaction().putLeased(keys.get(4), "1").putLeased(keys.get(5), "2");
      seen.add(client.transact(more.get(keys.get(0))));
      seen.add(client.transact(new Transaction().delete(keys.get(1)).put(draws.key(), "1")));
      keys.forEach(key -> seen.add(client.timeToLive(key)));
      seen.add(text(client.scan("leased:")));
    }
    return "lease: " + text(seen) + ", then " + leasedKeysAtLast();
  }

  /** Outside a lease's home, its keys end a little later. */
  private String leasedKeysAtLast() throws InterruptedException {
    for (int tries = 0; tries < 6000 && client.keys("leased:").findAny().isPresent(); tries++) {
      Thread.sleep(10);
    }
    return text(client.keys("leased:"));
  }

  private String leaseClauses() throws InterruptedException {
    String name = "lease:" + draws.key();
    client.lease(name, HOUR).close();
    long id = client.transact(new Transaction().grant(name, HOUR)).get(0).version();
    Transaction join = new Transaction().inLease(name, id).putLeased("leased:" + draws.key(), "1");
    Transaction renew = new Transaction().renew(name, HOUR);
    return outcomes(join, renew, new Transaction().revoke(name), renew, join) + leasedKeysAtLast();
  }

  private String lockClauses() {
    String name = "lock:" + draws.key();
    Transaction take = new Transaction().takeTicket(name, HOUR).put(draws.key(), "1");
    long token = client.transact(take).get(0).version();
    Transaction guarded = new Transaction().whileHolding(name, token).put(draws.key(), "2");
    Transaction renew = new Transaction().renewTicket(name, token).get(draws.key());
    Transaction drop = new Transaction().dropTicket(name, token).delete(draws.key());
    return outcomes(guarded, renew, drop, renew, guarded);
  }

  private String outcomes(Transaction... transactions) {
    return text(Stream.of(transactions).map(each -> outcome(() -> client.transact(each))));
  }

  /** The second candidate leads when the first has left. */
  private String election() throws InterruptedException {
    String name = "leader:" + draws.key();
    CompletableFuture<Lock> won = new CompletableFuture<>();
    LeaderElection first = client.leaderElection(name, HOUR, won::complete);
    String outcome = outcome(() -> won.join().fenced().transact(transaction()));
    try (LeaderElection second = client.leaderElection(name)) {
      outcome += second.isLeader();
      first.close();
      while (!second.isLeader()) {
        Thread.sleep(1);
      }
    }
    return "election: " + outcome;
  }

  /** The only replica is never stale. */
  private String replicaReads() {
    return text(Stream.of(ReadFrom.values()).map(from -> client.reading(from).get(draws.key())));
  }

  private String atomicPages() {
    NavigableMap<byte[], KeyValue> items = AtomicPage.newMap();
    client.scanAtomic(Scan.prefix(draws.prefix()), page -> page.applyTo(items));
    return "atomic pages: " + text(items.values().stream());
  }

  /** A lock excludes others, and fences writes to any keys. */
  private String lock() {
    List<String> seen = new ArrayList<>();
    String name = "lock:" + draws.key();
    ApexClient fenced;
    try (Lock lock = client.lock(name, HOUR)) {
      fenced = client.fenced(name, lock.token());
      seen.add("second: " + client.tryLock(name, HOUR, Duration.ZERO).isPresent());
      seen.add("third: " + client.tryLockAsync(name, HOUR, Duration.ZERO).join().isPresent());
      seen.add("reentrant: " + client.reentrantLock(name).tryLock());
      seen.add(outcome(() -> lock.fenced().transact(transaction())));
    }
    seen.add(outcome(() -> fenced.transact(transaction())));
    client.lock(name).close();
    FencedLock again = client.reentrantLock(name, HOUR);
    seen.add("again: " + again.tryLock());
    seen.add(outcome(() -> again.fenced().getAndSet(draws.key(), "1")));
    again.unlock();
    return "lock: " + seen;
  }

  /** Each key's events come in order. Those of different keys have none. */
  private String watch() {
    List<WatchEvent> events = new ArrayList<>();
    List<String> keys =
        Stream.generate(() -> "watched:" + draws.key()).distinct().limit(5).toList();
    try (Watch watch = client.watch(WatchRequest.prefix("watched:").withPrevious());
        Watch first = client.watch(keys.getFirst());
        Watch last = client.watchAsync(WatchRequest.key(keys.getLast())).join()) {
      Transaction puts = new Transaction();
      keys.forEach(key -> puts.put(key, draws.value()));
      client.transact(puts);
      client.deletePrefix("watched:");
      while (events.size() < 2 * keys.size()) {
        events.add(watch.next(Duration.ofMinutes(1)).orElseThrow());
      }
      events.add(first.next(Duration.ofMinutes(1)).orElseThrow());
      events.add(last.next(Duration.ofMinutes(1)).orElseThrow());
    }
    events.sort(Comparator.comparing(WatchEvent::keyText));
    return "watch: " + text(events);
  }

  private static String outcome(Supplier<Object> call) {
    try {
      return text(call.get());
    } catch (ApexException e) {
      return text(e);
    }
  }

  /** Leaves out versions, and the time that has passed. */
  private static String text(@Nullable Object result) {
    return switch (result) {
      case null -> "nothing";
      case CompletionException e -> text(e.getCause());
      case ApexException e -> RedisCalls.withoutTimes(e.toString());
      case IllegalArgumentException e -> e.toString();
      case Throwable e -> throw new AssertionError(e);
      case CompletableFuture<?> future -> future.handle((it, e) -> text(e == null ? it : e)).join();
      case Optional<?> optional -> text(optional.orElse(null));
      case Stream<?> stream -> stream.map(JavaCalls::text).toList().toString();
      case List<?> list -> text(list.stream());
      case byte[] bytes -> new String(bytes, UTF_8);
      case Duration left ->
          left.equals(ApexClient.FOREVER) ? "forever" : left.plusMinutes(30).toHours() + " h";
      case Item item -> item.text();
      case KeyValue item -> item.keyText() + "=" + item.text();
      case WatchEvent event ->
          event.kind() + " " + event.keyText() + "=" + event.text() + " " + event.previousText();
      case TransactionResult all -> all.succeeded() + " " + text(all.results());
      case OperationResult one ->
          one.found()
              + " "
              + one.text().orElse("")
              + " "
              + RedisCalls.withoutTimes(Long.toString(one.number()));
      case Transaction _, Scan _ -> "";
      default -> result.toString();
    };
  }
}
