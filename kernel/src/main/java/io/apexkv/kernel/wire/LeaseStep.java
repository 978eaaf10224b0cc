package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The steps that let a lease have keys in other partitions than its name's, which is its
 * <i>home</i>. Each has the head of a {@link TxnStep}, with a lease in the place of the id.
 */
public final class LeaseStep {

  /**
   * To the home: give the lease its link. The body is its guard's key, usually its name, and lease
   * 0 means any lease of that name. RESULTS has the link's value; NOT_FOUND means that no such
   * lease has the name.
   */
  public static final int LINK = 12;

  /**
   * To another partition: begin this proxy lease, or set its time to live. The body is the link.
   */
  public static final int PROXY = 13;

  /**
   * To the home: the body lists proxies, u64 each. RESULTS has a u64 for each: the time to live of
   * its lease, or 0 if that has ended.
   */
  public static final int POLL = 14;

  /** To the partition of a proxy: delete its keys. */
  public static final int END = 15;

  /** The most proxies of a POLL. Its entry fits even the smallest value limit. */
  public static final int MAX_POLLED = 256;

  private LeaseStep() {}

  /** Whether the payload of a TXN_STEP entry is one of these steps. */
  public static boolean isAt(ByteBuffer buffer, int entry) {
    return TxnStep.step(buffer, entry) >= LINK && TxnStep.step(buffer, entry) <= END;
  }

  /** A request frame. The body fills its buffer. */
  public static ByteBuffer frame(int step, long group, long lease, ByteBuffer body) {
    return TxnStep.waiting(TxnStep.frame(step, group, group, lease, body));
  }
}
