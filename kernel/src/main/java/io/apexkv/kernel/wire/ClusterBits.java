package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Mix;

/** The 128-bit cluster id in the header of every peer frame. */
public interface ClusterBits {

  /** The first 64 bits. */
  long high();

  /** The last 64 bits. */
  long low();

  /** Formats an id as 32 hexadecimal digits. */
  static String text(long high, long low) {
    return hex(high) + hex(low);
  }

  /** 32 bits that name an id, the same in all clients; never 0. */
  static int digest(long high, long low) {
    return (int) Mix.mix64(Mix.mix64(high) ^ low) | 1;
  }

  private static String hex(long value) {
    String digits = Long.toHexString(value);
    return "0".repeat(16 - digits.length()) + digits;
  }
}
