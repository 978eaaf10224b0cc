package io.apexkv.kernel.session;

import java.nio.ByteBuffer;

/**
 * A session in a snapshot. Equal sessions have equal bytes, wherever they lie in memory.
 *
 * <pre>
 *   id u64 · used u64 (log time in ms) · timeToLiveMillis u64 · lowest u64
 *   window u32 · answers u32 · hasWorked u8 · zero u8 × 7
 *   answers, from the lowest number on: answer u8 (0: none) · result u64
 * </pre>
 *
 * <p>Results that have a slot ({@link KeptResults}) count as no answer there. They follow their
 * session, each in a record of its own, so that no record is longer than a value:
 *
 * <pre>
 *   id u64 · zero u64 × 2 · number u64 · zero u32 · length u32 · 2 u8 · zero u8 × 7 · results
 * </pre>
 *
 * <p>Each outage of a {@link PendingTtlReset} has a record before the sessions:
 *
 * <pre>
 *   zero u64 · startMillis u64 · endMillis u64 · doneMillis u64 · zero u64 · 3 u8 · zero u8 × 7
 * </pre>
 */
public final class SavedSession {

  /** Bytes of a session without answers. */
  public static final int FIXED_BYTES = 48;

  private static final int USED_MILLIS = 8;
  private static final int TIME_TO_LIVE_MILLIS = 16;
  private static final int LOWEST = 24;
  private static final int WINDOW = 32;
  private static final int ANSWERS = 36;
  private static final int HAS_WORKED = 40;

  /** In the place of {@code hasWorked}: the record has results. */
  private static final long IS_RESULTS = 2;

  private static final long IS_OUTAGE = 3;

  private SavedSession() {}

  /** Bytes of the session or the results whose {@link #FIXED_BYTES} begin here. */
  public static long bytes(ByteBuffer buffer, int offset) {
    long unit = isResults(buffer, offset) ? 1 : SessionRow.ANSWER_BYTES;
    return FIXED_BYTES + unit * answers(buffer, offset);
  }

  static boolean isResults(ByteBuffer buffer, int offset) {
    return buffer.get(offset + HAS_WORKED) == IS_RESULTS;
  }

  /** Gives saved results to their session. */
  static void readResults(ByteBuffer buffer, int offset, SessionRow row, KeptResults results) {
    long number = buffer.getLong(offset + LOWEST);
    results.keep(row, number, buffer, offset + FIXED_BYTES, answers(buffer, offset));
  }

  /** Writes what comes before results of this length. */
  static void writeBeforeResults(long id, long number, int length, ByteBuffer target) {
    target.putLong(0, id).putLong(USED_MILLIS, 0).putLong(TIME_TO_LIVE_MILLIS, 0);
    target.putLong(LOWEST, number).putInt(WINDOW, 0).putInt(ANSWERS, length);
    target.putLong(HAS_WORKED, IS_RESULTS << 56);
  }

  static boolean isOutage(ByteBuffer buffer, int offset) {
    return buffer.get(offset + HAS_WORKED) == IS_OUTAGE;
  }

  static PendingTtlReset readOutage(ByteBuffer buffer, int offset, PendingTtlReset earlier) {
    ByteBuffer times = buffer.slice(offset + Long.BYTES, 3 * Long.BYTES);
    return earlier.plus(times.getLong(), times.getLong()).doneUntil(times.getLong());
  }

  static void writeOutage(PendingTtlReset.Outage outage, long doneMillis, ByteBuffer target) {
    target.clear().putLong(0).putLong(outage.startMillis()).putLong(outage.endMillis());
    target.putLong(doneMillis).putLong(0).putLong(IS_OUTAGE << 56);
  }

  static long id(ByteBuffer buffer, int offset) {
    return buffer.getLong(offset);
  }

  /** Room for its answers, as a power of two. */
  static int answerBits(ByteBuffer buffer, int offset) {
    int needed = Integer.SIZE - Integer.numberOfLeadingZeros(answers(buffer, offset) - 1);
    return Math.max(SessionRow.LEAST_ANSWER_BITS, answers(buffer, offset) == 0 ? 0 : needed);
  }

  private static int answers(ByteBuffer buffer, int offset) {
    return buffer.getInt(offset + ANSWERS);
  }

  /** Makes a row that has room for its answers the saved session. */
  static void read(ByteBuffer buffer, int offset, SessionRow row) {
    row.begin(
        id(buffer, offset),
        buffer.getInt(offset + WINDOW),
        buffer.getLong(offset + TIME_TO_LIVE_MILLIS),
        buffer.getLong(offset + USED_MILLIS));
    row.widen(answerBits(buffer, offset));
    long lowest = buffer.getLong(offset + LOWEST);
    row.forgetBelow(lowest);
    if (buffer.get(offset + HAS_WORKED) != 0) {
      row.setHasWorked();
    }
    for (int i = 0; i < answers(buffer, offset); i++) {
      int at = offset + FIXED_BYTES + i * SessionRow.ANSWER_BYTES;
      row.setAnswer(lowest + i, buffer.get(at), buffer.getLong(at + 1));
    }
  }

  /** Writes what {@link #read} reads, but the answers. */
  static void writeFixed(SessionRow row, int answers, ByteBuffer target) {
    target.putLong(0, row.id());
    target.putLong(USED_MILLIS, row.usedMillis());
    target.putLong(TIME_TO_LIVE_MILLIS, row.timeToLiveMillis());
    target.putLong(LOWEST, row.lowest());
    target.putInt(WINDOW, row.window());
    target.putInt(ANSWERS, answers);
    target.putLong(HAS_WORKED, row.hasWorked() ? 1L << 56 : 0);
  }
}
