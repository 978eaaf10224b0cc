package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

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

  private final ApexClient client;

  KeyEndpoint(ApexClient client) {
    this.client = client;
  }

  void answer(HttpCall call) throws IOException, HttpRefusal {
    ReadFrom from = readFrom(call);
    byte[] key = key(call);
    Precondition condition = Precondition.of(call);
    try (Quota.Claim large = (call.isRead() ? largeReads : largeWrites).claim()) {
      switch (call.method()) {
        case "GET", "HEAD" -> send(call, condition, read(key, from, large));
        case "PUT" -> write(call, put(key, condition, body(call, large)));
        case "DELETE" -> write(call, delete(key, condition));
        default -> throw call.wrongMethod("GET, HEAD, PUT, DELETE");
      }
    }
  }

  private static ReadFrom readFrom(HttpCall call) throws HttpRefusal {
    URI uri = call.exchange().getRequestURI();
    ReadFrom from =
        switch (uri.getRawQuery()) {
          case null -> ReadFrom.LEADER;
          case "replica" -> ReadFrom.ANY_REPLICA;
          case "stale" -> ReadFrom.STALE;
          default -> null;
        };
    if (from == null
        || uri.getRawFragment() != null
        || (from != ReadFrom.LEADER && !call.isRead())) {
      throw new HttpRefusal(
          400,
          "MALFORMED",
          "This path takes no parameters, except ?replica or ?stale for a read. In a key, write ?"
              + " as %3F and # as %23.");
    }
    return from;
  }

  private static byte[] key(HttpCall call) throws HttpRefusal {
    // In a path, + is not a space. ISO 8859-1 leaves every byte as it is.
    String escaped = call.path().substring(PREFIX.length()).replace("+", "%2B");
    byte[] key = URLDecoder.decode(escaped, ISO_8859_1).getBytes(ISO_8859_1);
    if (key.length == 0) {
      throw new HttpRefusal(
          400, "MALFORMED", "The key is missing. Put it into the path: /v1/kv/greeting.");
    }
    if (key.length > Limits.MAX_KEY_BYTES) {
      throw new HttpRefusal(
          414,
          "TOO_LARGE",
          "The key has "
              + key.length
              + " bytes, expected at most "
              + Limits.MAX_KEY_BYTES
              + ". Use a shorter one.");
    }
    return key;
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
      Outcome outcome = ask(ClientRequest.getItem(key, from));
      if (!(outcome instanceof Outcome.Item item)) {
        throw HttpRefusal.of(outcome);
      }
      return item.value().length <= SMALL_BYTES || large.tryTake() ? item : null;
    }
  }

  private static void send(HttpCall call, Precondition condition, Outcome.Item item)
      throws IOException, HttpRefusal {
    call.setHeader("ETag", "\"" + item.version() + "\"");
    switch (condition) {
      case Precondition.IfVersion(long version) when version != item.version() ->
          throw HttpRefusal.conditionFailed();
      case Precondition.UnlessVersion(long version) when version == item.version() ->
          call.send(304);
      case Precondition.IfAbsent() -> call.send(304);
      default -> call.send(200, "application/octet-stream", item.value());
    }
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

  private static ClientRequest put(byte[] key, Precondition condition, byte[] value)
      throws HttpRefusal {
    return switch (condition) {
      case Precondition.Always() -> ClientRequest.put(key, value);
      case Precondition.IfAbsent() -> ClientRequest.compareAndSet(key, null, value);
      case Precondition.IfVersion(long version) -> ClientRequest.compareAndSet(key, version, value);
      case Precondition.UnlessVersion unless ->
          throw new HttpRefusal(
              400,
              "UNSUPPORTED",
              "If-None-Match of a PUT is a version, expected *. To compare versions, use"
                  + " If-Match.");
    };
  }

  private static ClientRequest delete(byte[] key, Precondition condition) throws HttpRefusal {
    if (!(condition instanceof Precondition.Always)) {
      throw new HttpRefusal(
          400,
          "UNSUPPORTED",
          "A DELETE can't have a condition. Leave it out, or PUT an empty value with it.");
    }
    return ClientRequest.delete(key);
  }

  private void write(HttpCall call, ClientRequest request) throws IOException, HttpRefusal {
    Outcome outcome = ask(request);
    if (!(outcome instanceof Outcome.Done)) {
      throw HttpRefusal.of(outcome);
    }
    call.send(204);
  }

  /** The client ends every request within its timeout. */
  private Outcome ask(ClientRequest request) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    client.submit(request, outcome::complete);
    return outcome.join();
  }

  void close() {
    client.close();
  }
}
