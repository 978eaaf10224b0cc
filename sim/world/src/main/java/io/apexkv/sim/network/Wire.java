package io.apexkv.sim.network;

import java.util.function.LongConsumer;

/** One direction of a connection with a bandwidth. Frames queue, and leave in TCP segments. */
public final class Wire {

  public static final int SEGMENT_BYTES = 1460;

  private final int bytesPerSecond;
  private long freeNanos;

  /** The used part of the last segment. */
  private int filledBytes;

  /** A bandwidth of 0 is unlimited. */
  Wire(int bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * Queues a frame, and returns when its last byte leaves.
   *
   * @param segments gets the departure time of each segment that ends inside the frame
   */
  long send(long startNanos, int bytes, LongConsumer segments) {
    if (bytesPerSecond == 0) {
      return startNanos;
    }
    if (startNanos > freeNanos) {
      freeNanos = startNanos;
      filledBytes = 0;
    }
    for (int sent = SEGMENT_BYTES - filledBytes; sent < bytes; sent += SEGMENT_BYTES) {
      segments.accept(freeNanos + nanos(sent));
    }
    filledBytes = (filledBytes + bytes) % SEGMENT_BYTES;
    freeNanos += nanos(bytes);
    return freeNanos;
  }

  long nanos(int bytes) {
    return bytes * 1_000_000_000L / bytesPerSecond;
  }
}
