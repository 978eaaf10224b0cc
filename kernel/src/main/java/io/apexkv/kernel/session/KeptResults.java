package io.apexkv.kernel.session;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.Records;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ClientAnswer;
import java.nio.ByteBuffer;

/**
 * The results of transactions that a group's sessions keep for retries. It also points at the
 * results that were {@linkplain #pointAt looked up} last.
 *
 * <p>An answer in a session has eight bytes. <i>Short</i> results stand there themselves, behind
 * their length. So a transaction that only deletes a few keys needs no memory. Longer results have
 * a slot, and the answer has its address:
 *
 * <pre>
 *   digest u64 · length u32 · results
 * </pre>
 */
public final class KeptResults {

  /** The answer of a command whose results are short. */
  static final int SHORT = ClientAnswer.RESULTS;

  /** The answer of a command whose results have a slot. No snapshot has it. */
  static final int IN_SLOT = 0xFF;

  private static final int MOST_SHORT_BYTES = Long.BYTES - 1;
  private static final int LENGTH = 8;
  private static final int RESULTS = 12;
  private static final long DIGEST_SEED = 0x4170_6578_4B56_0002L;

  private final Slabs slabs;
  private final CachedResultUsage shares;
  private final ByteBuffer shortResults = ByteBuffer.allocate(Long.BYTES);
  private long slots;
  private long resultBytes;

  private ByteBuffer buffer = shortResults;
  private int offset;
  private int length;

  KeptResults(Slabs slabs, CachedResultUsage shares) {
    this.shares = shares;
    this.slabs = slabs;
  }

  /** Whether an answer that a session keeps is that of a transaction. */
  public static boolean areIn(int answer) {
    return answer == SHORT || answer == IN_SLOT;
  }

  /** Bytes of the slot that results of this length need; 0 if they need none. */
  public static int slotBytes(int length) {
    return length <= MOST_SHORT_BYTES ? 0 : RESULTS + length;
  }

  /** Where the results are that were looked up last; valid until the next entry is applied. */
  public ByteBuffer buffer() {
    return buffer;
  }

  public int offset() {
    return offset;
  }

  public int length() {
    return length;
  }

  /** Looks up the results of a number whose answer has some. */
  void pointAt(SessionRow row, long number) {
    long result = row.result(number);
    if (row.answer(number) == SHORT) {
      buffer = shortResults.putLong(0, result);
      offset = 1;
      length = shortResults.get(0);
    } else {
      buffer = slabs.buffer(result);
      offset = Records.offset(result) + RESULTS;
      length = lengthIn(result);
    }
  }

  /** Makes a range the answer of a number. */
  void keep(SessionRow row, long number, ByteBuffer source, int from, int bytes) {
    if (bytes <= MOST_SHORT_BYTES) {
      shortResults.putLong(0, 0).put(0, (byte) bytes);
      Bytes.copy(source, from, shortResults, 1, bytes);
      row.setAnswer(number, SHORT, shortResults.getLong(0));
      return;
    }
    long slot = slabs.allocate(slotBytes(bytes));
    ByteBuffer target = slabs.buffer(slot);
    int at = Records.offset(slot);
    target.putLong(at, Bytes.hash64(source, from, bytes, DIGEST_SEED)).putInt(at + LENGTH, bytes);
    Bytes.copy(source, from, target, at + RESULTS, bytes);
    row.setAnswer(number, IN_SLOT, slot);
    slots++;
    resultBytes += bytes;
    shares.add(row.id(), bytes);
  }

  /** Frees the slots of a session's numbers below this one, before it forgets them. */
  void freeBelow(SessionRow row, long number) {
    if (slots > 0) {
      free(row, Math.min(number - row.lowest(), 1L << row.answerBits()));
    }
  }

  /** What {@link #freeBelow} would free. */
  long bytesBelow(SessionRow row, long number) {
    long bytes = 0;
    for (long i = Math.min(number - row.lowest(), 1L << row.answerBits()) - 1; i >= 0; i--) {
      bytes += row.answer(row.lowest() + i) == IN_SLOT ? lengthIn(row.result(row.lowest() + i)) : 0;
    }
    return bytes;
  }

  /** Frees the slots of a session that ends. */
  void freeAll(SessionRow row) {
    if (slots > 0) {
      free(row, 1L << row.answerBits());
    }
  }

  private void free(SessionRow row, long answers) {
    for (long i = 0; i < answers; i++) {
      if (row.answer(row.lowest() + i) == IN_SLOT) {
        long slot = row.result(row.lowest() + i);
        slots--;
        resultBytes -= lengthIn(slot);
        shares.add(row.id(), -lengthIn(slot));
        slabs.free(slot);
        Check.that(slots > 0 ? resultBytes > 0 : resultBytes == 0, "results are freed once", slots);
      }
    }
  }

  /** What stands for the results in a slot: the same on all replicas, unlike its address. */
  long digest(long slot) {
    return slabs.buffer(slot).getLong(Records.offset(slot));
  }

  long resultBytes() {
    return resultBytes;
  }

  /** Bytes of all slots in a snapshot. */
  long savedBytes() {
    return slots * SavedSession.FIXED_BYTES + resultBytes;
  }

  private int lengthIn(long slot) {
    return slabs.buffer(slot).getInt(Records.offset(slot) + LENGTH);
  }

  /** What a session adds to {@link #savedBytes}. It also charges the session's slots. */
  long recount(SessionRow row, CachedResultUsage usage) {
    long saved = 0;
    for (long number = row.lowest(); number < row.lowest() + (1L << row.answerBits()); number++) {
      if (row.answer(number) == IN_SLOT) {
        int slotLength = lengthIn(row.result(number));
        usage.add(row.id(), slotLength);
        long slot = row.result(number);
        long digest =
            Bytes.hash64(
                slabs.buffer(slot), Records.offset(slot) + RESULTS, slotLength, DIGEST_SEED);
        Check.that(digest == digest(slot), "nobody else writes to a slot of results", number);
        saved += SavedSession.FIXED_BYTES + slotLength;
      }
    }
    return saved;
  }
}
