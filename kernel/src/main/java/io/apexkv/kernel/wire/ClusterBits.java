package io.apexkv.kernel.wire;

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

  private static String hex(long value) {
    String digits = Long.toHexString(value);
    return "0".repeat(16 - digits.length()) + digits;
  }
}
