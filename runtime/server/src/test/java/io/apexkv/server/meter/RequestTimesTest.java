package io.apexkv.server.meter;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.loop.RawSocketClient;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestTimesTest {

  private final RequestTimes times = new RequestTimes();

  private static ByteBuffer frame(int code, int sequence, String payload) {
    return ByteBuffer.wrap(RawSocketClient.frame(code, sequence, payload.getBytes(US_ASCII)));
  }

  private void ask(long nanos, long connection, int sequence, int code, String payload) {
    ByteBuffer frame = frame(code, sequence, payload);
    times.asked(nanos, connection, frame, 0, frame.limit());
  }

  private void answer(long nanos, long connection, int sequence, int code, String message) {
    ByteBuffer frame = frame(code, sequence, "\0\0\0" + (char) message.length() + message);
    times.answered(nanos, connection, frame, 0, frame.limit());
  }

  @Test
  void answersInAnyOrderFindTheirRequests() {
    ask(1_000, 1, 7, ClientCommand.PUT, "");
    ask(2_000, 2, 7, ClientCommand.GET, "");
    ask(3_000, 1, 8, ClientCommand.COMMAND, "\0".repeat(32) + (char) ClientCommand.DEL);
    answer(10_000, 1, 8, ClientAnswer.ERROR, "BUSY: no room");
    answer(20_000, 2, 7, ClientAnswer.NOT_FOUND, "");
    answer(30_000, 1, 7, ClientAnswer.ERROR, "UNKNOWN: deposed");
    assertEquals(7e-6, times.of(RequestKind.DEL, AnswerKind.FAILED).sumSeconds());
    assertEquals(18e-6, times.of(RequestKind.GET, AnswerKind.NOT_FOUND).sumSeconds());
    assertEquals(29e-6, times.of(RequestKind.PUT, AnswerKind.UNKNOWN).sumSeconds());
  }

  @Test
  void aCommandWithoutItsOperationIsNotReadBeyondItsEnd() {
    ask(0, 1, 1, ClientCommand.COMMAND, "\0".repeat(32));
    answer(0, 1, 1, ClientAnswer.ERROR, "MALFORMED: too short");
    assertEquals(1, times.of(RequestKind.OTHER, AnswerKind.FAILED).count());
  }

  @Test
  void aRequestInAKeyspaceCountsAsItsOperation() {
    String carts = "\0\0\0\5carts";
    ask(0, 1, 1, ClientCommand.IN_KEYSPACE, carts + (char) ClientCommand.GET);
    ask(0, 1, 2, ClientCommand.IN_KEYSPACE, carts + (char) ClientCommand.PUT);
    ask(0, 1, 3, ClientCommand.IN_KEYSPACE, carts + (char) ClientCommand.DEL);
    ask(0, 1, 4, ClientCommand.IN_KEYSPACE, carts);
    answer(0, 1, 1, ClientAnswer.STAMPED, "\0".repeat(13));
    answer(0, 1, 2, ClientAnswer.STAMPED, "\0".repeat(13));
    answer(0, 1, 3, ClientAnswer.ERROR, "NO_QUORUM: too few");
    answer(0, 1, 4, ClientAnswer.ERROR, "MALFORMED: too short");
    assertEquals(1, times.of(RequestKind.GET, AnswerKind.NOT_FOUND).count());
    assertEquals(1, times.of(RequestKind.PUT, AnswerKind.OK).count());
    assertEquals(1, times.of(RequestKind.DEL, AnswerKind.FAILED).count());
    assertEquals(1, times.of(RequestKind.OTHER, AnswerKind.FAILED).count());
  }

  @Test
  void aFullTableCountsWhatItMissesAndForgetsAbandonedRequests() {
    for (int sequence = 0; sequence < RequestTimes.SLOTS; sequence++) {
      ask(0, 1, sequence, ClientCommand.PUT, "");
    }
    for (long nanos : new long[] {1, RequestTimes.ABANDONED_NANOS + 1}) {
      ask(nanos, 2, 1, ClientCommand.GET, "");
      answer(nanos, 2, 1, ClientAnswer.VALUE, "");
      assertEquals(1, times.untimed());
    }
    assertEquals(1, times.of(RequestKind.GET, AnswerKind.OK).count());
  }

  @Test
  void aBucketIncludesItsUpperBound() {
    DurationCounts counts = new DurationCounts();
    counts.record(0);
    for (int bucket = 0; bucket < DurationCounts.BUCKETS - 1; bucket++) {
      long bound = Math.round(DurationCounts.boundsSeconds()[bucket] * 1e9);
      counts.record(bound);
      counts.record(bound + 1);
    }
    counts.record(TimeUnit.DAYS.toNanos(1));
    assertArrayEquals(new long[] {2}, Arrays.stream(counts.counts()).distinct().toArray());
  }

  @Test
  void historyRatesCoverTheLastFiveWholeSeconds() {
    long second = TimeUnit.SECONDS.toNanos(1);
    for (int tenth = -100; tenth < 100; tenth++) {
      times.history.served(tenth * second / 10, 7, tenth % 10 == 0);
    }
    assertEquals(List.of(new HistoryTraffic(7, 180, 20, 9, 1)), times.history.traffic(9 * second));
    assertEquals(List.of(new HistoryTraffic(7, 180, 20, 0, 0)), times.history.traffic(15 * second));
  }
}
