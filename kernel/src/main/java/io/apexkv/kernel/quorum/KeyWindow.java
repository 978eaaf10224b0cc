package io.apexkv.kernel.quorum;

import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The first keys of a range, collected in any order. If there are too many, the last one goes, and
 * the range ends before it. So it always has every key of its range that it was given.
 */
final class KeyWindow {
  /** About what the heap needs for a key, besides its bytes. */
  private static final int KEY_BYTES = 64;

  private final NavigableSet<byte[]> keys;
  private final int mostKeys;
  private final int mostBytes;
  private KeyRange range;
  private int bytes;
  private boolean isCut;

  /** It has room for one key, whatever the bounds are. */
  KeyWindow(KeyRange range, int mostKeys, int mostBytes) {
    NavigableSet<byte[]> ascending = new TreeSet<>(Arrays::compareUnsigned);
    keys = range.isBackwards() ? ascending.descendingSet() : ascending;
    this.range = range;
    this.mostKeys = mostKeys;
    this.mostBytes = mostBytes;
  }

  KeyRange range() {
    return range;
  }

  /** Whether its range ends earlier than it did at first. */
  boolean isCut() {
    return isCut;
  }

  /** In the direction of the range; to be read only. */
  NavigableSet<byte[]> keys() {
    return keys;
  }

  /** Takes a key over, if it is in the range. */
  void add(byte[] key) {
    if (range.contains(key) && keys.add(key)) {
      bytes += KEY_BYTES + key.length;
      while (keys.size() > 1 && (keys.size() > mostKeys || bytes > mostBytes)) {
        cut(range.endBefore(keys.last()));
      }
    }
  }

  /** Lets the range end at a bound, unless it ends earlier. */
  void cut(byte[] bound) {
    if (range.endsAfter(bound)) {
      range = range.until(bound);
      isCut = true;
      while (!keys.isEmpty() && !range.contains(keys.last())) {
        bytes -= KEY_BYTES + keys.removeLast().length;
      }
    }
  }
}
