package io.apexkv.client.history;

import java.util.Arrays;

/**
 * The key range {@code [key, end)}. As in etcd, an empty end means the single key, and a single
 * byte 0 means no upper bound.
 */
public record KeyInterval(byte[] key, byte[] end) {

  /** One key. */
  public static KeyInterval of(byte[] key) {
    return new KeyInterval(key, ClauseBuilder.NONE);
  }

  /** Every key. */
  public static KeyInterval all() {
    return prefix(ClauseBuilder.NONE);
  }

  /** The keys with a prefix. */
  public static KeyInterval prefix(byte[] prefix) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
      length--;
    }
    if (length == 0) {
      return new KeyInterval(prefix, new byte[1]);
    }
    byte[] end = Arrays.copyOf(prefix, length);
    end[length - 1]++;
    return new KeyInterval(prefix, end);
  }

  /** The rest of this range after one of its keys. */
  public KeyInterval after(byte[] last) {
    return new KeyInterval(Arrays.copyOf(last, last.length + 1), end);
  }

  public boolean isOneKey() {
    return end.length == 0;
  }

  public boolean isEndless() {
    return end.length == 1 && end[0] == 0;
  }

  public boolean contains(byte[] other) {
    int order = Arrays.compareUnsigned(other, key);
    return isOneKey()
        ? order == 0
        : order >= 0 && (isEndless() || Arrays.compareUnsigned(other, end) < 0);
  }
}
