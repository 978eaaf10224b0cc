package io.apexkv.kernel.wire;

/** The 128 bits that name a cluster in the header of every frame between servers. */
public interface ClusterBits {

  /** The first 64 bits. */
  long high();

  /** The last 64 bits. */
  long low();

  /** As people read them: 32 hexadecimal digits. */
  static String text(long high, long low) {
    return hex(high) + hex(low);
  }

  private static String hex(long value) {
    String digits = Long.toHexString(value);
    return "0".repeat(16 - digits.length()) + digits;
  }
}
