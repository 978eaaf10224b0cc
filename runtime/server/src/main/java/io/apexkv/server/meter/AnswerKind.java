package io.apexkv.server.meter;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.KeyspaceFrames;
import java.nio.ByteBuffer;

/** How a request ended. */
public enum AnswerKind {
  OK,
  NOT_FOUND,
  CAS_FAILED,
  REDIRECT,
  /** An error: the request was not applied. */
  FAILED,
  /** An error: the request may have been applied. */
  UNKNOWN;

  private static final ErrorWord[] WORDS = ErrorWord.values();
  private static final int MESSAGE_OFFSET = ClientFrame.HEADER_BYTES + Integer.BYTES;
  private static final int FLAGS_OFFSET = ClientFrame.HEADER_BYTES + KeyspaceFrames.FLAGS_AT;

  /** Whether the request was carried out, whatever it found. */
  public boolean isServed() {
    return this == OK || this == NOT_FOUND || this == CAS_FAILED;
  }

  static AnswerKind of(boolean isToGet, ByteBuffer frame, int offset, int length) {
    return switch (ClientFrame.command(frame, offset)) {
      case ClientAnswer.NOT_FOUND -> NOT_FOUND;
      case ClientAnswer.STAMPED ->
          isToGet && (frame.get(offset + FLAGS_OFFSET) & KeyspaceFrames.FOUND) == 0
              ? NOT_FOUND
              : OK;
      case ClientAnswer.CAS_FAILED -> CAS_FAILED;
      case ClientAnswer.REDIRECT -> REDIRECT;
      case ClientAnswer.ERROR -> ofError(frame, offset + MESSAGE_OFFSET, offset + length);
      default -> OK;
    };
  }

  /** {@link ErrorWord#of} would allocate, and an overloaded node answers very many errors. */
  private static AnswerKind ofError(ByteBuffer frame, int from, int end) {
    for (ErrorWord word : WORDS) {
      if (!word.failed() && beginsWith(frame, from, end, word.name())) {
        return UNKNOWN;
      }
    }
    return FAILED;
  }

  private static boolean beginsWith(ByteBuffer frame, int from, int end, String word) {
    for (int i = 0; i < word.length(); i++) {
      if (from + i >= end || frame.get(from + i) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }
}
