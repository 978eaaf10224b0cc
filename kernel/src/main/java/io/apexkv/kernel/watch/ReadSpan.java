package io.apexkv.kernel.watch;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;

/**
 * The key range of a <i>cut</i>: a cross-partition read that returns each group's version instead
 * of values. In a step, it takes the place of the clauses:
 *
 * <pre>
 *   countsKeys u8 · length of the lower bound u16 · lower bound · upper bound
 * </pre>
 *
 * @param countsKeys whether the cut also returns the number of all keys of each group
 */
public record ReadSpan(KeySpan keys, boolean countsKeys) {
  private static final int HEAD_BYTES = 1 + Character.BYTES;

  /** The result fills its buffer. */
  public ByteBuffer encode() {
    int lowerBytes = keys.lower().capacity();
    return ByteBuffer.allocate(bytes())
        .put(0, (byte) (countsKeys ? 1 : 0))
        .putChar(1, (char) lowerBytes)
        .put(HEAD_BYTES, keys.lower(), 0, lowerBytes)
        .put(HEAD_BYTES + lowerBytes, keys.upper(), 0, keys.upper().capacity());
  }

  /** Decodes a whole buffer; null if it is malformed. */
  public static @Nullable ReadSpan decode(ByteBuffer text) {
    if (text.capacity() < HEAD_BYTES || text.getChar(1) > text.capacity() - HEAD_BYTES) {
      return null;
    }
    int upperAt = HEAD_BYTES + text.getChar(1);
    ByteBuffer lower = text.slice(HEAD_BYTES, text.getChar(1));
    ByteBuffer upper = text.slice(upperAt, text.capacity() - upperAt);
    return new ReadSpan(new KeySpan(lower, upper, /* isBackwards= */ false), text.get(0) != 0);
  }

  int bytes() {
    return HEAD_BYTES + keys.lower().capacity() + keys.upper().capacity();
  }
}
