package io.apexkv.http;

import io.apexkv.client.ApexException;
import io.apexkv.client.Watch;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchPosition;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.core.JsonGenerator;

/**
 * {@code /v1/watch/{key}} and {@code /v1/watch?prefix=}, as server-sent events. The id of an event
 * is the {@link WatchPosition} behind it. Nothing is queued here: while a reader does not read, its
 * watch gives the nodes no credit.
 */
final class WatchEndpoint {

  static final String PATH = "/v1/watch";

  private static final String TYPE = "text/event-stream";

  /** Only a write finds out that a reader has left. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

  /** How long a confirmation of the reader's permissions stays valid for later events. */
  private static final long CONFIRMED_NANOS = Duration.ofMillis(100).toNanos();

  private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

  /** Of all groups of a watch together. */
  private static final int WINDOW_BYTES = 256 << 10;

  /** These have that window, and room for long changes of their own. */
  private static final int MOST_WIDE = 16;

  /** All others have a small window, and take turns with long changes. */
  private static final int MOST_NARROW = 1024;

  private static final int NARROW_WINDOW_BYTES = 4 << 10;
  private static final int GROUPS_A_NARROW_PLACE = 4;

  private final KeyClients clients;
  private final Quota wide;
  private final Quota narrow;

  /** The connections of all watches, and whether their readers have closed their side. */
  private final Map<HttpConnection, Boolean> hasEnded = new ConcurrentHashMap<>();

  WatchEndpoint(KeyClients clients, int mostWatches) {
    this.clients = clients;
    wide = new Quota(Math.min(MOST_WIDE, mostWatches), "watches");
    narrow = new Quota(Math.clamp(mostWatches - (long) MOST_WIDE, 0, MOST_NARROW), "more watches");
  }

  void answer(HttpCall call) throws IOException, HttpRefusal {
    try {
      serve(call);
    } catch (HttpRefusal refusal) {
      if (!refusal.isTemporary() || lastId(call) == null || !call.accepts(TYPE)) {
        throw refusal;
      }
      // An event source gives up after any status but 200. After an empty stream it tries again.
      StreamedAnswer answer = call.stream(TYPE);
      answer.text("retry: 1000\n: " + refusal.json() + "\n\n");
      answer.end();
    }
  }

  private static @Nullable String lastId(HttpCall call) {
    String id = call.header("Last-Event-ID");
    return id == null || id.isEmpty() ? null : id;
  }

  private void serve(HttpCall call) throws IOException, HttpRefusal {
    WatchRequest request = request(call);
    byte[] watched =
        call.path().equals(PATH) ? query(call).key("prefix") : call.keyAfter(PATH + "/");
    call.rights().requirePrefix(watched);
    int groups = groups(call);
    int places = Math.ceilDiv(groups, GROUPS_A_NARROW_PLACE);
    try (Quota.Claim widePlace = wide.claim(call.connection());
        Quota.Claim narrowPlaces = narrow.claim(call.connection(), places)) {
      while (!widePlace.tryTake() && !narrowPlaces.tryTake()) {
        watchToEnd(widePlace, narrowPlaces).abortAndWait();
      }
      if (!widePlace.isHeld()) {
        request =
            request
                .withWindow(places * NARROW_WINDOW_BYTES / groups)
                .withLongChangesInSharedTurns();
      } else {
        request = request.withWindow(WINDOW_BYTES / groups).withLongChangesInTurn();
      }
      call.connection().pin();
      try (Watch watch = open(request)) {
        call.setHeader("X-Accel-Buffering", "no"); // or nginx holds the events back
        call.endConnection();
        StreamedAnswer answer = call.stream(TYPE);
        if (!call.isHead()) {
          noticeEnd(call.connection());
          follow(watch, call, answer);
        }
        answer.end();
      } finally {
        hasEnded.remove(call.connection());
      }
    }
  }

  private void noticeEnd(HttpConnection connection) {
    hasEnded.put(connection, false);
    connection.onClientClose(() -> hasEnded.replace(connection, true));
  }

  /** The watch that has to end, so that a new one has room. */
  private HttpConnection watchToEnd(Quota.Claim widePlace, Quota.Claim narrowPlaces)
      throws HttpRefusal {
    // Most readers that have closed their side have left. But netcat does so too, and reads on.
    for (HttpConnection connection : List.copyOf(hasEnded.keySet())) {
      if (hasEnded.remove(connection, true)) {
        return connection;
      }
    }
    return Optional.ofNullable(narrowPlaces.rival())
        .or(() -> Optional.ofNullable(widePlace.rival()))
        .orElseThrow(
            () ->
                new HttpRefusal(
                    503,
                    "BUSY",
                    "This node has no room for more watches. Try again, or ask another node."));
  }

  private Watch open(WatchRequest request) throws HttpRefusal {
    try {
      return clients.direct().watch(request);
    } catch (ApexException failed) {
      throw HttpRefusal.of(failed);
    }
  }

  private static WatchRequest request(HttpCall call) throws HttpRefusal {
    QueryString query = query(call);
    boolean isOfKey = !call.path().equals(PATH);
    if (isOfKey == query.has("prefix")) {
      throw HttpRefusal.malformed(
          "A watch has either a key or a prefix. Use /v1/watch/greeting or /v1/watch?prefix=user:");
    }
    WatchRequest request =
        isOfKey
            ? WatchRequest.key(call.keyAfter(PATH + "/"))
            : WatchRequest.prefix(query.key("prefix"));
    request = query.flag("previous") ? request.withPrevious() : request;

    // A browser connects again with its first URL, so the header must come first.
    String lastId = lastId(call);
    String start = lastId != null ? lastId : query.matching("after", ".+", "a version or an id");
    return start == null ? request : after(request, start);
  }

  private int groups(HttpCall call) throws HttpRefusal {
    if (!call.path().equals(PATH)) {
      return 1;
    }
    try {
      return clients.direct().groups(Scan.prefix(query(call).key("prefix"))).size();
    } catch (ApexException failed) {
      throw HttpRefusal.of(failed);
    }
  }

  private static QueryString query(HttpCall call) throws HttpRefusal {
    return new QueryString(call, "prefix", "after", "previous");
  }

  private static WatchRequest after(WatchRequest request, String start) throws HttpRefusal {
    try {
      return start.matches("[0-9]{1,18}")
          ? request.after(Long.parseLong(start))
          : request.after(WatchPosition.parse(start.replace(' ', '+'))); // + was not escaped
    } catch (IllegalArgumentException invalid) {
      throw HttpRefusal.malformed(
          "The watch can't begin there: " + invalid.getMessage() + ". Send the id of an event.");
    }
  }

  /** Returns when the watch has ended, and throws when the reader has left. */
  private void follow(Watch watch, HttpCall call, StreamedAnswer answer) throws IOException {
    answer.text(withoutChange("watching", watch));
    long confirmedUntilNanos = System.nanoTime();
    try {
      while (true) {
        Optional<WatchEvent> event = watch.next(Duration.ZERO);
        if (event.isEmpty()) {
          answer.flush();
          call.connection().buffer.send();
          event = watch.next(KEEP_ALIVE);
        }
        if (event.isPresent() && System.nanoTime() - confirmedUntilNanos >= 0) {
          confirmPermissions(call, event.get().key(), answer);
          confirmedUntilNanos = System.nanoTime() + CONFIRMED_NANOS;
        }
        call.rights().requireAgain();
        if (event.isPresent()) {
          WatchEvent change = event.get();
          answer.text("id: " + watch.position() + "\ndata: ");
          answer.object(json -> write(json, change));
          answer.text("\n");
        } else {
          // The position of a quiet watch must stay within the history.
          answer.text(withoutChange(watch.isCutOff() ? "no-leader" : "progress", watch));
        }
        call.connection().buffer.send();
      }
    } catch (ApexException ended) {
      answer.text("event: failure\ndata: " + HttpRefusal.of(ended).json() + "\n\n");
    } catch (HttpRefusal revoked) {
      answer.text("event: failure\ndata: " + revoked.json() + "\n\n");
    }
  }

  /** An event may come from another node. This holds it back while its group has no leader. */
  private void confirmPermissions(HttpCall call, byte[] key, StreamedAnswer answer)
      throws IOException, HttpRefusal {
    while (true) {
      try {
        clients.confirmPermissions(call, key);
        return;
      } catch (HttpRefusal refusal) {
        call.rights().requireAgain();
        if (!refusal.isTemporary()) {
          throw refusal;
        }
      }
      answer.text("event: no-leader\ndata: {}\n\n"); // no id: the position is past the event
      answer.flush();
      call.connection().buffer.send();
      LockSupport.parkNanos(RETRY_NANOS);
    }
  }

  /** It has data, because some libraries drop an event without data, and its id with it. */
  private static String withoutChange(String name, Watch watch) {
    return "event: " + name + "\nid: " + watch.position() + "\ndata: {}\n\n";
  }

  private static void write(JsonGenerator json, WatchEvent change) {
    json.writeStringProperty("kind", HttpCall.label(change.kind()));
    StreamedAnswer.bytes(json, "key", change.key());
    if (change.kind() == WatchEvent.Kind.PUT) {
      StreamedAnswer.bytes(json, "value", change.value());
    }
    json.writeNumberProperty("version", change.version());
    byte[] previous = change.previous();
    if (previous != null) {
      StreamedAnswer.bytes(json, "previous", previous);
      json.writeNumberProperty("previousVersion", change.previousVersion());
    }
  }
}
