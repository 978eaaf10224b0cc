package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The body of FORWARD and of FORWARD_ANSWER: a correlation number, a stream, the boot of the
 * receiver that it is meant for, then a client frame.
 */
public final class Forward {

  /** Bytes before the client frame. */
  public static final int FIXED_BYTES = 16;

  private Forward() {}

  /** Writes the fixed part. */
  public static void put(ByteBuffer buffer, int body, long forward, int stream, long receiverBoot) {
    buffer.putLong(body, forward);
    buffer.putInt(body + 8, stream);
    buffer.putInt(body + 12, (int) receiverBoot);
  }

  public static long forward(ByteBuffer buffer, int body) {
    return buffer.getLong(body);
  }

  public static long receiverBoot(ByteBuffer buffer, int body) {
    return Integer.toUnsignedLong(buffer.getInt(body + 12));
  }

  /** The receiver keeps the order of the requests within a stream. */
  public static int stream(ByteBuffer buffer, int body) {
    return buffer.getInt(body + 8);
  }
}
