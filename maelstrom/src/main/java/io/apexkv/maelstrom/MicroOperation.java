package io.apexkv.maelstrom;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import java.util.List;

/**
 * One operation of a {@code txn}: {@code ["r", key, null]}, {@code ["w", key, value]} or {@code
 * ["append", key, element]}.
 *
 * <p>A key stores the value that was written last, if any, and then a line for each element that
 * was appended. So the kernel can append without knowing JSON.
 *
 * @param function its name, in canonical text like key and value
 * @param kind of the clause that carries it out
 */
record MicroOperation(String function, ClauseKind kind, String key, String value) {

  /** Separates these keys from lin-kv's keys, whose cas compares the stored text. */
  private static final String KEY_PREFIX = "txn:";

  /** Never occurs in canonical JSON. */
  private static final String ELEMENT_SEPARATOR = "\n";

  /** Reads an operation that is given in canonical text. */
  static MicroOperation parse(String canonical) throws MalformedException {
    List<String> parts = CanonicalJson.elements(canonical);
    ClauseKind kind =
        switch (parts.size() == 3 ? parts.getFirst() : "") {
          case "\"r\"" -> ClauseKind.GET;
          case "\"w\"" -> ClauseKind.PUT;
          case "\"append\"" -> ClauseKind.APPEND;
          default ->
              throw new MalformedException(
                  "expected [\"r\", key, null], [\"w\", key, value] or [\"append\", key, element],"
                      + " but got "
                      + CanonicalJson.start(canonical));
        };
    return new MicroOperation(parts.get(0), kind, parts.get(1), parts.get(2));
  }

  /** The operation as a part of a {@link Command#transaction}. */
  byte[] clause() {
    String text =
        switch (kind) {
          case PUT -> value;
          case APPEND -> ELEMENT_SEPARATOR + value;
          default -> "";
        };
    return Command.clause(kind, KEY_PREFIX + key, text);
  }

  /**
   * The operation in JSON, as the answer has it.
   *
   * @param stored what a read has found; null if nothing
   */
  String completed(@Nullable String stored) {
    String reported = kind != ClauseKind.GET ? value : stored == null ? "null" : json(stored);
    return "[" + function + "," + key + "," + reported + "]";
  }

  /** Appends continue a list that was written. Any other written value is the first element. */
  private static String json(String stored) {
    int end = stored.indexOf(ELEMENT_SEPARATOR);
    if (end < 0) {
      return stored;
    }
    String written =
        stored.startsWith("[") ? stored.substring(1, end - 1) : stored.substring(0, end);
    String appended = stored.substring(end + 1).replace(ELEMENT_SEPARATOR, ",");
    return "[" + (written.isEmpty() ? appended : written + "," + appended) + "]";
  }
}
