package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The steps by which a node reads a <i>feed</i>: a watch that it has at a group's leader, for a
 * client of its own. They travel in the frame of a {@link TxnStep}, whose id names the feed, and
 * take no log entry. Their body begins with a number u32.
 */
public final class FeedStep {
  /** Like WATCH, whose payload follows the number: the client's quota key. It gives no credit. */
  public static final int OPEN = 24;

  /** A long poll. It gets CHANGES with at most that number of bytes, or NOT_FOUND. */
  public static final int READ_CHANGES = 25;

  /** Like UNWATCH. */
  public static final int CLOSE = 26;

  /** Where the number stands in a frame. */
  public static final int NUMBER = TxnStep.ENTRY + TxnStep.BODY;

  /** Where the payload of the WATCH begins in a frame. */
  public static final int WATCH = NUMBER + Integer.BYTES;

  private FeedStep() {}

  /** Whether the frame of a TXN_STEP has one of these steps. */
  public static boolean isAt(ByteBuffer frame, int offset, int length) {
    int step = length < WATCH ? 0 : TxnStep.step(frame, offset + TxnStep.ENTRY);
    return step >= OPEN && step <= CLOSE;
  }

  /** A request frame. The payload of the WATCH fills its buffer. */
  public static ByteBuffer frame(int step, long group, long id, int number, ByteBuffer watch) {
    ByteBuffer body = ByteBuffer.allocate(Integer.BYTES + watch.capacity()).putInt(0, number);
    return TxnStep.frame(
        step, group, group, id, body.put(Integer.BYTES, watch, 0, watch.capacity()));
  }
}
