package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Check;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * A bounded, sorted set of the first keys of a range, added in any order. On overflow it drops the
 * last key and shrinks the range, so it always holds every added key within its range.
 */
final class KeyWindow {
  /** The approximate heap overhead per key. */
  private static final int KEY_BYTES = 64;

  private final NavigableSet<byte[]> keys;
  private final int maxKeys;
  private final int maxBytes;
  private KeyRange range;
  private int bytes;
  private boolean isTruncated;

  /** A window can always hold one key, regardless of the limits. */
  KeyWindow(KeyRange range, int maxKeys, int maxBytes) {
    NavigableSet<byte[]> ascending = new TreeSet<>(Arrays::compareUnsigned);
    keys = range.isBackwards() ? ascending.descendingSet() : ascending;
    this.range = range;
    this.maxKeys = maxKeys;
    this.maxBytes = maxBytes;
  }

  KeyRange range() {
    return range;
  }

  /** Whether its range ends earlier than it did at first. */
  boolean isTruncated() {
    return isTruncated;
  }

  /** The keys in scan order. Callers must not modify the set. */
  NavigableSet<byte[]> keys() {
    return keys;
  }

  /** Adds a key without copying it, if it is in the range. */
  void add(byte[] key) {
    if (range.contains(key) && keys.add(key)) {
      bytes += KEY_BYTES + key.length;
      while (keys.size() > 1 && (keys.size() > maxKeys || bytes > maxBytes)) {
        truncate(range.endBefore(keys.last()));
      }
    }
  }

  /** Ends the range at a bound, unless it already ends earlier. */
  void truncate(byte[] bound) {
    if (range.endsAfter(bound)) {
      range = range.until(bound);
      isTruncated = true;
      while (!keys.isEmpty() && !range.contains(keys.last())) {
        bytes -= KEY_BYTES + keys.removeLast().length;
      }
    }
  }

  void audit() {
    int otherBytes = bytes;
    for (byte[] key : keys) {
      Check.that(range.contains(key), "a window has only keys of its range");
      otherBytes -= KEY_BYTES + key.length;
    }
    Check.that(otherBytes == 0, "a window's keys add up", otherBytes);
  }
}
