package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.FencedLock;
import io.apexkv.client.Item;
import io.apexkv.client.Lease;
import io.apexkv.client.Lock;
import io.apexkv.client.Watch;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
record JavaCalls(ApexClient client, Draws draws) {

  private static final Duration HOUR = Duration.ofHours(1);

  /** They have a story of their own below. */
  private static final String IN_STORIES =
      "(lease|lock|tryLock|reentrantLock|fenced|watch)(Async)?";

  /** They are about nodes, partitions, other keyspaces or the client itself, or build on a lock. */
  private static final String LEFT_OUT =
      "(describe|metrics|ping|groups|scanPage|keyspace|history|reading|submit|submitAll|close"
          + "|release|leaderElection)(Async)?";

  List<Callable<String>> all() {
    List<Callable<String>> calls = new ArrayList<>();
    Stream.of(ApexClient.class.getMethods())
        .filter(method -> !Modifier.isStatic(method.getModifiers()))
        .filter(method -> !method.getName().matches(IN_STORIES + "|" + LEFT_OUT))
        .filter(method -> !List.of(method.getParameterTypes()).contains(Consumer.class))
        .sorted(Comparator.comparing(Method::toString))
        .forEach(method -> calls.add(() -> call(method)));
    for (int i = 0; i < 10; i++) {
      calls.add(() -> "transact: " + outcome(() -> client.transact(transaction())));
    }
    calls.addAll(List.of(this::lease, this::lock, this::watch));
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
    Transaction transaction = new Transaction();
    String key = draws.key();
    switch (draws.random().nextInt(6)) {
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
    for (int tries = 0; tries < 6000 && client.keys("leased:").findAny().isPresent(); tries++) {
      Thread.sleep(10);
    }
    return "lease: " + text(seen) + ", then " + text(client.keys("leased:"));
  }

  /** A lock excludes others, and fences writes to any keys. */
  private String lock() {
    List<String> seen = new ArrayList<>();
    String name = "lock:" + draws.key();
    ApexClient fenced;
    try (Lock lock = client.lock(name, HOUR)) {
      fenced = client.fenced(name, lock.token());
      seen.add("second: " + client.tryLock(name, HOUR, Duration.ZERO).isPresent());
      seen.add(outcome(() -> lock.fenced().transact(transaction())));
    }
    seen.add(outcome(() -> fenced.transact(transaction())));
    FencedLock again = client.reentrantLock(name, HOUR);
    seen.add("again: " + again.tryLock());
    seen.add(outcome(() -> again.fenced().getAndSet(draws.key(), "1")));
    again.unlock();
    return "lock: " + seen;
  }

  /** Each key's events come in order. Those of different keys have none. */
  private String watch() {
    List<WatchEvent> events = new ArrayList<>();
    try (Watch watch = client.watch(WatchRequest.prefix("watched:").withPrevious())) {
      Transaction puts = new Transaction();
      List<String> keys =
          Stream.generate(() -> "watched:" + draws.key()).distinct().limit(5).toList();
      keys.forEach(key -> puts.put(key, draws.value()));
      client.transact(puts);
      client.deletePrefix("watched:");
      while (events.size() < 2 * keys.size()) {
        events.add(watch.next(Duration.ofMinutes(1)).orElseThrow());
      }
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
