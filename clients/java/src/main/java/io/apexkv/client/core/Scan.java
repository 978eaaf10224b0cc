package io.apexkv.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * Which keys to read, and in which order. A scan is immutable; each method returns a new one.
 *
 * <pre>{@code
 * Scan.prefix("user:").backwards().limit(10)
 * Scan.range("a", "n").keysOnly()
 * }</pre>
 *
 * <p>Keys are ordered as unsigned bytes, and a key comes before the longer ones that begin with it.
 * Strings are UTF-8. A prefix or bound has at most 4,096 bytes; a longer one is refused with {@link
 * IllegalArgumentException}. An empty one excludes no key.
 */
public final class Scan {

  private static final byte[] NONE = new byte[0];
  private static final Scan ALL = new Scan(NONE, NONE, NONE, ScanRange.VALUES, Long.MAX_VALUE);

  private final byte[] prefix;
  private final byte[] from;
  private final byte[] to;
  private final int options;
  private final long limit;

  private Scan(byte[] prefix, byte[] from, byte[] to, int options, long limit) {
    this.prefix = prefix;
    this.from = from;
    this.to = to;
    this.options = options;
    this.limit = limit;
  }

  /** All keys with their values, the lowest first. */
  public static Scan all() {
    return ALL;
  }

  /** The keys that begin with a prefix. */
  public static Scan prefix(byte[] prefix) {
    return new Scan(bound(prefix), NONE, NONE, ALL.options, ALL.limit);
  }

  /** See {@link #prefix(byte[])}. */
  public static Scan prefix(String prefix) {
    return prefix(prefix.getBytes(UTF_8));
  }

  /** The keys that are at least {@code from}, and below {@code to}. */
  public static Scan range(byte[] from, byte[] to) {
    return ALL.from(from).to(to);
  }

  /** See {@link #range(byte[], byte[])}. */
  public static Scan range(String from, String to) {
    return ALL.from(from).to(to);
  }

  /** Only keys that are at least this one. It is the lower bound in both directions. */
  public Scan from(byte[] key) {
    return new Scan(prefix, bound(key), to, options, limit);
  }

  /** See {@link #from(byte[])}. */
  public Scan from(String key) {
    return from(key.getBytes(UTF_8));
  }

  /** Only keys below this one. It is the upper bound in both directions. */
  public Scan to(byte[] key) {
    return new Scan(prefix, from, bound(key), options, limit);
  }

  /** See {@link #to(byte[])}. */
  public Scan to(String key) {
    return to(key.getBytes(UTF_8));
  }

  /** The same keys, the highest first. */
  public Scan backwards() {
    return new Scan(prefix, from, to, options | ScanRange.BACKWARDS, limit);
  }

  /** Without values and versions. */
  public Scan keysOnly() {
    return new Scan(prefix, from, to, options & ~ScanRange.VALUES, limit);
  }

  /**
   * At most so many keys: in a whole stream, or in one page.
   *
   * @throws IllegalArgumentException if it is below 1
   */
  public Scan limit(long keys) {
    if (keys < 1) {
      throw new IllegalArgumentException("a limit is 1 or more, this one is " + keys);
    }
    return new Scan(prefix, from, to, options, keys);
  }

  /** The scan for the keys that follow a page of this one; empty if the page was the last. */
  public Optional<Scan> after(Page page) {
    if (page.isLast()) {
      return Optional.empty();
    }
    return Optional.of(isBackwards() ? to(page.rest()) : from(page.rest()));
  }

  /**
   * The groups that may have such keys, each once. If the prefix has a whole part in braces, that
   * is only one.
   */
  public List<Long> groups(Placement placement) {
    return placement.groupsOfPrefix(ByteBuffer.wrap(prefix));
  }

  /** The items of a sorted map, in this scan's order and within its limit. */
  public List<KeyValue> select(NavigableMap<byte[], KeyValue> items) {
    return (isBackwards() ? items.descendingMap() : items).values().stream().limit(limit).toList();
  }

  /** This range as an atomic scan, whose pages have no order and no limit. */
  Scan atomic() {
    return new Scan(prefix, from, to, (options & ScanRange.VALUES) | ScanRange.ATOMIC, ALL.limit);
  }

  boolean isBackwards() {
    return (options & ScanRange.BACKWARDS) != 0;
  }

  long mostKeys() {
    return limit;
  }

  int payloadBytes() {
    return ScanRange.FIXED_BYTES + 3 * Integer.BYTES + prefix.length + from.length + to.length;
  }

  /** Writes the payload of SCAN. */
  void encode(long group, ByteBuffer payload) {
    payload.putLong(group).put((byte) options).putInt((int) Math.min(limit, Integer.MAX_VALUE));
    for (byte[] string : List.of(prefix, from, to)) {
      payload.putInt(string.length).put(string);
    }
  }

  private static byte[] bound(byte[] key) {
    if (key.length > Operation.MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "a prefix or bound has at most 4096 bytes, this one has " + key.length);
    }
    return key.clone();
  }
}
