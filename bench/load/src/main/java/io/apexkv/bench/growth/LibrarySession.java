package io.apexkv.bench.growth;

import io.apexkv.client.ApexClient;
import io.apexkv.client.QuorumKeyspace;
import io.apexkv.client.Watch;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.WatchRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The Java client in this process. A read's answer is its value or its number of keys. */
final class LibrarySession implements Session.Serial {

  static final String KEYSPACE = "bench";

  private static final String VALUE = "v".repeat(256);
  private static final int TXN_KEYS = 50;
  private static final Duration HOUR = Duration.ofHours(1);

  private final ApexClient client;
  private final Map<String, Long> leaseIds = new HashMap<>();

  LibrarySession(ApexClient client) {
    this.client = client;
  }

  @Override
  public String ask(List<String> words) {
    String key = words.get(1);
    List<String> keys = words.subList(1, words.size());
    Object answer = "OK";
    switch (words.getFirst()) {
      case "get" -> answer = client.get(key).orElse("");
      case "put" -> client.put(key, words.get(2));
      case "put-all" -> transact(Transaction::new, keys, (txn, one) -> txn.put(one, VALUE));
      case "delete-all" -> transact(Transaction::new, keys, Transaction::delete);
      case "delete-prefix" -> answer = client.deletePrefix(key);
      case "expire" -> answer = client.expire(key, HOUR);
      case "lock" -> client.lock(key).close();
      case "scan" -> answer = client.scan(scan(words)).toList().size();
      case "scan-keys" -> answer = client.scan(scan(words).keysOnly()).toList().size();
      case "watch" -> {
        try (Watch watch = client.watch(WatchRequest.prefix(key).withPrevious())) {
          client.put(key, VALUE);
          answer = watch.next(TIMEOUT).isPresent();
        }
      }
      case "lease" -> {
        leaseIds.put(key, client.transact(new Transaction().grant(key, HOUR)).get(0).version());
        transact(
            () -> inLease(key),
            keys.subList(1, keys.size()),
            (txn, one) -> txn.putLeased(one, VALUE));
      }
      case "renew" ->
          client.transact(inLease(key).renew(key, Duration.ofMillis(Long.parseLong(words.get(2)))));
      case "quorum-get" -> answer = quorum().get(key).orElse("");
      case "quorum-scan" -> answer = quorum().scan(scan(words)).toList().size();
      case "quorum-put" ->
          keys.stream()
              .map(one -> quorum().putAsync(one, VALUE))
              .toList()
              .forEach(CompletableFuture::join);
      default -> throw new IllegalArgumentException(words.getFirst());
    }
    return answer.toString();
  }

  /** From the words after the command: the first key, the end, and the limit. */
  private static Scan scan(List<String> words) {
    return Scan.all().from(words.get(1)).to(words.get(2)).limit(Integer.parseInt(words.get(3)));
  }

  private Transaction inLease(String name) {
    return new Transaction().inLease(name, Objects.requireNonNull(leaseIds.get(name)));
  }

  private QuorumKeyspace quorum() {
    return client.keyspace(KEYSPACE);
  }

  private void transact(
      Supplier<Transaction> empty,
      List<String> keys,
      BiFunction<Transaction, String, Transaction> add) {
    for (int first = 0; first < keys.size(); first += TXN_KEYS) {
      Transaction batch = empty.get();
      for (String key : keys.subList(first, Math.min(keys.size(), first + TXN_KEYS))) {
        batch = add.apply(batch, key);
      }
      client.transact(batch);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
