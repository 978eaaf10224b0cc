package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes the encoded dumps of other tools, which an import would otherwise store as text. It
 * never decodes on a guess, because a word such as "blue" is valid Base64 too. If a record's fields
 * identify the tool, the import stops. If only the content looks encoded, the import warns.
 */
final class DumpDetector {
  private static final Pattern READABLE = Pattern.compile("[\\s[^\\p{C}\uFFFD]]+");
  private static final Pattern HEX = Pattern.compile("(0x|\\\\x)\\p{XDigit}+");

  /** A DUMP payload ends with a two-byte RDB version and an eight-byte checksum. */
  private static final int REDIS_FOOTER_BYTES = 10;

  private final Column keys = new Column();
  private final Column values = new Column();

  /** What all keys, or all values, have had in common so far. */
  private static final class Column {
    private boolean isBase64 = true;
    private boolean isHex = true;
    private boolean isEmpty = true;

    /** Whether some Base64 was padded or decoded to text, which is rare for plain words. */
    private boolean hasEvidence;

    private boolean hasRedisPayload;

    void add(String text) {
      if (text.isEmpty()) {
        return;
      }
      isEmpty = false;
      isHex = isHex && HEX.matcher(text).matches();
      byte[] bytes = isBase64 ? decode(text) : null;
      isBase64 = bytes != null;
      if (bytes != null) {
        hasRedisPayload |= isRedisPayload(bytes);
        hasEvidence =
            hasEvidence
                || hasRedisPayload
                || text.endsWith("=")
                || READABLE.matcher(new String(bytes, UTF_8)).matches();
      }
    }

    boolean looksEncoded() {
      return !isEmpty && (isHex || (isBase64 && hasEvidence));
    }
  }

  /**
   * Inspects a record before it is stored.
   *
   * @throws UserMistake if it is a record of a known encoded dump
   */
  void inspect(String place, JsonLineFields fields) {
    String value = fields.peek("value");
    keys.add(fields.peek("key"));
    values.add(value);
    if (fields.hasAny("create_revision", "mod_revision", "createRevision", "modRevision")
        && !keys.isEmpty
        && keys.isBase64
        && values.isBase64) {
      throw refusal(
          place,
          "a dump of etcd, whose keys and values are Base64",
          "To decode it, add --format etcd.");
    }
    boolean mayBeEncoded = !value.isEmpty() && values.isBase64;
    if ((mayBeEncoded && fields.hasAny("flags"))
        || (fields.hasAny("Key") && fields.hasAny("Flags", "ModifyIndex"))) {
      throw refusal(
          place, "a dump of Consul, whose values are Base64", "To decode it, add --format consul.");
    }
    if (mayBeEncoded && values.hasRedisPayload && fields.hasAny("ttl", "pttl", "type", "db")) {
      throw refusal(
          place,
          "the output of Redis' DUMP command",
          "Restore it into Redis, and import from redis://HOST:PORT.");
    }
    if (!value.isEmpty()
        && (fields.peek("base64").equals("true")
            || fields.peek("encoding").equalsIgnoreCase("base64"))) {
      throw refusal(
          place,
          "a record with a Base64 value",
          "To decode it, rename \"value\" to \"valueBase64\".");
    }
  }

  /** A warning if all keys or all values looked encoded. */
  Optional<String> warning() {
    if (!keys.looksEncoded() && !values.looksEncoded()) {
      return Optional.empty();
    }
    String field = keys.looksEncoded() ? "key" : "value";
    return Optional.of(
        "every %s looks like Base64 or hex, but was read as text; Base64 is decoded in \"keyBase64\" and \"valueBase64\", and --format apexkv hides this warning"
            .formatted(field));
  }

  private static UserMistake refusal(String place, String what, String remedy) {
    return new UserMistake(
        place + " looks like " + what + ".",
        remedy + " To store the text as it is, add --format apexkv.");
  }

  /** Null unless an encoder would write this text, apart from line breaks. */
  private static byte @Nullable [] decode(String text) {
    String joined = text.replace("\n", "").replace("\r", "");
    try {
      byte[] bytes = Base64.getDecoder().decode(joined);
      return Base64.getEncoder().encodeToString(bytes).equals(joined) ? bytes : null;
    } catch (IllegalArgumentException notBase64) {
      return null;
    }
  }

  /** A payload begins with its type, which is 0 for a string. */
  private static boolean isRedisPayload(byte[] bytes) {
    int footer = bytes.length - REDIS_FOOTER_BYTES;
    return footer > 1 && bytes[0] == 0 && bytes[footer] > 0 && bytes[footer + 1] == 0;
  }
}
