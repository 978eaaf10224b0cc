package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/**
 * The text protocol: PING, GET, SET, DEL, KEYS and SELECT, in lines that end with a line feed
 * alone.
 */
final class TextCommands {

  /** A value that Redis would read as a shorter one with options of SET. */
  private static final Pattern WITH_OPTIONS =
      Pattern.compile(
          "(?is) *+(\\S++|\".*\"|'.*')( ++(NX|XX|GET|KEEPTTL|[EP]X(AT)? ++\\d++)){1,4} *+");

  private TextCommands() {}

  /**
   * Splits a line into its command, its key, and all that follows the space behind the key.
   *
   * @param length of the line without its end
   */
  static void split(ByteBuffer line, int offset, int length, RedisWords words) {
    words.begin(line);
    int end = offset + length;
    int at = skipSpaces(line, offset, end);
    while (at < end) {
      int begin = at;
      while (at < end && line.get(at) != ' ') {
        at++;
      }
      words.add(begin, at - begin);
      if (words.count() == 2) {
        if (words.is(0, "SET") ? at < end : skipSpaces(line, at, end) < end) {
          words.add(at + 1, end - at - 1);
        }
        return;
      }
      at = skipSpaces(line, at, end);
    }
  }

  private static int skipSpaces(ByteBuffer line, int from, int end) {
    int at = from;
    while (at < end && line.get(at) == ' ') {
      at++;
    }
    return at;
  }

  /** Sends the request of a valid GET, SET or DEL. False for any other line. */
  static boolean request(RedisWords words, Conversation talk) {
    RequestFrame frame = talk.port.frame;
    ReplyForm form;
    if (words.count() == 2 && words.is(0, "GET")) {
      frame.begin(ClientCommand.GET).putString(words, 1);
      form = ReplyForm.TEXT_VALUE;
    } else if (words.count() == 3 && words.is(0, "SET") && !hasOptions(words)) {
      frame.begin(ClientCommand.PUT).putString(words, 1).putString(words, 2);
      form = ReplyForm.TEXT_OK;
    } else if (words.count() == 2 && words.is(0, "DEL")) {
      frame.begin(ClientCommand.DEL).putString(words, 1);
      form = talk.isInQuorumKeyspace() ? ReplyForm.TEXT_OK : ReplyForm.TEXT_DELETED;
    } else {
      return false;
    }
    talk.pipeline(form, /* copiesValue= */ false);
    return true;
  }

  private static boolean hasOptions(RedisWords set) {
    int end = set.offset(2) + set.length(2);
    for (int at = set.offset(2); at < end; at++) {
      if (set.buffer().get(at) == ' ') {
        return WITH_OPTIONS.matcher(set.text(2, set.length(2))).matches();
      }
    }
    return false;
  }

  static boolean isPing(RedisWords words) {
    return words.count() == 1 && words.is(0, "PING");
  }

  static boolean isSelect(RedisWords words) {
    return words.count() == 2 && words.is(0, "SELECT");
  }

  /**
   * The errand of KEYS, the only command that is left.
   *
   * @throws RedisError if the line is something else
   */
  static Errand keys(RedisWords words, Conversation talk) {
    if (words.count() == 3 && words.is(0, "SET")) {
      throw RedisError.failed(
          "this value ends with options of Redis' SET, which the text protocol does not have. End"
              + " the line with CR LF; then they apply, unless they are inside quotes");
    }
    if (words.count() > 2 || !words.is(0, "KEYS")) {
      throw RedisError.failed(
          "expected PING, GET key, SET key value, DEL key, KEYS [prefix] or SELECT keyspace; for a"
              + " command of Redis, end the line with CR LF");
    }
    return KeyListing.text(talk, words.count() == 2 ? words.bytes(1) : new byte[0]);
  }
}
