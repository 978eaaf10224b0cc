package io.apexkv.server.protocol.redis;

import io.apexkv.server.protocol.codec.Codec;

/**
 * Detects {@code redis-cli --pipe} with a file whose lines end with a bare LF. ApexKV would parse
 * those lines as its text protocol: options and quotes would become part of values, and redis-cli
 * could not read the replies.
 *
 * <p>The signature is the ECHO that redis-cli sends after the file. So before the first text line
 * runs, a suspect connection gets a moment to send the rest.
 */
final class RedisPipeDetector {

  /** The result of {@link #detect}. */
  enum Finding {
    WAIT,
    TEXT,
    PIPE
  }

  static final String ERROR_MESSAGE =
      "a line ends with LF alone, which is ApexKV's text protocol; nothing from there on has run."
          + " For redis-cli --pipe, end lines with CR LF: sed 's/$/\\r/' FILE | redis-cli --pipe";

  private static final String ECHO = "\r\n*2\r\n$4\r\nECHO\r\n$20\r\n";

  /** The length of the ECHO command, with its 20 random bytes and their CR LF. */
  static final int ECHO_BYTES = ECHO.length() + 22;

  private static final int IDLE_POLLS = 6;

  /** The limit of polls in which fewer than {@link #BULK_BYTES} arrive. */
  private static final int MAX_SLOW_POLLS = 60;

  private static final int BULK_BYTES = 32 << 10;

  private int seenBytes;
  private int idlePolls;
  private int slowPolls;

  /**
   * Looks at the input, which begins with a line of text. It may move the input's bytes.
   *
   * @param isDoubtful whether more follows the line, or Redis would read it in another way
   */
  Finding detect(Codec.Received in, Codec.RequestSink to, boolean isDoubtful) {
    to.readAhead();
    if (endsWithEcho(in)) {
      return Finding.PIPE;
    }
    idlePolls = in.size() == seenBytes ? idlePolls + 1 : 0;
    slowPolls += in.size() - seenBytes < BULK_BYTES ? 1 : 0;
    seenBytes = in.size();
    boolean waits = isDoubtful && idlePolls < IDLE_POLLS && slowPolls <= MAX_SLOW_POLLS;
    return waits && to.napForBytes() ? Finding.WAIT : Finding.TEXT;
  }

  private static boolean endsWithEcho(Codec.Received in) {
    int first = in.size() - ECHO_BYTES;
    for (int i = 0; first > 0 && i < ECHO.length(); i++) {
      if (in.byteAt(first + i) != ECHO.charAt(i)) {
        return false;
      }
    }
    return first > 0;
  }

  /** Whether a line of text has a quote, or a SET's value has a space. */
  static boolean isAmbiguous(RedisWords line) {
    for (int word = 1; word < line.count(); word++) {
      String text = line.text(word, CommandFramer.MOST_LINE_BYTES);
      if (text.chars().anyMatch(each -> each == ' ' || each == '"' || each == '\'')) {
        return true;
      }
    }
    return false;
  }
}
