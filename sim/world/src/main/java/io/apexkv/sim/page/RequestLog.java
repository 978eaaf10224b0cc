package io.apexkv.sim.page;

import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.page.RequestSummary.Api;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The requests of all clients, each paired with its response. They are captured on the simulated
 * network, so a client needs no code to appear on a page. A retry is a separate request.
 */
final class RequestLog {

  /** More make a page slow to load. */
  static final int MAX_ON_PAGE = 20_000;

  private static final long MICRO = 1_000L;

  private static final class Exchange {
    final int client;
    final int node;
    final long sentNanos;
    final RequestSummary request;
    ResponseSummary response = ResponseSummary.NONE;
    long endedNanos = -1;

    Exchange(int client, int node, long sentNanos, RequestSummary request) {
      this.client = client;
      this.node = node;
      this.sentNanos = sentNanos;
      this.request = request;
    }
  }

  private final List<Exchange> exchanges = new ArrayList<>();

  /** Keyed by the connection's serial in the upper half, and the frame's sequence in the lower. */
  private final TreeMap<Long, Exchange> inFlight = new TreeMap<>();

  void sent(long nowNanos, long connection, int client, int node, byte[] frame) {
    RequestSummary request = RequestSummary.of(frame);
    if (request != null) {
      exchanges.add(new Exchange(client, node, nowNanos, request));
      inFlight.put(id(connection, frame), exchanges.getLast());
    }
  }

  void received(long nowNanos, long connection, byte[] frame) {
    Exchange exchange =
        frame.length < ClientFrame.HEADER_BYTES ? null : inFlight.remove(id(connection, frame));
    if (exchange != null) {
      exchange.response = ResponseSummary.of(exchange.request.api, frame);
      exchange.endedNanos = nowNanos;
    }
  }

  void closed(long nowNanos, long connection) {
    SortedMap<Long, Exchange> lost =
        inFlight.subMap(connection << Integer.SIZE, (connection + 1) << Integer.SIZE);
    lost.values().forEach(exchange -> exchange.endedNanos = nowNanos);
    lost.clear();
  }

  private static long id(long connection, byte[] frame) {
    int sequence = ClientFrame.sequence(ByteBuffer.wrap(frame), 0);
    return connection << Integer.SIZE | Integer.toUnsignedLong(sequence);
  }

  /**
   * Writes the requests nearest to the focus.
   *
   * @param historyKeys the keys of the linearizability checker's history. Their single-key requests
   *     are omitted, because the page already has them as numbered operations.
   */
  @SuppressWarnings("EnumOrdinal") // the script has the same list of outcomes
  void write(JsonText json, long focusNanos, Set<String> historyKeys) {
    List<Exchange> all =
        exchanges.stream()
            .filter(
                each -> each.request.api != Api.KEYS || !historyKeys.containsAll(each.request.keys))
            .toList();
    List<Exchange> nearest =
        all.stream()
            .sorted(Comparator.comparingLong(each -> Math.abs(each.sentNanos - focusNanos)))
            .limit(MAX_ON_PAGE)
            .sorted(Comparator.comparingLong(each -> each.sentNanos))
            .toList();
    json.property("requestsInAll", all.size()).name("requests").begin('[');
    for (Exchange each : nearest) {
      RequestSummary request = each.request;
      json.begin('[').number(each.client).string(request.api.name().toLowerCase(Locale.ROOT));
      json.number(request.isWrite ? 1 : 0).number(each.response.outcome().ordinal());
      json.number(each.sentNanos / MICRO).number(Math.floorDiv(each.endedNanos, MICRO));
      json.number(each.node).string(request.text + " -> " + each.response.text());
      request.keys.forEach(json::string);
      json.end(']');
    }
    json.end(']');
  }
}
