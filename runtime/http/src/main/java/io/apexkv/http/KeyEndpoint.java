package io.apexkv.http;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * {@code /v1/kv/{key}}. Each connection may hold a small value. Only a few may hold a large one, so
 * slow clients neither fill the heap nor delay small values.
 */
final class KeyEndpoint {

  static final String PREFIX = "/v1/kv/";

  private static final int SMALL_BYTES = 16 << 10;
  private static final int MOST_BYTES = ClientRequest.MAX_VALUE_BYTES;

  // Writes that wait for memory must not hold up reads.
  private final Quota largeReads = new Quota(4, "reads over 16 KiB");
  private final Quota largeWrites = new Quota(4, "writes over 16 KiB");

  /** Any read may bring a large value. */
  private final Quota reads = new Quota(16, "reads");

  private final Supplier<ApexClient> client;

  KeyEndpoint(Supplier<ApexClient> client) {
    this.client = client;
  }

  void answer(HttpCall call) throws IOException, HttpRefusal {
    byte[] key = call.keyAfter(PREFIX);
    Precondition condition = Precondition.of(call);
    try (Quota.Claim large = (call.isRead() ? largeReads : largeWrites).claim()) {
      switch (call.method()) {
        case "GET", "HEAD" -> send(call, condition, read(key, readFrom(call), large));
        case "PUT" -> put(call, key, condition, large);
        case "DELETE" -> delete(call, key, condition);
        default -> throw call.wrongMethod("GET, HEAD, PUT, DELETE");
      }
    }
  }

  private static ReadFrom readFrom(HttpCall call) throws HttpRefusal {
    QueryString query = new QueryString(call, "replica", "stale");
    boolean isAtReplica = query.flag("replica");
    if (isAtReplica && query.has("stale")) {
      throw HttpRefusal.malformed("The request has both replica and stale. Give only one.");
    }
    if (query.flag("stale")) {
      return ReadFrom.STALE;
    }
    return isAtReplica ? ReadFrom.ANY_REPLICA : ReadFrom.LEADER;
  }

  /** If there is no room to keep the value, this waits without it, and then reads again. */
  private Outcome.Item read(byte[] key, ReadFrom from, Quota.Claim large) throws HttpRefusal {
    Outcome.Item item = readIfRoom(key, from, large);
    if (item != null) {
      return item;
    }
    large.take();
    return Objects.requireNonNull(readIfRoom(key, from, large));
  }

  private Outcome.@Nullable Item readIfRoom(byte[] key, ReadFrom from, Quota.Claim large)
      throws HttpRefusal {
    try (Quota.Claim read = reads.claim()) {
      read.take();
      Outcome outcome = ask(client.get(), ClientRequest.getItem(key, from)).join();
      if (!(outcome instanceof Outcome.Item item)) {
        throw HttpRefusal.of(outcome);
      }
      return item.value().length <= SMALL_BYTES || large.tryTake() ? item : null;
    }
  }

  private static void send(HttpCall call, Precondition condition, Outcome.Item item)
      throws IOException, HttpRefusal {
    setTag(call, item.version());
    switch (condition) {
      case Precondition.IfVersion(long version) when version != item.version() ->
          throw HttpRefusal.conditionFailed();
      case Precondition.UnlessVersion(long version) when version == item.version() ->
          call.send(304);
      case Precondition.IfAbsent() -> call.send(304);
      default -> call.send(200, "application/octet-stream", item.value());
    }
  }

  private static void setTag(HttpCall call, long version) {
    call.setHeader("ETag", "\"" + version + "\"");
  }

  private static byte[] body(HttpCall call, Quota.Claim large) throws IOException, HttpRefusal {
    checkBodyHeaders(call);

    byte[] first = call.readUpTo(SMALL_BYTES + 1);
    if (first.length <= SMALL_BYTES) {
      return first;
    }
    large.take();
    byte[] rest = call.readUpTo(MOST_BYTES + 1 - first.length);
    if (first.length + rest.length > MOST_BYTES) {
      throw tooLarge();
    }
    return ByteBuffer.allocate(first.length + rest.length).put(first).put(rest).array();
  }

  private static void checkBodyHeaders(HttpCall call) throws HttpRefusal {
    String length = call.header("Content-Length");
    // The JDK takes the end of the stream for the end of the headers. Without this check, a
    // request that is cut off there would store an empty value.
    if (length == null && call.header("Transfer-Encoding") == null) {
      throw new HttpRefusal(
          411,
          "MALFORMED",
          "The PUT has no body. Send the value, or Content-Length: 0 for an empty one.");
    }
    if (length != null && Long.parseLong(length) > MOST_BYTES) {
      throw tooLarge();
    }
    if (call.header("Content-Range") != null || call.header("Content-Encoding") != null) {
      throw new HttpRefusal(
          400,
          "UNSUPPORTED",
          "A PUT takes no Content-Range or Content-Encoding. Send the whole value as it is.");
    }
  }

  private static HttpRefusal tooLarge() {
    return new HttpRefusal(
        413,
        "TOO_LARGE",
        "The value has more than " + MOST_BYTES + " bytes. Divide it among several keys.");
  }

  /** Always a transaction, because only its result tells the new version. */
  private void put(HttpCall call, byte[] key, Precondition condition, Quota.Claim large)
      throws IOException, HttpRefusal {
    Duration timeToLive = timeToLive(new QueryString(call, "ttl"));
    Transaction put = comparing(key, condition);
    byte[] value = body(call, large);
    setTag(
        call,
        write(timeToLive == null ? put.put(key, value) : put.put(key, value, timeToLive))
            .version());
    call.send(204);
  }

  private static @Nullable Duration timeToLive(QueryString query) throws HttpRefusal {
    String expected = "seconds such as 30 or 0.5, from 1 ms to 100 years";
    String seconds = query.matching("ttl", "[0-9]{1,10}(\\.[0-9]{1,3})?", expected);
    if (seconds == null) {
      return null;
    }
    long millis = new BigDecimal(seconds).movePointRight(3).longValueExact();
    if (millis == 0 || millis > ClauseKind.MOST_TIME_TO_LIVE_MILLIS) {
      throw query.invalid("ttl", expected);
    }
    return Duration.ofMillis(millis);
  }

  private void delete(HttpCall call, byte[] key, Precondition condition)
      throws IOException, HttpRefusal {
    var _ = new QueryString(call); // it takes no parameters
    if (!write(comparing(key, condition).delete(key)).found()) {
      throw HttpRefusal.of(new Outcome.NotFound());
    }
    call.send(204);
  }

  private static Transaction comparing(byte[] key, Precondition condition) throws HttpRefusal {
    return switch (condition) {
      case Precondition.Always() -> new Transaction();
      case Precondition.IfAbsent() -> new Transaction().ifAbsent(key);
      case Precondition.IfPresent() -> new Transaction().ifPresent(key);
      case Precondition.IfVersion(long version) -> new Transaction().ifVersion(key, version);
      case Precondition.UnlessVersion unless ->
          throw new HttpRefusal(
              400,
              "UNSUPPORTED",
              "If-None-Match of a write is a version, expected *. To compare versions, use"
                  + " If-Match.");
    };
  }

  /** Runs a transaction that has one operation. */
  private OperationResult write(Transaction transaction) throws HttpRefusal {
    Outcome outcome = ask(client.get(), ClientRequest.transact(transaction)).join();
    if (!(outcome instanceof TransactionResult result)) {
      throw HttpRefusal.of(outcome);
    }
    if (!result.succeeded()) {
      throw HttpRefusal.conditionFailed();
    }
    return result.get(0);
  }

  /** The client ends every request within its timeout. */
  static CompletableFuture<Outcome> ask(ApexClient client, ClientRequest request) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    client.submit(request, outcome::complete);
    return outcome;
  }
}
