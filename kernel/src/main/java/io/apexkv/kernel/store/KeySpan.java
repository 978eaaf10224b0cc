package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/**
 * The key range {@code [lower, upper)}, with a scan direction. Each bound fills its buffer, and an
 * empty bound is unlimited.
 */
public record KeySpan(ByteBuffer lower, ByteBuffer upper, boolean isBackwards) {
  /** No bound. */
  public static final ByteBuffer OPEN = ByteBuffer.allocate(0);

  public static final KeySpan ALL = new KeySpan(OPEN, OPEN, false);

  /** A copy of a key that fills its buffer. */
  public static ByteBuffer copyOf(ByteBuffer buffer, int offset, int length) {
    return ByteBuffer.allocate(length).put(0, buffer, offset, length);
  }

  /** A copy of an item's key. */
  public static ByteBuffer keyOf(ValueRef item) {
    return copyOf(item.buffer(), item.keyOffset(), item.keyLength());
  }

  /** Orders two keys that fill their buffers. */
  public static int compare(ByteBuffer one, ByteBuffer other) {
    return Bytes.compare(one, 0, one.capacity(), other, 0, other.capacity());
  }

  /** The higher of two keys. */
  public static ByteBuffer max(ByteBuffer one, ByteBuffer other) {
    return compare(one, other) >= 0 ? one : other;
  }

  /** Whether the range ends beyond a bound, in scan order. */
  public boolean continuesAfter(ByteBuffer bound) {
    return isBackwards
        ? compare(bound, lower) > 0
        : upper.capacity() == 0 || compare(bound, upper) < 0;
  }

  /** Whether an item precedes the range in scan order. */
  public boolean beginsAfter(ValueRef item) {
    return isBackwards ? isAbove(item) : isBelow(item);
  }

  /** Whether an item follows the range in scan order. */
  public boolean endsBefore(ValueRef item) {
    return isBackwards ? isBelow(item) : isAbove(item);
  }

  private boolean isBelow(ValueRef item) {
    return item.compareKey(lower, 0, lower.capacity()) < 0;
  }

  private boolean isAbove(ValueRef item) {
    return upper.capacity() > 0 && item.compareKey(upper, 0, upper.capacity()) >= 0;
  }

  /** The bound at which the scan ends. */
  public ByteBuffer end() {
    return isBackwards ? lower : upper;
  }

  /** The part before a bound. */
  public KeySpan until(ByteBuffer bound) {
    return isBackwards ? new KeySpan(bound, upper, true) : new KeySpan(lower, bound, false);
  }

  /** The part after a bound, in scan order. */
  public KeySpan from(ByteBuffer bound) {
    return isBackwards ? new KeySpan(lower, bound, true) : new KeySpan(bound, upper, false);
  }

  /** Whether a key is in the range. */
  public boolean contains(ByteBuffer key, int offset, int length) {
    return Bytes.compare(key, offset, length, lower, 0, lower.capacity()) >= 0
        && (upper.capacity() == 0
            || Bytes.compare(key, offset, length, upper, 0, upper.capacity()) < 0);
  }

  /** Like {@link #until}, but never extends the range. */
  public KeySpan clip(ByteBuffer bound) {
    return bound.capacity() > 0 && continuesAfter(bound) ? until(bound) : this;
  }
}
