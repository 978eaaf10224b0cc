package io.apexkv.http;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Stamped;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.wire.ClauseKind;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * {@code /v1/kv/{key}}. Each request may hold a small value on the heap, but only a few a large
 * one.
 */
final class KeyEndpoint {

  static final String PREFIX = "/v1/kv/";

  private static final String METHODS = "GET, HEAD, PUT, DELETE";
  private static final String VALUE_TYPE = "application/octet-stream";
  private static final int SMALL_BYTES = 16 << 10;
  private static final int MOST_BYTES = ClientRequest.MAX_VALUE_BYTES;

  /** No new try of a write begins after so long. */
  private static final long TRIES_NANOS = Duration.ofSeconds(5).toNanos();

  private final Quota largeWrites = new Quota(4, "writes over 16 KiB");

  /** Any read may bring a large value. */
  private final Quota reads = new Quota(16, "reads");

  /** Without a leader, waiting reads of the default keyspace take all the places above. */
  private final Quota quorumReads = new Quota(16, "reads of quorum keyspaces");

  private final KeyClients clients;
  private final QuorumKeys quorumKeys;

  KeyEndpoint(KeyClients clients, String ownAddress) {
    this.clients = clients;
    quorumKeys = new QuorumKeys(clients, ownAddress);
  }

  /** Waits for the value of a PUT, before the request takes any quota. */
  static void receiveValue(HttpCall call) throws IOException, HttpRefusal {
    if (call.method().equals("PUT")) {
      call.rights().requireKey(Permission.WRITE, call.keyAfter(PREFIX));
      checkBodyHeaders(call);
      call.receiveBody(MOST_BYTES);
      if (call.connection().buffer.size() > MOST_BYTES) {
        throw tooLarge();
      }
    }
  }

  void answer(HttpCall call) throws IOException, HttpRefusal {
    byte[] key = call.keyAfter(PREFIX);
    call.rights().requireKey(call.isRead() ? Permission.READ : Permission.WRITE, key);
    boolean isQuorum = QueryString.namesQuorumKeyspace(call);
    Quota quota = !call.isRead() ? largeWrites : isQuorum ? quorumReads : reads;
    try (Quota.Claim heap = quota.claim(call.connection())) {
      if (call.isRead() || call.connection().buffer.size() > SMALL_BYTES) {
        heap.take();
      }
      if (isQuorum) {
        answerInQuorumKeyspace(call, key);
      } else {
        answerInDefaultKeyspace(call, key);
      }
    }
  }

  private void answerInDefaultKeyspace(HttpCall call, byte[] key) throws IOException, HttpRefusal {
    Precondition condition = Precondition.of(call);
    switch (call.method()) {
      case "HEAD" -> {
        Metadata found = metadata(call, key, readFrom(call));
        if (found.version() == Precondition.ABSENT) {
          throw HttpRefusal.of(new Outcome.NotFound());
        }
        setTag(call, found.version());
        if (isModified(call, condition, found.version())) {
          call.setHeader("Content-Type", VALUE_TYPE);
          call.setHeader("Content-Length", Long.toString(found.length()));
          call.send(200);
        }
      }
      case "GET" -> {
        Outcome.Item item = item(call, key, readFrom(call));
        setTag(call, item.version());
        send(call, condition, item.version(), item.value());
      }
      case "PUT" -> put(call, key, condition);
      case "DELETE" -> delete(call, key, condition);
      default -> throw call.wrongMethod(METHODS);
    }
  }

  private void answerInQuorumKeyspace(HttpCall call, byte[] key) throws IOException, HttpRefusal {
    String keyspace = QuorumKeys.check(call, key);
    Stamped answer =
        switch (call.method()) {
          case "GET", "HEAD" -> quorumKeys.get(call, keyspace, key);
          case "PUT" ->
              quorumKeys.write(
                  call, ClientRequest.putIn(keyspace, key, call.connection().buffer.take()));
          case "DELETE" -> quorumKeys.write(call, ClientRequest.deleteIn(keyspace, key));
          default -> throw call.wrongMethod(METHODS);
        };
    QuorumKeys.setHeaders(call, answer);
    if (call.isRead()) {
      byte[] value = answer.value().orElseThrow(() -> HttpRefusal.of(new Outcome.NotFound()));
      send(call, Precondition.of(call), Precondition.UNTAGGED, value);
    } else {
      call.send(204);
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

  private Outcome.Item item(HttpCall call, byte[] key, ReadFrom from) throws HttpRefusal {
    Outcome outcome = clients.read(call, key, from, ClientRequest::getItem);
    if (!(outcome instanceof Outcome.Item item)) {
      throw HttpRefusal.of(outcome);
    }
    return item;
  }

  private static void send(HttpCall call, Precondition condition, long version, byte[] value)
      throws IOException, HttpRefusal {
    if (isModified(call, condition, version)) {
      call.send(200, VALUE_TYPE, value);
    }
  }

  /** Checks a read's conditions; false if it has answered with 304. */
  private static boolean isModified(HttpCall call, Precondition condition, long version)
      throws IOException, HttpRefusal {
    if (!condition.passesIfMatch(version)) {
      throw HttpRefusal.conditionFailed();
    }
    if (condition.passesIfNoneMatch(version)) {
      return true;
    }
    call.send(304);
    return false;
  }

  private static void setTag(HttpCall call, long version) {
    call.setHeader("ETag", "\"" + version + "\"");
  }

  private static void checkBodyHeaders(HttpCall call) throws HttpRefusal {
    String length = call.header("Content-Length");
    // Who forgets the value must not store an empty one.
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
  private void put(HttpCall call, byte[] key, Precondition condition)
      throws IOException, HttpRefusal {
    Duration timeToLive = timeToLive(new QueryString(call, "ttl"));
    byte[] value = call.connection().buffer.take();
    UnaryOperator<Transaction> put =
        it -> timeToLive == null ? it.put(key, value) : it.put(key, value, timeToLive);
    setTag(call, write(call, key, condition, put).version());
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
    if (!write(call, key, condition, it -> it.delete(key)).found()) {
      throw HttpRefusal.of(new Outcome.NotFound());
    }
    call.send(204);
  }

  /** Runs one operation, atomically with the condition. */
  private OperationResult write(
      HttpCall call, byte[] key, Precondition condition, UnaryOperator<Transaction> operation)
      throws HttpRefusal {
    Transaction comparison = condition.asComparison(key);
    if (comparison == null) {
      return writeAfterReading(call, key, condition, operation);
    }
    clients.confirmPermissions(call, key);
    TransactionResult result = transact(operation.apply(comparison));
    if (!result.succeeded()) {
      throw HttpRefusal.conditionFailed();
    }
    return result.get(0);
  }

  /** For a condition that no transaction can express: it writes if the key stays as it was read. */
  private OperationResult writeAfterReading(
      HttpCall call, byte[] key, Precondition condition, UnaryOperator<Transaction> operation)
      throws HttpRefusal {
    long beganNanos = System.nanoTime();
    do {
      long version;
      try (Quota.Claim read = reads.claim(call.connection())) {
        read.take();
        version = metadata(call, key, ReadFrom.LEADER).version();
      }
      if (!condition.passesIfMatch(version) || !condition.passesIfNoneMatch(version)) {
        throw HttpRefusal.conditionFailed();
      }
      Transaction unchanged =
          version == Precondition.ABSENT
              ? new Transaction().ifAbsent(key)
              : new Transaction().ifVersion(key, version);
      TransactionResult result = transact(operation.apply(unchanged));
      if (result.succeeded()) {
        return result.get(0);
      }
    } while (System.nanoTime() - beganNanos < TRIES_NANOS);
    throw new HttpRefusal(
        503, "BUSY", "Others changed the key each time that its version was checked. Try again.");
  }

  private record Metadata(long version, long length) {}

  private Metadata metadata(HttpCall call, byte[] key, ReadFrom from) throws HttpRefusal {
    return switch (clients.read(call, key, from, ClientRequest::getLength)) {
      case TransactionResult result ->
          new Metadata(result.get(0).version(), result.get(0).number());
      case Outcome.Item item -> new Metadata(item.version(), item.value().length);
      case Outcome.NotFound absent -> new Metadata(Precondition.ABSENT, 0);
      case Outcome other -> throw HttpRefusal.of(other);
    };
  }

  private TransactionResult transact(Transaction transaction) throws HttpRefusal {
    Outcome outcome = clients.ask(ClientRequest.transact(transaction)).join();
    if (!(outcome instanceof TransactionResult result)) {
      throw HttpRefusal.of(outcome);
    }
    return result;
  }
}
