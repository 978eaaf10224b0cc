package io.apexkv.server.protocol;

/**
 * Recognises {@code redis-cli --pipe} with a file whose lines end with LF alone. Here these are
 * lines of the text protocol. So options and quotes would become part of values, and redis-cli
 * could not read the replies.
 *
 * <p>It is known by the ECHO that it sends behind the file. So before the first line of text runs,
 * a connection that looks like this gets a moment to send the rest.
 */
final class PipeOfLines {

  /** What {@link #look} finds. */
  enum Finding {
    WAIT,
    TEXT,
    PIPE
  }

  static final String SENTENCE =
      "a line ends with LF alone, which is ApexKV's text protocol; nothing from there on has run."
          + " For redis-cli --pipe, end lines with CR LF: sed 's/$/\\r/' FILE | redis-cli --pipe";

  private static final String ECHO = "\r\n*2\r\n$4\r\nECHO\r\n$20\r\n";

  /** With its 20 random bytes and their CR LF. */
  static final int ECHO_BYTES = ECHO.length() + 22;

  private static final int QUIET_NAPS = 6;

  /** Naps in which a file does not pour in. */
  private static final int MOST_SLOW_NAPS = 60;

  private static final int POURING_BYTES = 32 << 10;

  private int seenBytes;
  private int quietNaps;
  private int slowNaps;

  /**
   * Looks at the input, which begins with a line of text. It may move the input's bytes.
   *
   * @param isDoubtful whether more follows the line, or Redis would read it in another way
   */
  Finding look(Codec.Received in, Codec.RequestSink to, boolean isDoubtful) {
    to.readAhead();
    if (endsWithEcho(in)) {
      return Finding.PIPE;
    }
    quietNaps = in.size() == seenBytes ? quietNaps + 1 : 0;
    slowNaps += in.size() - seenBytes < POURING_BYTES ? 1 : 0;
    seenBytes = in.size();
    boolean waits = isDoubtful && quietNaps < QUIET_NAPS && slowNaps <= MOST_SLOW_NAPS;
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
