package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The payload of LONG_TXN, a transaction that is too long for one log entry. The constants up to
 * {@link #BYTES} are offsets in it.
 *
 * <pre>
 *   key of the first part · parts u32 · bytes of the clauses u32
 * </pre>
 *
 * <p>The client first stores the clauses in <i>parts</i>: {@link HiddenKeys} whose ids count up.
 * The transaction takes the parts away, and may use only the memory that they had. So the client
 * pads them.
 */
public final class LongTxn {

  public static final int KEY = Integer.BYTES;
  public static final int PARTS = KEY + HiddenKeys.BYTES;
  public static final int CLAUSES_BYTES = PARTS + Integer.BYTES;

  /** Bytes of the payload. */
  public static final int BYTES = CLAUSES_BYTES + Integer.BYTES;

  /** The maximum number of parts. */
  public static final int MAX_PARTS = 1024;

  /** The maximum number of clauses. */
  public static final int MAX_CLAUSES = 1 << 18;

  /** The maximum total size of the clauses. */
  public static final int MAX_CLAUSES_BYTES = 16 << 20;

  /** The maximum total size of the items written and the results. */
  public static final int MAX_OUTPUT_BYTES = 24 << 20;

  /** The TTL of parts in ms, which parts with results always get. */
  public static final long PART_MILLIS = 60_000;

  /** Status of RESULTS: nothing was changed, because it needs more padding. */
  public static final int NEEDS_PADDING = 16;

  /** Status of RESULTS: it ran. Its results are in the next parts, whose number u32 follows. */
  public static final int RESULTS_IN_PARTS = 17;

  private LongTxn() {}

  /** The part bytes needed to store an item of this size, including index overhead. */
  public static long partBytesFor(long itemBytes) {
    return itemBytes + itemBytes / 4 + 64;
  }

  /** The error for a payload; null if there is none. */
  public static @Nullable String problem(ByteBuffer frame, int payload, int length) {
    if (length != BYTES
        || frame.getInt(payload) != HiddenKeys.BYTES
        || !HiddenKeys.isHidden(frame, payload + KEY, HiddenKeys.BYTES)) {
      return "MALFORMED: LONG_TXN has the key of its first part, parts, and bytes of its clauses";
    }
    int parts = frame.getInt(payload + PARTS);
    int bytes = frame.getInt(payload + CLAUSES_BYTES);
    return parts >= 1 && parts <= MAX_PARTS && bytes >= 0 && bytes <= MAX_CLAUSES_BYTES
        ? null
        : "TOO_LARGE: a LONG_TXN has 1 to 1024 parts, and at most 16 MiB of clauses";
  }
}
