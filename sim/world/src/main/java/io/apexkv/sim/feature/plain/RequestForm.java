package io.apexkv.sim.feature.plain;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimRequest;
import io.apexkv.sim.client.Values;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * A wire command that has the meaning of a GET, PUT, DEL or CAS. The protocol promises the same
 * order and consistency for all forms, so the checks of plain keys apply to all.
 */
enum RequestForm {
  PLAIN,
  TXN,
  READ_TXN,
  GET_ITEM,
  SCAN;

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** The forms of a request, with repetitions as weights. */
  static List<RequestForm> of(SimRequest request) {
    if (request.kind() != SimRequest.Kind.GET) {
      return List.of(PLAIN, TXN);
    }
    return List.of(PLAIN, PLAIN, GET_ITEM, SCAN, TXN, READ_TXN);
  }

  /** Whether later answers may overtake a read in this form, unless the request is ordered. */
  boolean mayBeOvertaken() {
    return this != PLAIN && this != GET_ITEM;
  }

  /** Translates a request's plain frame. */
  byte[] request(SimRequest request, byte[] plain, Placement placement) {
    ByteBuffer frame = ByteBuffer.wrap(plain);
    return switch (this) {
      case PLAIN -> plain;
      case GET_ITEM ->
          RawFrames.inPlaceOf(
              frame, ClientCommand.GET_ITEM, Arrays.copyOfRange(plain, PAYLOAD, plain.length));
      case TXN -> RawFrames.inPlaceOf(frame, ClientCommand.TXN, clauses(request, placement));
      case READ_TXN ->
          RawFrames.inPlaceOf(frame, ClientCommand.READ_TXN, clauses(request, placement));
      case SCAN -> RawFrames.inPlaceOf(frame, ClientCommand.SCAN, range(request.key(), placement));
    };
  }

  /** The first clause names another key, because the server treats the first key specially. */
  private static byte[] clauses(SimRequest request, Placement placement) {
    byte[] key = Values.key(request.key());
    int unused = -1;
    while (Values.groupOf(unused, placement) != Values.groupOf(request.key(), placement)) {
      unused--;
    }
    Transaction transaction = new Transaction().ifAbsent(Values.key(unused));
    switch (request.kind()) {
      case GET -> transaction.get(key);
      case PUT -> transaction.put(key, Values.value(request.value()));
      case DEL -> transaction.delete(key);
      case CAS ->
          (request.expected() == SimRequest.ABSENT
                  ? transaction.ifAbsent(key)
                  : transaction.ifValue(key, Values.value(request.expected())))
              .put(key, Values.value(request.value()));
    }
    return RawFrames.clauses(transaction.clauses()).array();
  }

  private static byte[] range(int number, Placement placement) {
    byte[] key = Values.key(number);
    int options = ScanRange.VALUES | (number % 2 == 0 ? 0 : ScanRange.BACKWARDS);
    return RawFrames.scan(
        Values.groupOf(number, placement), options, key, Arrays.copyOf(key, key.length + 1));
  }

  /** Translates the answer to any form into the answer to the plain request. */
  static ByteBuffer plainAnswer(ByteBuffer answer) {
    return switch (ClientFrame.command(answer, 0)) {
      case ClientAnswer.ITEM -> valueOfItem(answer, PAYLOAD);
      case ClientAnswer.RESULTS -> ofResults(answer);
      case ClientAnswer.PAGE -> ofPage(answer);
      default -> answer;
    };
  }

  private static ByteBuffer ofResults(ByteBuffer answer) {
    if (answer.get(PAYLOAD) != ResultCodes.THEN_RAN) {
      return frame(ClientAnswer.CAS_FAILED);
    }
    return switch (answer.get(PAYLOAD + 1)) {
      case ResultCodes.ITEM -> valueOfItem(answer, PAYLOAD + 2);
      case ResultCodes.NOT_FOUND -> frame(ClientAnswer.NOT_FOUND);
      default -> frame(ClientAnswer.OK);
    };
  }

  private static ByteBuffer ofPage(ByteBuffer answer) {
    int items = PAYLOAD + ScanRange.PAGE_HEAD_BYTES;
    if (answer.getInt(items - Integer.BYTES) > 0) {
      return valueOfItem(answer, items + Integer.BYTES + answer.getInt(items));
    }
    if (answer.getInt(items) == 0) {
      return frame(ClientAnswer.NOT_FOUND);
    }
    byte[] error = "BUSY: the page ended before the key".getBytes(StandardCharsets.US_ASCII);
    return frame(
        ClientAnswer.ERROR,
        ByteBuffer.allocate(Integer.BYTES + error.length).putInt(error.length).put(error).array());
  }

  /** An item has two versions, and then its value. */
  private static ByteBuffer valueOfItem(ByteBuffer answer, int item) {
    int value = item + 2 * Long.BYTES;
    byte[] string = new byte[Integer.BYTES + answer.getInt(value)];
    answer.get(value, string);
    return frame(ClientAnswer.VALUE, string);
  }

  private static ByteBuffer frame(int code, byte... payload) {
    return ByteBuffer.wrap(RawFrames.frame(code, 0, 0, payload));
  }
}
