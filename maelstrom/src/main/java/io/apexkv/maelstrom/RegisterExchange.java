package io.apexkv.maelstrom;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Executes a {@code read}, {@code write} or {@code cas} of Maelstrom's lin-kv workload.
 *
 * <p>A failed compare-and-set (CAS) does not report whether the key was absent (error 20) or had
 * another value (error 22). So a read follows each CAS on the same connection. A failed CAS changed
 * nothing, and the read decides which error the client gets. After a leader change, the read may
 * find exactly the expected value. Then both are retried.
 */
final class RegisterExchange implements Exchange {

  private enum Kind {
    READ,
    WRITE,
    CAS
  }

  /** The attempt limit for a compare-and-set on a contended key. */
  private static final int MAX_ATTEMPTS = 16;

  private static final String UNUSED = "";
  private static final Step WAIT = new Step.Send(List.of());

  private final Kind kind;
  private final String key;
  private final String expected;
  private final String value;
  private final boolean createIfAbsent;

  /** Attempt n uses sequence number 2n for the command, and 2n + 1 for the follow-up read. */
  private int attempt;

  /** The present attempt's compare-and-set changed nothing. */
  private boolean casFailed;

  /** The response to the follow-up read. */
  private @Nullable ByteBuffer readResponse;

  private RegisterExchange(
      Kind kind, String key, String expected, String value, boolean createIfAbsent) {
    this.kind = kind;
    this.key = key;
    this.expected = expected;
    this.value = value;
    this.createIfAbsent = createIfAbsent;
  }

  static RegisterExchange of(Message request) throws MalformedException {
    return switch (request.type()) {
      case "read" -> new RegisterExchange(Kind.READ, request.field("key"), UNUSED, UNUSED, false);
      case "write" ->
          new RegisterExchange(
              Kind.WRITE, request.field("key"), UNUSED, request.field("value"), false);
      case "cas" ->
          new RegisterExchange(
              Kind.CAS,
              request.field("key"),
              request.field("from"),
              request.field("to"),
              request.flag("create_if_not_exists"));
      default -> throw new IllegalArgumentException("no exchange: " + request);
    };
  }

  @Override
  public List<ByteBuffer> first() {
    return switch (kind) {
      case READ -> List.of(Command.get(0, key));
      case WRITE -> List.of(Command.put(0, key, value));
      case CAS -> swap(expected);
    };
  }

  private List<ByteBuffer> swap(@Nullable String from) {
    return List.of(
        Command.compareAndSet(2 * attempt, key, from, value), Command.get(2 * attempt + 1, key));
  }

  @Override
  public Step answered(ByteBuffer answer) {
    int sequence = ClientFrame.sequence(answer, 0);
    if (sequence / 2 != attempt) {
      return WAIT; // the follow-up read of an earlier attempt
    }
    if (sequence % 2 == 1) {
      readResponse = answer;
      return casFailed ? resolveCasFailure(answer) : WAIT;
    }
    int code = ClientFrame.command(answer, 0);
    return switch (code) {
      case ClientAnswer.OK -> end(new Answer.Done(kind == Kind.WRITE ? "write_ok" : "cas_ok"));
      case ClientAnswer.VALUE -> end(new Answer.Value(Command.payload(answer)));
      case ClientAnswer.NOT_FOUND -> fail(ErrorCode.KEY_DOES_NOT_EXIST, noValue());
      case ClientAnswer.CAS_FAILED -> {
        casFailed = true;
        yield readResponse == null ? WAIT : resolveCasFailure(readResponse);
      }
      default -> Exchange.failed(answer, kind != Kind.READ);
    };
  }

  /** Determines from the follow-up read why the compare-and-set failed. */
  private Step resolveCasFailure(ByteBuffer seen) {
    return switch (ClientFrame.command(seen, 0)) {
      case ClientAnswer.VALUE -> {
        String found = Command.payload(seen);
        String difference = "the value is " + found + ", not " + expected;
        yield found.equals(expected)
            ? tryAgain(expected)
            : fail(ErrorCode.PRECONDITION_FAILED, difference);
      }
      case ClientAnswer.NOT_FOUND ->
          createIfAbsent ? tryAgain(null) : fail(ErrorCode.KEY_DOES_NOT_EXIST, noValue());
      default -> Exchange.failed(seen, false);
    };
  }

  private Step tryAgain(@Nullable String from) {
    attempt++;
    casFailed = false;
    readResponse = null;
    return attempt < MAX_ATTEMPTS
        ? new Step.Send(swap(from))
        : fail(ErrorCode.TEMPORARILY_UNAVAILABLE, "the key changes all the time");
  }

  private String noValue() {
    return "the key " + key + " has no value";
  }

  private static Step fail(ErrorCode code, String text) {
    return end(new Answer.Failed(code, text));
  }

  private static Step end(Answer answer) {
    return new Step.End(answer);
  }
}
