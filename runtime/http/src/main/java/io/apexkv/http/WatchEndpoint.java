package io.apexkv.http;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.Watch;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchPosition;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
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

  /** Of all groups of a watch together. */
  private static final int WINDOW_BYTES = 256 << 10;

  private final Supplier<ApexClient> client;
  private final Quota watches;

  WatchEndpoint(Supplier<ApexClient> client, int mostWatches) {
    this.client = client;
    watches = new Quota(mostWatches, "watches");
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
    try (Quota.Claim claim = watches.claim()) {
      claim.takeAtOnce();
      call.connection().keep();
      try (Watch watch = open(call)) {
        call.setHeader("X-Accel-Buffering", "no"); // or nginx holds the events back
        StreamedAnswer answer = call.stream(TYPE);
        if (!call.isHead()) {
          follow(watch, call, answer);
        }
        answer.end();
      }
    }
  }

  private Watch open(HttpCall call) throws HttpRefusal {
    try {
      return client.get().watch(request(call));
    } catch (ApexException failed) {
      throw HttpRefusal.of(failed);
    }
  }

  private WatchRequest request(HttpCall call) throws HttpRefusal {
    QueryString query = new QueryString(call, "prefix", "after", "previous");
    boolean isOfKey = !call.path().equals(PATH);
    if (isOfKey == query.has("prefix")) {
      throw HttpRefusal.malformed(
          "A watch has either a key or a prefix. Use /v1/watch/greeting or /v1/watch?prefix=user:");
    }
    WatchRequest request =
        isOfKey ? WatchRequest.key(call.keyAfter(PATH + "/")) : ofPrefix(query.key("prefix"));
    request = query.flag("previous") ? request.withPrevious() : request;

    // A browser connects again with its first URL, so the header must come first.
    String lastId = lastId(call);
    String start = lastId != null ? lastId : query.matching("after", ".+", "a version or an id");
    return start == null ? request : after(request, start);
  }

  private WatchRequest ofPrefix(byte[] prefix) {
    int groups = client.get().groups(Scan.prefix(prefix)).size();
    return WatchRequest.prefix(prefix).withWindow(WINDOW_BYTES / groups).withLongChangesInTurn();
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
  private static void follow(Watch watch, HttpCall call, StreamedAnswer answer) throws IOException {
    answer.text(withoutChange("watching", watch));
    try {
      while (true) {
        Optional<WatchEvent> event = watch.next(Duration.ZERO);
        if (event.isEmpty()) {
          answer.flush();
          event = watch.next(KEEP_ALIVE);
        }
        call.connection().sending();
        if (event.isPresent()) {
          WatchEvent change = event.get();
          answer.text("id: " + watch.position() + "\ndata: ");
          answer.object(json -> write(json, change));
          answer.text("\n");
        } else {
          // The position of a quiet watch must stay within the history.
          answer.text(withoutChange(watch.isCutOff() ? "no-leader" : "progress", watch));
        }
      }
    } catch (ApexException ended) {
      answer.text("event: failure\ndata: " + HttpRefusal.of(ended).json() + "\n\n");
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
