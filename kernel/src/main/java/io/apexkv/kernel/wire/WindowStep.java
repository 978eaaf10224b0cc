package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The steps by which a node reserves the keys of a <i>window</i>: consecutive requests of one
 * pipeline. They travel in the frame of a {@link TxnStep}, and take no log entry. The id is the
 * number of the window's first request, and the group is 0.
 */
public final class WindowStep {

  /**
   * The body has a row for each request that the receiver leads: its place in the window u16 · the
   * bytes of its frame u32, or 0 for a GET · its key. INDEX has the first place that is refused.
   */
  public static final int RESERVE = 21;

  /** Ends the reservations from one place u16 up to another, which it excludes. */
  public static final int CANCEL = 22;

  public static final int MAX_REQUESTS = 1024;

  /** Bytes of a row before those of its key. */
  public static final int ROW_BYTES = Character.BYTES + 2 * Integer.BYTES;

  public static final int BODY = TxnStep.ENTRY + TxnStep.BODY;

  private WindowStep() {}

  /** Whether the frame of a TXN_STEP has one of these steps. */
  public static boolean isAt(ByteBuffer frame, int offset, int length) {
    int step =
        length < BODY + 2 * Character.BYTES ? 0 : TxnStep.step(frame, offset + TxnStep.ENTRY);
    return step == RESERVE || step == CANCEL;
  }

  /** The {@linkplain Forward#stream stream} that names a reservation. It is negative. */
  public static int stream(long window, int place) {
    return (int) (window + place) | Integer.MIN_VALUE;
  }
}
