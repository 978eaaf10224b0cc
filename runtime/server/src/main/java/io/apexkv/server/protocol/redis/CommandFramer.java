package io.apexkv.server.protocol.redis;

import io.apexkv.server.protocol.codec.Codec;

/**
 * Finds the end of a connection's next command: an array of bulk strings, or a line. It goes on
 * where it stopped, so a command that comes byte by byte costs no more than its length. A declared
 * length reserves no memory.
 */
final class CommandFramer {

  /** Answer of {@link #length}: more bytes have to come. */
  static final int INCOMPLETE = 0;

  /** Most bytes of an array with its strings. */
  static final int MOST_BYTES = 16 << 20;

  /** Most strings of an array. */
  static final int MOST_WORDS = 1 << 19;

  /** Most bytes of a line with its end, as in Redis. */
  static final int MOST_LINE_BYTES = 64 << 10;

  /** Redis itself refuses a longer string, in the same words. */
  private static final int REDIS_MOST_BYTES = 512 << 20;

  private static final int MOST_DIGITS = 18;
  private static final int NO_HEAD_YET = -1;
  private static final String INVALID_COUNT = "invalid multibulk length";
  private static final String INVALID_LENGTH = "invalid bulk length";

  /** The bytes before this one are valid. */
  private int at;

  private int wordsLeft = NO_HEAD_YET;
  private int words;

  /** What {@link #readNumber} found, and where the bytes behind its line begin. */
  private long number;

  private int behindNumber;

  /**
   * The bytes of the first command, or {@link #INCOMPLETE}. The answer stays until {@link #reset}.
   *
   * @param in at least one byte
   * @throws RedisError if the bytes are no command; then nobody can find the next one
   */
  int length(Codec.Received in) {
    return in.byteAt(0) == '*' ? arrayLength(in) : lineLength(in);
  }

  /** The strings that the first command has declared; 0 for a line. */
  int words() {
    return words;
  }

  /** The command was taken from the input. */
  void reset() {
    at = 0;
    words = 0;
    wordsLeft = NO_HEAD_YET;
  }

  private int lineLength(Codec.Received in) {
    int end = Math.min(in.size(), MOST_LINE_BYTES);
    for (; at < end; at++) {
      if (in.byteAt(at) == '\n') {
        return at + 1;
      }
    }
    if (at == MOST_LINE_BYTES) {
      throw invalid("too big inline request");
    }
    return INCOMPLETE;
  }

  private int arrayLength(Codec.Received in) {
    if (wordsLeft == NO_HEAD_YET) {
      if (!readNumber(in, 1, INVALID_COUNT)) {
        return INCOMPLETE;
      }
      if (number > MOST_WORDS) {
        throw invalid(INVALID_COUNT + "; a command has at most " + MOST_WORDS + " words");
      }
      words = (int) Math.max(0, number);
      wordsLeft = words;
      at = behindNumber;
    }
    for (; wordsLeft > 0; wordsLeft--) {
      if (!passString(in)) {
        return INCOMPLETE;
      }
    }
    return at;
  }

  private boolean passString(Codec.Received in) {
    if (at == in.size()) {
      return false;
    }
    if (in.byteAt(at) != '$') {
      throw invalid("expected '$', got '" + (char) in.byteAt(at) + "'");
    }
    if (!readNumber(in, at + 1, INVALID_LENGTH)) {
      return false;
    }
    if (number < 0 || number > REDIS_MOST_BYTES) {
      throw invalid(INVALID_LENGTH);
    }
    if (behindNumber + number + 2 > MOST_BYTES) {
      throw invalid(INVALID_LENGTH + "; a command has at most 16 MiB");
    }
    int end = behindNumber + (int) number + 2;
    if (end > in.size()) {
      return false;
    }
    if (in.byteAt(end - 2) != '\r' || in.byteAt(end - 1) != '\n') {
      throw invalid(INVALID_LENGTH);
    }
    at = end;
    return true;
  }

  /** Reads digits and CR LF; false if they are not all there yet. */
  private boolean readNumber(Codec.Received in, int from, String problem) {
    int size = in.size();
    boolean isNegative = from < size && in.byteAt(from) == '-';
    int first = isNegative ? from + 1 : from;
    long digits = 0;
    for (int i = first; i < size; i++) {
      int each = in.byteAt(i);
      if (each >= '0' && each <= '9' && i - first < MOST_DIGITS) {
        digits = 10 * digits + each - '0';
        continue;
      }
      if (each != '\r' || i == first || (i + 1 < size && in.byteAt(i + 1) != '\n')) {
        throw invalid(problem);
      }
      if (isNegative && digits == 0) {
        throw invalid(problem);
      }
      number = isNegative ? -digits : digits;
      behindNumber = i + 2;
      return behindNumber <= size;
    }
    return false;
  }

  /** The error for bytes that break the protocol. */
  static RedisError invalid(String problem) {
    return RedisError.failed("Protocol error: " + problem);
  }
}
