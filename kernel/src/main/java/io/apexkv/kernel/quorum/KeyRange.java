package io.apexkv.kernel.quorum;

import io.apexkv.kernel.wire.ScanRange;
import java.util.Arrays;

/**
 * A range of user keys, {@code [lower, upper)}, with a scan direction from its <i>start</i> to its
 * <i>end</i>. The arrays are never modified.
 *
 * @param upper empty if there is no upper bound
 */
@SuppressWarnings("ArrayRecordComponent") // ranges are never compared as wholes
record KeyRange(byte[] lower, byte[] upper, boolean isBackwards) {
  static final byte[] NO_BOUND = {};

  static KeyRange of(ScanRange parsed) {
    byte[] lower = new byte[parsed.lowerLength()];
    byte[] upper = new byte[parsed.upperLength()];
    parsed.lower().get(0, lower);
    parsed.upper().get(0, upper);
    return new KeyRange(lower, upper, parsed.isBackwards());
  }

  boolean isEmpty() {
    return isAbove(lower);
  }

  boolean contains(byte[] key) {
    return Arrays.compareUnsigned(key, lower) >= 0 && !isAbove(key);
  }

  boolean isAbove(byte[] key) {
    return upper.length > 0 && Arrays.compareUnsigned(key, upper) >= 0;
  }

  /** The bound at which a scan of the keys that follow this range would start. */
  byte[] end() {
    return isBackwards ? lower : upper;
  }

  /** Whether a bound lies before the end, so that it leaves keys of this range out. */
  boolean endsAfter(byte[] bound) {
    return isBackwards
        ? Arrays.compareUnsigned(bound, lower) > 0
        : bound.length > 0 && !isAbove(bound);
  }

  /** Returns this range with a different end. */
  KeyRange until(byte[] bound) {
    return isBackwards ? new KeyRange(bound, upper, true) : new KeyRange(lower, bound, false);
  }

  /** The end of a range that has all keys before this one. */
  byte[] endBefore(byte[] key) {
    return isBackwards ? Arrays.copyOf(key, key.length + 1) : key;
  }

  /** Whether this range has the first keys of another one, which is not empty. */
  boolean hasStartOf(KeyRange other) {
    if (isBackwards != other.isBackwards) {
      return false;
    }
    if (!isBackwards) {
      return contains(other.lower);
    }
    return other.upper.length == 0
        ? upper.length == 0
        : Arrays.compareUnsigned(other.upper, lower) > 0
            && (upper.length == 0 || Arrays.compareUnsigned(other.upper, upper) <= 0);
  }
}
