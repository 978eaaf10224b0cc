package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * A parsed payload of SCAN. One instance is used again and again.
 *
 * <pre>
 *   group u64 · options u8 · limit u32 · prefix · from · to · with ATOMIC: continuation
 * </pre>
 *
 * <p>It asks for the keys that begin with {@code prefix}, are at least {@code from}, and are below
 * {@code to}. An empty string sets no bound. Parsing turns the three into two: {@link #lower} and
 * {@link #upper}.
 */
public final class ScanRange {

  /** Option: the highest key comes first. */
  public static final int BACKWARDS = 1;

  /** Option: each key comes with its version, creation and value. */
  public static final int VALUES = 2;

  /** Option: all pages together show one moment. Each row ends with a TTL in ms, or a code. */
  public static final int ATOMIC = 4;

  /** Option of an atomic scan's page: all earlier rows are void. */
  public static final int RESTART = 8;

  /** Option of an atomic scan's page: its rows are changes. Other rows come in key order. */
  public static final int CHANGES = 16;

  /** Code of a row: the key has no TTL. */
  public static final long NO_TTL = -1;

  /** Code of a row: the key was removed. */
  public static final long REMOVED = -2;

  /** What stands before the three strings. */
  public static final int FIXED_BYTES = 13;

  /** What stands before the keys of a PAGE: index u64 · options u8 · count u32. */
  public static final int PAGE_HEAD_BYTES = 13;

  /** The most keys that a node looks at for one page. */
  public static final int MOST_KEYS = 512;

  private final ByteBuffer lower = ByteBuffer.allocate(Operation.MAX_KEY_BYTES);
  private final ByteBuffer upper = ByteBuffer.allocate(Operation.MAX_KEY_BYTES);
  private int lowerLength;
  private int upperLength;
  private int options;
  private int limit;

  // The payload that was parsed.
  private ByteBuffer source = lower;
  private int sourceOffset;
  private int continuationAt;

  /** Nothing is parsed yet. */
  public ScanRange() {}

  /**
   * Parses a payload, which must fill the range exactly.
   *
   * @return null if it is well formed, else the whole message of an error for the client
   */
  public @Nullable String parse(ByteBuffer buffer, int offset, int length) {
    if (length < FIXED_BYTES) {
      return "MALFORMED: a SCAN has group, options, limit, prefix, from and to";
    }
    options = buffer.get(offset + Long.BYTES) & 0xFF;
    if ((options & ~(BACKWARDS | VALUES | ATOMIC)) != 0 || (isAtomic() && isBackwards())) {
      return "UNSUPPORTED: the options of SCAN are 2 (values), and 1 (backwards) or 4 (atomic)";
    }
    int wanted = buffer.getInt(offset + Long.BYTES + 1);
    limit = wanted <= 0 ? MOST_KEYS : Math.min(wanted, MOST_KEYS);
    int end = offset + length;
    int prefix = offset + FIXED_BYTES;
    String problem = problem("prefix", buffer, prefix, end);
    if (problem != null) {
      return problem;
    }
    int from = behind(buffer, prefix);
    problem = problem("from", buffer, from, end);
    if (problem != null) {
      return problem;
    }
    int to = behind(buffer, from);
    problem = problem("to", buffer, to, end);
    if (problem != null) {
      return problem;
    }
    source = buffer;
    sourceOffset = offset;
    continuationAt = behind(buffer, to);
    if (isAtomic()) {
      if (end - continuationAt < Integer.BYTES || behind(buffer, continuationAt) != end) {
        return "MALFORMED: an atomic SCAN ends with a continuation, which is empty at first";
      }
    } else if (behind(buffer, to) != end) {
      return "MALFORMED: " + (end - behind(buffer, to)) + " bytes follow the last field";
    }
    beginWith(buffer, prefix + Integer.BYTES, buffer.getInt(prefix));
    raiseLower(buffer, from + Integer.BYTES, buffer.getInt(from));
    reduceUpper(buffer, to + Integer.BYTES, buffer.getInt(to));
    return null;
  }

  /** The range of these strings, which are not too long. */
  public static ScanRange of(byte[] prefix, byte[] from, byte[] to) {
    ScanRange range = new ScanRange();
    range.beginWith(ByteBuffer.wrap(prefix), 0, prefix.length);
    range.raiseLower(ByteBuffer.wrap(from), 0, from.length);
    range.reduceUpper(ByteBuffer.wrap(to), 0, to.length);
    return range;
  }

  private static @Nullable String problem(String name, ByteBuffer buffer, int string, int end) {
    int room = end - string - Integer.BYTES;
    int length = room < 0 ? -1 : buffer.getInt(string);
    if (length < 0 || length > room) {
      return "MALFORMED: the length of '" + name + "' runs past the payload";
    }
    return length > Operation.MAX_KEY_BYTES
        ? "TOO_LARGE: '" + name + "' has at most 4096 bytes, this one has " + length
        : null;
  }

  private static int behind(ByteBuffer buffer, int string) {
    return string + Integer.BYTES + buffer.getInt(string);
  }

  /** The keys with a prefix end where its last byte is one higher; a byte 0xFF carries over. */
  private void beginWith(ByteBuffer buffer, int prefix, int length) {
    Bytes.copy(buffer, prefix, lower, 0, length);
    Bytes.copy(buffer, prefix, upper, 0, length);
    lowerLength = length;
    upperLength = length;
    while (upperLength > 0 && upper.get(upperLength - 1) == (byte) 0xFF) {
      upperLength--;
    }
    if (upperLength > 0) {
      upper.put(upperLength - 1, (byte) (upper.get(upperLength - 1) + 1));
    }
  }

  /** Leaves out the keys below this one. */
  public void raiseLower(ByteBuffer buffer, int from, int length) {
    if (!isBelow(buffer, from, length)) {
      Bytes.copy(buffer, from, lower, 0, length);
      lowerLength = length;
    }
  }

  private void reduceUpper(ByteBuffer buffer, int to, int length) {
    if (length > 0 && !isAbove(buffer, to, length)) {
      Bytes.copy(buffer, to, upper, 0, length);
      upperLength = length;
    }
  }

  /**
   * Shrinks to what a walk meets first outside a gap. All three keys fill their buffers.
   *
   * @return the bound from which the walk goes on beyond the gap; empty if it does not
   */
  public ByteBuffer leaveOut(ByteBuffer first, ByteBuffer behind) {
    boolean hasKeysBelow = Bytes.compare(lower, 0, lowerLength, first, 0, first.capacity()) < 0;
    boolean hasKeysAbove = !isAbove(behind, 0, behind.capacity());
    if (isBackwards() ? hasKeysAbove : !hasKeysBelow) {
      raiseLower(behind, 0, behind.capacity());
    } else {
      reduceUpper(first, 0, first.capacity());
    }
    return !hasKeysBelow || !hasKeysAbove ? ByteBuffer.allocate(0) : isBackwards() ? first : behind;
  }

  /** Whether a key comes before the range. */
  public boolean isBelow(ByteBuffer key, int offset, int length) {
    return Bytes.compare(key, offset, length, lower, 0, lowerLength) < 0;
  }

  /** Whether a key comes after the range. */
  public boolean isAbove(ByteBuffer key, int offset, int length) {
    return upperLength > 0 && Bytes.compare(key, offset, length, upper, 0, upperLength) >= 0;
  }

  /** The lowest key of the range, from offset 0; to be read only. */
  public ByteBuffer lower() {
    return lower;
  }

  public int lowerLength() {
    return lowerLength;
  }

  /** The lowest key behind the range, from offset 0; to be read only. */
  public ByteBuffer upper() {
    return upper;
  }

  /** 0 if the range has no end. */
  public int upperLength() {
    return upperLength;
  }

  /** The sum of the options. */
  public int options() {
    return options;
  }

  public boolean isBackwards() {
    return (options & BACKWARDS) != 0;
  }

  public boolean isAtomic() {
    return (options & ATOMIC) != 0;
  }

  /** The group of the parsed payload. Like the next two, it reads the payload's buffer. */
  public long group() {
    return source.getLong(sourceOffset);
  }

  public ByteBuffer prefix() {
    return string(sourceOffset + FIXED_BYTES);
  }

  /** Only an atomic scan has one. */
  public ByteBuffer continuation() {
    return string(continuationAt);
  }

  private ByteBuffer string(int at) {
    return source.slice(at + Integer.BYTES, source.getInt(at));
  }

  /** Writes what stands before the keys of a PAGE. */
  public static void putPageHead(ByteBuffer buffer, int at, long index, int options, int count) {
    buffer
        .putLong(at, index)
        .put(at + Long.BYTES, (byte) options)
        .putInt(at + Long.BYTES + 1, count);
  }

  public boolean wantsValues() {
    return (options & VALUES) != 0;
  }

  /** The most keys of the page, 1 to {@link #MOST_KEYS}. */
  public int limit() {
    return limit;
  }
}
