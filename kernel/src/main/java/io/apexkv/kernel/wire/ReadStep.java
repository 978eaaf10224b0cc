package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A step of a cross-partition read. It travels in the frame of a {@link TxnStep}, but takes no log
 * entry. Its body is
 *
 * <pre>
 *   round u32 · since u32 · hold u8 · clauses, only if since is 0
 * </pre>
 *
 * <p>A leader without the read set answers NOT_FOUND. Otherwise it answers RESULTS, with a page of
 * the results that the coordinator lacks. A comparison has DONE or NOT_FOUND.
 *
 * <pre>
 *   status u8 · count u16 · count times: clause u16 · count results
 * </pre>
 *
 * @param id identifies the read set
 * @param round counts the read's rounds, from 1
 * @param since the round of the coordinator's last page; 0 if it has none
 * @param drains whether the hold delays only PREPAREs, while a cut waits for intents in some
 *     partition. It adds 4 to the hold's byte, and needs level 5.
 */
public record ReadStep(int code, long id, int round, int since, Hold hold, boolean drains) {
  /** Opens or updates a read set, and reads a page. Leadership is not confirmed. */
  public static final int COLLECT = 16;

  /** Like COLLECT, after ReadIndex. */
  public static final int VALIDATE = 17;

  /** Closes a read set. */
  public static final int CLOSE = 18;

  /** Like VALIDATE, but ignores the keys that have expired since the last page. */
  public static final int VALIDATE_WRITES = 19;

  /**
   * A COLLECT with a key range in the place of the clauses. Each page of such a read set has one
   * NUMBER: the group's version, and its key count if the range counts keys. Otherwise the version
   * is followed by the log time if some stored keys may be due, or else by 0.
   */
  public static final int COLLECT_SPAN = 20;

  /** Status of a page: it is empty, because all earlier results still hold. */
  public static final int UNCHANGED = 0;

  /** Status of a page: like COMPLETE, and no key was written since the last page. */
  public static final int EXPIRED = 1;

  /** Status of a page: with it, the coordinator has all results. */
  public static final int COMPLETE = 2;

  /** Status of a page: further results are missing or outdated. */
  public static final int PARTIAL = 3;

  public static final int PAGE_HEAD_BYTES = 1 + Short.BYTES;

  /** The most clauses of a read. */
  public static final int MAX_CLAUSES = 1 << 14;

  /** The limit on a read's results, without {@link ResultCodes#ITEM_BYTES} for each clause. */
  public static final int MAX_VALUE_BYTES = 16 << 20;

  private static final int HEAD_BYTES = 2 * Integer.BYTES + 1;

  /** Where the clauses begin in a frame's payload. */
  public static final int CLAUSES = Long.BYTES + TxnStep.BODY + HEAD_BYTES;

  private static final List<Hold> HOLDS = List.of(Hold.values());
  private static final int DRAINS = 4;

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
        && code <= COLLECT_SPAN
        && (Byte.toUnsignedInt(buffer.get(payload + CLAUSES - 1)) & ~DRAINS) < HOLDS.size();
  }

  public static boolean hasSpan(ByteBuffer buffer, int payload) {
    return TxnStep.step(buffer, payload + Long.BYTES) == COLLECT_SPAN;
  }

  /** A COLLECT_SPAN becomes a COLLECT. */
  public static ReadStep decode(ByteBuffer buffer, int payload) {
    ByteBuffer head = buffer.slice(payload + CLAUSES - HEAD_BYTES, HEAD_BYTES);
    return new ReadStep(
        hasSpan(buffer, payload) ? COLLECT : TxnStep.step(buffer, payload + Long.BYTES),
        TxnStep.id(buffer, payload + Long.BYTES),
        head.getInt(),
        head.getInt(),
        HOLDS.get(head.get(HEAD_BYTES - 1) & ~DRAINS),
        (head.get() & DRAINS) != 0);
  }

  /** Whether UNCHANGED also closes the read set. A wide one costs too much to read again. */
  public boolean closes(int clauses) {
    return code == VALIDATE && hold == Hold.NONE && clauses <= Clauses.MOST;
  }

  /** A wide read ignores intents until it has all results, so that its holds are short. */
  public boolean failsOnIntent(int clauses) {
    return code != COLLECT || hold != Hold.NONE || clauses <= Clauses.MOST;
  }

  /** A request frame. The clauses fill their buffer. */
  public ByteBuffer frame(long group, ByteBuffer clauses) {
    int bytes = since == 0 && code != CLOSE ? clauses.capacity() : 0;
    ByteBuffer body = ByteBuffer.allocate(HEAD_BYTES + bytes);
    body.putInt(round).putInt(since).put((byte) (HOLDS.indexOf(hold) | (drains ? DRAINS : 0)));
    return TxnStep.frame(code, group, group, id, body.put(HEAD_BYTES, clauses, 0, bytes));
  }
}
