package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * A parsed operation on one key: where its parts are in the buffer that it was parsed from. One
 * instance is used again and again; it is valid as long as that buffer's content is.
 *
 * <pre>
 *   GET, GET_ITEM, DEL   key
 *   PUT                  key, value
 *   CAS                  key, expectation u8, [expected or version u64], value
 * </pre>
 *
 * where each part is a u32 length and that many bytes.
 */
public final class Operation {

  /** Longest key, in bytes. */
  public static final int MAX_KEY_BYTES = 4096;

  /** What a CAS can expect of its key, besides its absence (0). */
  public static final int EXPECTS_VALUE = 1;

  /** The log index at which the value was set. */
  public static final int EXPECTS_VERSION = 2;

  private int code;
  private int keyOffset;
  private int keyLength;
  private int valueOffset;
  private int valueLength;
  private boolean expectedPresent;
  private long expectedVersion;
  private int expectedOffset;
  private int expectedLength;

  private int position;
  private int end;
  private int partLength;

  /**
   * Parses the parts of an operation, which must fill the range exactly.
   *
   * @param code one of {@link ClientCommand}'s GET, GET_ITEM, PUT, DEL, CAS
   * @param maxValueBytes longest value and expected value
   * @return null if it is well formed, else the whole message of an error for the client
   */
  public @Nullable String parse(
      int code, ByteBuffer buffer, int offset, int length, int maxValueBytes) {
    this.code = code;
    position = offset;
    end = offset + length;
    expectedPresent = false;
    expectedVersion = 0;
    expectedLength = 0;
    valueLength = 0;
    if (!part(buffer)) {
      return "MALFORMED: the key's length runs past the payload";
    }
    keyOffset = position - partLength;
    keyLength = partLength;
    if (keyLength == 0) {
      return "MALFORMED: a key has 1 to 4096 bytes, this one has none";
    }
    if (keyLength > MAX_KEY_BYTES) {
      return "TOO_LARGE: a key has 1 to 4096 bytes, this one has " + keyLength;
    }
    if (RevisionKeys.isReserved(buffer, keyOffset, keyLength)) {
      return RevisionKeys.REFUSAL;
    }
    if (HiddenKeys.isReserved(buffer, keyOffset, keyLength)) {
      return HiddenKeys.TXN_RECORD_REFUSAL;
    }
    if (code == ClientCommand.CAS) {
      String refusal = parseExpected(buffer, maxValueBytes);
      if (refusal != null) {
        return refusal;
      }
    }
    if (stores()) {
      if (!part(buffer)) {
        return "MALFORMED: the value's length runs past the payload";
      }
      valueOffset = position - partLength;
      valueLength = partLength;
      if (valueLength > maxValueBytes) {
        return "TOO_LARGE: a value has at most "
            + maxValueBytes
            + " bytes, this one has "
            + valueLength;
      }
    }
    return position == end
        ? null
        : "MALFORMED: " + (end - position) + " bytes follow the last field";
  }

  private @Nullable String parseExpected(ByteBuffer buffer, int maxValueBytes) {
    if (position == end) {
      return "MALFORMED: a CAS says what is expected (0, 1 or 2) after its key";
    }
    int expectation = buffer.get(position++) & 0xFF;
    if (expectation > EXPECTS_VERSION) {
      return "MALFORMED: a CAS says 0 (absent), 1 (a value follows) or 2 (a version follows) after"
          + " its key, not "
          + expectation;
    }
    if (expectation == EXPECTS_VERSION) {
      return parseVersion(buffer);
    }
    if (expectation == EXPECTS_VALUE) {
      if (!part(buffer)) {
        return "MALFORMED: the expected value's length runs past the payload";
      }
      expectedPresent = true;
      expectedOffset = position - partLength;
      expectedLength = partLength;
      if (expectedLength > maxValueBytes) {
        return "TOO_LARGE: a value has at most "
            + maxValueBytes
            + " bytes, the expected one has "
            + expectedLength;
      }
    }
    return null;
  }

  private @Nullable String parseVersion(ByteBuffer buffer) {
    if (end - position < 8) {
      return "MALFORMED: the expected version runs past the payload";
    }
    expectedVersion = buffer.getLong(position);
    position += 8;
    expectedPresent = true;
    return expectedVersion > 0 ? null : "MALFORMED: a version is 1 or more, not " + expectedVersion;
  }

  /** Steps over a length and its bytes, if both are there. */
  private boolean part(ByteBuffer buffer) {
    if (end - position < 4) {
      return false;
    }
    int length = buffer.getInt(position);
    if (length < 0 || length > end - position - 4) {
      return false;
    }
    position += 4 + length;
    partLength = length;
    return true;
  }

  /** One of {@link ClientCommand}'s GET, GET_ITEM, PUT, DEL, CAS. */
  public int code() {
    return code;
  }

  /** Whether an operation may change its key, and so needs an entry in the log. */
  public static boolean isWrite(int code) {
    return code == ClientCommand.PUT || code == ClientCommand.DEL || code == ClientCommand.CAS;
  }

  /** Whether it ends with a value that may be stored. */
  public boolean stores() {
    return code == ClientCommand.PUT || code == ClientCommand.CAS;
  }

  public int keyOffset() {
    return keyOffset;
  }

  /** 1 to {@link #MAX_KEY_BYTES}. */
  public int keyLength() {
    return keyLength;
  }

  public int valueOffset() {
    return valueOffset;
  }

  public int valueLength() {
    return valueLength;
  }

  /** Of a CAS: whether the key must be present; if not, it must be absent. */
  public boolean expectedPresent() {
    return expectedPresent;
  }

  /** Of a CAS: the version that the key must have, or 0 if it must hold the expected value. */
  public long expectedVersion() {
    return expectedVersion;
  }

  public int expectedOffset() {
    return expectedOffset;
  }

  public int expectedLength() {
    return expectedLength;
  }
}
