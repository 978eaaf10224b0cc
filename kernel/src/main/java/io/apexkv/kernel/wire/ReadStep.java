package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A step of a cross-partition read. It travels in the frame of a {@link TxnStep}, but takes no log
 * entry. Its body is
 *
 * <pre>
 *   round u32 · since u32 · next u32 · hold u8 · clauses, only if since is 0
 * </pre>
 *
 * <p>The answer is a page in RESULTS: a status such as {@link #CONTINUED}, and one result for each
 * clause. A comparison has DONE or NOT_FOUND. A leader without the read set answers NOT_FOUND.
 *
 * @param id identifies the read set
 * @param round counts the read's rounds, from 1
 * @param since the round of the coordinator's first page; 0 if it has none
 * @param next the first clause whose result the coordinator lacks
 */
public record ReadStep(int code, long id, int round, int since, int next, Hold hold) {
  /** Opens or updates a read set, and reads a page. Leadership is not confirmed. */
  public static final int COLLECT = 16;

  /** Like COLLECT, after ReadIndex. It closes a read set that is unchanged and has no hold. */
  public static final int VALIDATE = 17;

  /** Closes a read set. */
  public static final int CLOSE = 18;

  /** Status of a page: it begins at the first clause, and replaces all earlier pages. */
  public static final int RESTARTED = 0;

  /** Status of a page: the earlier pages are still valid. */
  public static final int CONTINUED = 1;

  /** Status of a page: like RESTARTED, and a key of the earlier pages has expired. */
  public static final int EXPIRED = 2;

  /** The most clauses of a read. */
  public static final int MAX_CLAUSES = 1 << 14;

  /** The limit on a read's results, without {@link ResultCodes#ITEM_BYTES} for each clause. */
  public static final int MAX_VALUE_BYTES = 16 << 20;

  private static final int HEAD_BYTES = 3 * Integer.BYTES + 1;

  /** Where the clauses begin in a frame's payload. */
  public static final int CLAUSES = Long.BYTES + TxnStep.BODY + HEAD_BYTES;

  private static final List<Hold> HOLDS = List.of(Hold.values());

  /** Which new writers of its keys a read set delays. */
  public enum Hold {
    NONE,
    /** All but transactions with locks in other partitions, because the read may wait for those. */
    YIELDING,
    FIRM
  }

  /** Whether the payload of a TXN_STEP is a step of a read, with a valid head. */
  public static boolean isAt(ByteBuffer buffer, int payload, int length) {
    int code = length < CLAUSES ? 0 : TxnStep.step(buffer, payload + Long.BYTES);
    return code >= COLLECT
        && code <= CLOSE
        && Byte.toUnsignedInt(buffer.get(payload + CLAUSES - 1)) < HOLDS.size();
  }

  public static ReadStep decode(ByteBuffer buffer, int payload) {
    ByteBuffer head = buffer.slice(payload + CLAUSES - HEAD_BYTES, HEAD_BYTES);
    return new ReadStep(
        TxnStep.step(buffer, payload + Long.BYTES),
        TxnStep.id(buffer, payload + Long.BYTES),
        head.getInt(),
        head.getInt(),
        head.getInt(),
        HOLDS.get(head.get()));
  }

  /** A request frame. The clauses fill their buffer. */
  public ByteBuffer frame(long group, ByteBuffer clauses) {
    int bytes = since == 0 && code != CLOSE ? clauses.capacity() : 0;
    ByteBuffer body = ByteBuffer.allocate(HEAD_BYTES + bytes);
    body.putInt(round).putInt(since).putInt(next).put((byte) HOLDS.indexOf(hold));
    return TxnStep.frame(code, group, group, id, body.put(HEAD_BYTES, clauses, 0, bytes));
  }
}
