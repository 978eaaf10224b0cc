package io.apexkv.sim.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.core.Transaction;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.sim.client.RawFrames;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestLogTest {

  private final RequestLog log = new RequestLog();

  /** Strings get a length prefix, integers are single bytes, and buffers are copied. */
  private static byte[] frame(int code, int sequence, Object... fields) {
    ByteBuffer payload = ByteBuffer.allocate(256);
    for (Object field : fields) {
      switch (field) {
        case String text -> RawFrames.string(payload, text.getBytes(UTF_8));
        case Integer small -> payload.put(small.byteValue());
        case Long number -> payload.putLong(number);
        default -> payload.put((ByteBuffer) field);
      }
    }
    byte[] bytes = new byte[payload.position()];
    payload.get(0, bytes);
    return RawFrames.frame(code, 0, sequence, bytes);
  }

  private List<String> rows(long focusNanos) {
    JsonText json = new JsonText().begin('{');
    log.write(json, focusNanos, Set.of("k1"));
    Object rows = JsonReader.object(JsonReader.read(json.end('}').toString())).get("requests");
    return JsonReader.list(rows).stream().map(Object::toString).toList();
  }

  @Test
  void aTransactionInASessionShowsItsClausesResultsAndKeys() {
    ByteBuffer clauses =
        RawFrames.clauses(new Transaction().ifAbsent("a").put("a", "x").get("b").clauses());
    log.sent(
        1_000,
        7,
        0,
        3,
        frame(ClientCommand.COMMAND, 5, 1L, 2L, 3L, 3L, ClientCommand.TXN, clauses));
    log.received(
        4_000,
        7,
        frame(
            ClientAnswer.RESULTS,
            5,
            ResultCodes.THEN_RAN,
            ResultCodes.NUMBER,
            9L,
            1L,
            ResultCodes.ITEM,
            8L,
            2L,
            "y"));
    assertEquals(
        List.of("[0, txn, 1, 0, 1, 4, 3, if absent a then put a x, get b -> [1 @9, y @8], a, b]"),
        rows(0));
  }

  @Test
  void aRejectedHistoryRequestHadNoEffect() {
    new HistoryCalls(
            (request, _) ->
                log.sent(
                    0, 1, 0, 1, frame(ClientCommand.HISTORY_WRITE, 1, request.historyPayload())),
            4)
        .compact(6, HistoryCallback.of(_ -> {}, _ -> {}));
    log.received(0, 1, frame(ClientAnswer.RESULTS, 1, RevisionAnswer.COMPACTED, 9L, 8L, 0L));
    assertEquals(
        List.of("[0, history, 1, 1, 0, 0, 1, keyspace 4: compact 6 -> compacted at 8]"), rows(0));
  }

  @Test
  void aResponseOrADisconnectEndsOnlyRequestsOfItsConnection() {
    for (int connection = 0; connection < 3; connection++) {
      log.sent(
          0, connection, 0, 1, frame(ClientCommand.IN_KEYSPACE, -1, "q", ClientCommand.GET, "k1"));
    }
    log.closed(2_000, 1);
    log.received(3_000, 0, frame(ClientAnswer.ERROR, -1, "NO_QUORUM: few"));
    assertEquals(
        List.of(
            "[0, quorum, 0, 1, 0, 3, 1, q: get k1 -> NO_QUORUM: few, q: k1]",
            "[0, quorum, 0, 2, 0, 2, 1, q: get k1 -> no response, q: k1]",
            "[0, quorum, 0, 2, 0, -1, 1, q: get k1 -> no response, q: k1]"),
        rows(0));
  }

  @Test
  void operationsOfTheHistoryPingsAndMalformedRequestsAreOmitted() {
    log.sent(0, 1, 0, 1, frame(ClientCommand.GET, 1, "k1"));
    log.sent(0, 1, 0, 1, frame(ClientCommand.PING, 2));
    log.sent(0, 1, 0, 1, frame(ClientCommand.PUT, 3, -1L));
    log.sent(0, 1, 0, 1, frame(ClientCommand.GET, 4, "k2"));
    log.received(0, 1, frame(ClientAnswer.VALUE, 4));
    assertEquals(List.of("[0, keys, 0, 2, 0, 0, 1, get k2 -> malformed response, k2]"), rows(0));
  }

  @Test
  void theRequestsNearestToTheFocusAreKeptInOrder() {
    for (int i = 0; i <= RequestLog.MAX_ON_PAGE; i++) {
      log.sent(1_000L * i, 1, 0, 1, frame(ClientCommand.DEL, i, "a"));
    }
    List<String> rows = rows(1_000L * RequestLog.MAX_ON_PAGE);
    assertEquals(RequestLog.MAX_ON_PAGE, rows.size());
    assertEquals("[0, keys, 1, 2, 1, -1, 1, del a -> no response, a]", rows.getFirst());
  }
}
