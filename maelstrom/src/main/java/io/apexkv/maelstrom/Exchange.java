package io.apexkv.maelstrom;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One request of a client: the kernel's commands for it, and the answer to the client.
 *
 * <p>A command that may change something is sent again only if the last attempt certainly changed
 * nothing. So a request takes effect at most once.
 */
sealed interface Exchange permits RegisterExchange, TransactionExchange {

  /** The kernel refuses less than this. But a much longer request would not fit into a frame. */
  int MOST_REQUEST_BYTES = ClientFrame.MAX_PAYLOAD_BYTES / 4;

  /** What happens next. */
  sealed interface Step {
    /** The kernel gets commands, perhaps none: an answer is still under way. */
    record Send(List<ByteBuffer> frames) implements Step {}

    /** The client gets its answer. */
    record End(Answer answer) implements Step {}
  }

  /** Whether a request of this type is an exchange. */
  static boolean isAskedBy(String type) {
    return switch (type) {
      case "read", "write", "cas", "txn" -> true;
      default -> false;
    };
  }

  /**
   * The exchange that a request asks for.
   *
   * @throws MalformedException if a field is missing or wrong
   */
  static Exchange of(Message request) throws MalformedException {
    long bytes = request.body().values().stream().mapToLong(String::length).sum();
    if (bytes > MOST_REQUEST_BYTES) {
      throw new MalformedException(
          "a request has at most " + MOST_REQUEST_BYTES + " bytes, this one has " + bytes);
    }
    return request.type().equals("txn")
        ? TransactionExchange.of(request)
        : RegisterExchange.of(request);
  }

  /** The first commands. */
  List<ByteBuffer> first();

  /** What follows from an answer of the kernel. */
  Step answered(ByteBuffer answer);

  /**
   * What follows from an answer that tells of no success.
   *
   * @param mayHaveChanged whether the command that it answers is one that changes something
   */
  static Step failed(ByteBuffer answer, boolean mayHaveChanged) {
    int code = ClientFrame.command(answer, 0);
    String message =
        code == ClientAnswer.ERROR
            ? Command.payload(answer)
            : "the kernel's answer is of kind " + code;
    ErrorCode error = ErrorCode.of(message);
    boolean harmless = error == ErrorCode.CRASH && !mayHaveChanged;
    return new Step.End(
        new Answer.Failed(harmless ? ErrorCode.TEMPORARILY_UNAVAILABLE : error, message));
  }
}
