package io.apexkv.client;

import static java.lang.Long.parseLong;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.NodeMetrics;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Stamped;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchPosition;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The conformance suite's driver for this client: reads calls and prints their outcomes, as
 * clients/conformance/README.md says.
 */
public final class DialogueDriver {

  private ApexClient client;
  private @Nullable Watch watch;
  private @Nullable Lease lease;

  // Of the last lease or lock.
  private CompletableFuture<Void> lost = new CompletableFuture<>();
  private Runnable release = () -> {};

  private DialogueDriver(ApexClient client) {
    this.client = client;
  }

  public static void main(String[] args) throws IOException {
    Duration timeout = Duration.ofMillis((long) (Double.parseDouble(args[1]) * 1000));
    PrintStream out = new PrintStream(System.out, true, UTF_8);
    BufferedReader calls = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try (ApexClient client = ApexClient.builder(args[0]).timeout(timeout).build()) {
      DialogueDriver driver = new DialogueDriver(client);
      List<CompletableFuture<String>> together = new ArrayList<>();
      for (String line = calls.readLine(); line != null; line = calls.readLine()) {
        String[] words = line.replaceFirst("^\\+", "").split(" ", -1);
        if (line.startsWith("+")) {
          together.add(driver.begin(words));
        } else if (line.equals("WAIT")) {
          for (CompletableFuture<String> call : together) out.println(outcome(call::join));
          together.clear();
        } else {
          out.println(outcome(() -> driver.call(words)));
        }
      }
    }
  }

  /** How a call ended; of an error, the first word. */
  private static String outcome(Supplier<String> call) {
    try {
      return call.get();
    } catch (ApexException | CompletionException e) {
      Throwable error = e instanceof ApexException ? e : requireNonNull(e.getCause());
      String word = String.valueOf(error.getMessage()).split(":", 2)[0];
      if (error instanceof HistoryGoneException gone) {
        return "HISTORY_GONE " + gone.floor();
      }
      if (error instanceof FailedException) {
        return (error instanceof FencedException ? "FENCED " : "FAILED ") + word;
      }
      if (error instanceof UnknownOutcomeException) {
        return "UNKNOWN " + word;
      }
      throw e;
    }
  }

  private CompletableFuture<String> begin(String[] words) {
    byte[] key = bytes(words[1]);
    return switch (words[0]) {
      case "GET" -> client.getAsync(key).thenApply(DialogueDriver::value);
      case "PUT" -> client.putAsync(key, bytes(words[2])).thenApply(done -> "OK");
      case "DEL" -> client.deleteAsync(key).thenApply(DialogueDriver::found);
      case "IN" -> inKeyspace(words).thenApply(DialogueDriver::stamped);
      case "CAS" ->
          client
              .compareAndSetAsync(key, expected(words[2]), bytes(words[3]))
              .thenApply(DialogueDriver::compared);
      default -> throw new IllegalArgumentException("unknown call: " + words[0]);
    };
  }

  private CompletableFuture<Stamped> inKeyspace(String[] words) {
    QuorumKeyspace keyspace = client.keyspace(words[1]);
    byte[] key = bytes(words[3]);
    return switch (words[2]) {
      case "GET" -> keyspace.getStampedAsync(key);
      case "PUT" -> keyspace.putAsync(key, bytes(words[4]));
      case "DEL" -> keyspace.deleteAsync(key);
      default -> throw new IllegalArgumentException("unknown operation: " + words[2]);
    };
  }

  private String call(String[] words) {
    String key = words.length > 1 ? text(words[1]) : "";
    List<String> rest = List.of(words).subList(1, words.length);
    return switch (words[0]) {
      case "ITEM" ->
          client
              .getItem(key)
              .map(item -> line("ITEM", word(item.value()), item.version(), item.created()))
              .orElse("NOT_FOUND");
      case "CAS_VERSION" ->
          compared(client.compareAndSet(key, parseLong(words[2]), text(words[3])));
      case "CAD" -> compared(client.compareAndDelete(key, text(words[2])));
      case "CAD_VERSION" -> compared(client.compareAndDelete(key, parseLong(words[2])));
      case "DEL_PREFIX" -> "NUMBER " + client.deletePrefix(key);
      case "DEL_RANGE" -> "NUMBER " + client.deleteRange(key, text(words[2]));
      case "INCR" -> "NUMBER " + client.increment(key, parseLong(words[2]));
      case "APPEND" -> "NUMBER " + client.append(key, text(words[2]));
      case "GETSET" -> value(client.getAndSet(bytes(words[1]), bytes(words[2])));
      case "PUT_TTL" -> ok(() -> client.put(key, text(words[2]), millis(words[3])));
      case "EXPIRE" -> found(client.expire(key, millis(words[2])));
      case "PERSIST" -> found(client.persist(key));
      case "TTL" ->
          client
              .timeToLive(key)
              .map(
                  left -> left.equals(ApexClient.FOREVER) ? "FOREVER" : "NUMBER " + left.toMillis())
              .orElse("NOT_FOUND");
      case "TXN" -> transact(rest);
      case "SCAN" ->
          rest.contains("atomic")
              ? scan(
                  which -> client.scanAtomic(which).stream(),
                  which -> client.scanAtomic(which.keysOnly()).stream().map(KeyValue::key),
                  rest)
              : scan(client::scan, client::keys, rest);
      case "SCAN_IN" ->
          scan(
              client.keyspace(key)::scan, client.keyspace(key)::keys, rest.subList(1, rest.size()));
      case "METRICS" -> metrics(client.metrics());
      case "PING" -> ok(() -> client.ping(key));
      case "READING" -> ok(() -> client = client.reading(ReadFrom.valueOf(key)));
      case "FENCED" -> ok(() -> client = client.fenced(key, parseLong(words[2])));
      case "WATCH" -> ok(() -> watch = client.watch(request(key, rest.subList(1, rest.size()))));
      case "NEXT" ->
          requireNonNull(watch).next(millis(key)).map(DialogueDriver::event).orElse("NONE");
      case "UNWATCH" -> ok(requireNonNull(watch)::close);
      case "LEASE" -> {
        Lease begun = client.lease(key, millis(words[2]));
        lease = begun;
        yield hold(begun.id(), begun.lost(), begun::close);
      }
      case "LEASE_PUT" -> ok(() -> requireNonNull(lease).put(key, text(words[2])));
      case "LOCK" ->
          client
              .tryLock(key, millis(words[2]), millis(words[3]))
              .map(lock -> hold(lock.token(), lock.lost(), lock::close))
              .orElse("TAKEN");
      case "LOST" ->
          lost.thenApply(over -> "LOST")
              .completeOnTimeout("HELD", parseLong(key), TimeUnit.MILLISECONDS)
              .join();
      case "RELEASE" -> ok(release);
      default -> begin(words).join();
    };
  }

  private String hold(long number, CompletableFuture<Void> whenLost, Runnable close) {
    lost = whenLost;
    release = close;
    return "OK " + number;
  }

  private String transact(List<String> clauses) {
    Transaction transaction = new Transaction();
    for (String clause : clauses) {
      String[] parts = clause.split(",", -1);
      switch (parts[0]) {
        case "absent" -> transaction.ifAbsent(bytes(parts[1]));
        case "present" -> transaction.ifPresent(bytes(parts[1]));
        case "value" -> transaction.ifValue(bytes(parts[1]), bytes(parts[2]));
        case "version" -> transaction.ifVersion(bytes(parts[1]), parseLong(parts[2]));
        case "get" -> transaction.get(bytes(parts[1]));
        case "put" -> transaction.put(bytes(parts[1]), bytes(parts[2]));
        case "del" -> transaction.delete(bytes(parts[1]));
        case "incr" -> transaction.increment(bytes(parts[1]), parseLong(parts[2]));
        case "append" -> transaction.append(bytes(parts[1]), bytes(parts[2]));
        case "else" -> transaction.otherwise();
        default -> throw new IllegalArgumentException("unknown clause: " + clause);
      }
    }
    TransactionResult ran = client.transact(transaction);
    return (ran.succeeded() ? "THEN" : "ELSE")
        + ran.results().stream().map(result -> " " + result(result)).collect(joining());
  }

  private static String scan(
      Function<Scan, Stream<KeyValue>> items,
      Function<Scan, Stream<byte[]>> keys,
      List<String> options) {
    Scan scan = Scan.prefix(option(options, "prefix").orElse(""));
    scan = scan.from(option(options, "from").orElse("")).to(option(options, "to").orElse(""));
    scan = scan.limit(option(options, "limit").map(Long::parseLong).orElse(Long.MAX_VALUE));
    scan = options.contains("backwards") ? scan.backwards() : scan;
    return (options.contains("keys")
            ? keys.apply(scan).map(key -> " " + word(key))
            : items.apply(scan).map(item -> " " + word(item.key()) + "=" + word(item.value())))
        .collect(joining("", "KEYS", ""));
  }

  private WatchRequest request(String key, List<String> options) {
    WatchRequest request =
        options.contains("prefix") ? WatchRequest.prefix(key) : WatchRequest.key(key);
    request = options.contains("previous") ? request.withPrevious() : request;
    request = option(options, "after").map(Long::parseLong).map(request::after).orElse(request);
    request =
        option(options, "window").map(Integer::parseInt).map(request::withWindow).orElse(request);
    request =
        option(options, "position").map(WatchPosition::parse).map(request::after).orElse(request);
    return options.contains("resume")
        ? request.after(WatchPosition.parse(requireNonNull(watch).position().toString()))
        : request;
  }

  private static Optional<String> option(List<String> options, String name) {
    return options.stream()
        .filter(option -> option.startsWith(name + "="))
        .map(option -> text(option.substring(name.length() + 1)))
        .findFirst();
  }

  private static String result(OperationResult result) {
    String value = result.value() == null ? "" : word(result.value());
    return result.found()
        ? result.version() + "," + result.created() + "," + result.number() + "," + value
        : "-";
  }

  private static String event(WatchEvent event) {
    String value = event.kind() == WatchEvent.Kind.PUT ? word(event.value()) : "-";
    String previous = event.previous() == null ? "-" : word(event.previous());
    return line(event.kind(), word(event.key()), value, event.version(), previous);
  }

  private static String stamped(Stamped answer) {
    String value = answer.value().map(DialogueDriver::word).orElse("-");
    String kind = answer.isSloppy() ? "SLOPPY" : "QUORUM";
    return line("STAMPED", answer.stamp().time(), answer.stamp().origin(), kind, value);
  }

  private static String metrics(NodeMetrics of) {
    return line("METRICS", of.gets(), of.puts(), of.p99GetMicros(), of.p99PutMicros());
  }

  private static String ok(Runnable call) {
    call.run();
    return "OK";
  }

  private static String found(boolean isFound) {
    return isFound ? "OK" : "NOT_FOUND";
  }

  private static String compared(boolean holds) {
    return holds ? "OK" : "CAS_FAILED";
  }

  private static String value(Optional<byte[]> found) {
    return found.map(value -> "VALUE " + word(value)).orElse("NOT_FOUND");
  }

  private static String line(Object... words) {
    return List.of(words).stream().map(String::valueOf).collect(joining(" "));
  }

  private static String word(byte[] bytes) {
    return URLEncoder.encode(new String(bytes, UTF_8), UTF_8).replace("+", "%20");
  }

  private static byte @Nullable [] expected(String word) {
    return word.equals("-") ? null : bytes(word);
  }

  private static Duration millis(String word) {
    return Duration.ofMillis(parseLong(word));
  }

  private static byte[] bytes(String word) {
    return text(word).getBytes(UTF_8);
  }

  private static String text(String word) {
    return URLDecoder.decode(word, UTF_8);
  }
}
