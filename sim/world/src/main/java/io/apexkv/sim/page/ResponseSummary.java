package io.apexkv.sim.page;

import static io.apexkv.sim.page.WireText.string;
import static io.apexkv.sim.page.WireText.value;

import io.apexkv.checker.history.OperationStatus;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.sim.page.RequestSummary.Api;
import io.apexkv.sim.world.WriteStamp;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;

/** What a page shows of a response frame. */
record ResponseSummary(OperationStatus outcome, String text) {

  static final ResponseSummary NONE = new ResponseSummary(OperationStatus.UNKNOWN, "no response");

  /** Accepts a malformed frame, because the page of a faulty kernel's run must still be drawn. */
  static ResponseSummary of(Api api, byte[] frame) {
    try {
      return decode(api, ByteBuffer.wrap(frame));
    } catch (BufferUnderflowException | IndexOutOfBoundsException malformed) {
      return new ResponseSummary(OperationStatus.UNKNOWN, "malformed response");
    }
  }

  private static ResponseSummary decode(Api api, ByteBuffer frame) {
    int code = ClientFrame.command(frame, 0);
    ByteBuffer payload = frame.slice(ClientFrame.HEADER_BYTES, ClientFrame.payloadBytes(frame, 0));
    return switch (code) {
      case ClientAnswer.ERROR -> error(text(payload));
      case ClientAnswer.REDIRECT -> failed("redirect to " + text(payload));
      case ClientAnswer.HISTORY_GONE -> failed("history gone");
      case ClientAnswer.NOT_FOUND -> ok("not found");
      case ClientAnswer.CAS_FAILED -> ok("not swapped");
      case ClientAnswer.VALUE -> ok(value(string(payload)));
      case ClientAnswer.ITEM -> ok(item(payload));
      case ClientAnswer.PAGE ->
          ok("page of " + payload.getInt(ScanRange.PAGE_HEAD_BYTES - Integer.BYTES));
      case ClientAnswer.STAMPED -> ok(stamped(payload));
      case ClientAnswer.RESULTS, ClientAnswer.ROWS ->
          api == Api.HISTORY ? history(payload) : transaction(payload);
      default -> ok("ok");
    };
  }

  private static ResponseSummary ok(String text) {
    return new ResponseSummary(OperationStatus.OK, WireText.truncate(text));
  }

  private static ResponseSummary failed(String text) {
    return new ResponseSummary(OperationStatus.FAILED, text);
  }

  private static ResponseSummary error(String message) {
    ErrorWord word = ErrorWord.of(message);
    return new ResponseSummary(
        word != null && word.failed() ? OperationStatus.FAILED : OperationStatus.UNKNOWN, message);
  }

  private static String text(ByteBuffer payload) {
    return new String(string(payload).toArray(), StandardCharsets.UTF_8);
  }

  private static String item(ByteBuffer payload) {
    long version = payload.getLong();
    payload.getLong(); // created
    return value(string(payload)) + " @" + version;
  }

  private static String stamped(ByteBuffer payload) {
    WriteStamp stamp = new WriteStamp(payload.getLong(), payload.getInt());
    int flags = payload.get();
    return ((flags & KeyspaceFrames.FOUND) == 0 ? "" : value(string(payload)) + ", ")
        + stamp
        + ((flags & KeyspaceFrames.SLOPPY) == 0 ? "" : ", sloppy");
  }

  private static ResponseSummary history(ByteBuffer payload) {
    int status = payload.get(0);
    return switch (status) {
      case RevisionAnswer.OK -> ok("revision " + payload.getLong(RevisionAnswer.REVISION_AT));
      case RevisionAnswer.COMPACTED ->
          failed("compacted at " + payload.getLong(RevisionAnswer.COMPACT_REVISION_AT));
      case RevisionAnswer.FUTURE -> failed("future revision");
      case RevisionAnswer.NO_KEYSPACE -> failed("no such keyspace");
      case RevisionAnswer.NO_LEASE -> failed("no such lease");
      default -> failed("rejected with status " + status);
    };
  }

  private static ResponseSummary transaction(ByteBuffer payload) {
    int status = payload.get();
    if (status == LongTxn.RESULTS_IN_PARTS) {
      return ok("results stored in parts");
    }
    if (status != ResultCodes.THEN_RAN && status != ResultCodes.ELSE_RAN) {
      return failed("aborted with status " + status);
    }
    StringJoiner results =
        new StringJoiner(", ", status == ResultCodes.THEN_RAN ? "[" : "else [", "]");
    while (payload.hasRemaining()) {
      results.add(
          switch (payload.get()) {
            case ResultCodes.NOT_FOUND -> "not found";
            case ResultCodes.ITEM -> item(payload);
            case ResultCodes.NUMBER -> {
              long version = payload.getLong();
              yield payload.getLong() + " @" + version;
            }
            default -> "ok";
          });
    }
    return ok(results.toString());
  }
}
