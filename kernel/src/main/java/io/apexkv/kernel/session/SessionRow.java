package io.apexkv.kernel.session;

import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.store.Records;
import java.nio.ByteBuffer;

/**
 * One session where it lies in memory, or another one once it {@linkplain #pointAt points there}.
 *
 * <pre>
 *   id u64 · used u64 (log time in ms) · timeToLiveMillis u64 · lowest u64
 *   older u64 · newer u64 (addresses) · window u32 · answerBits u8 · hasWorked u8 · zero u16
 *   answers: one for each number, at number mod 2^answerBits: answer u8 · result u64
 * </pre>
 *
 * The answers are those of the numbers from {@code lowest} on; 0 is none, and then the result is 0
 * too. There is room for fewer than the window at first, and for more when a command needs it: a
 * session costs what it uses.
 */
final class SessionRow {

  private static final int ID = 0;
  private static final int USED_MILLIS = 8;
  private static final int TIME_TO_LIVE_MILLIS = 16;
  private static final int LOWEST = 24;
  private static final int OLDER = 32;
  private static final int NEWER = 40;
  private static final int WINDOW = 48;
  private static final int ANSWER_BITS = 52;
  private static final int HAS_WORKED = 53;
  private static final int ANSWERS = MemoryPools.SESSION_BYTES;

  /** Bytes of an answer with its result. */
  static final int ANSWER_BYTES = MemoryPools.KEPT_ANSWER_BYTES;

  private static final int RESULT = 1;
  private static final ByteBuffer NO_ANSWER = ByteBuffer.allocate(ANSWER_BYTES);

  /** Answers that every session has room for, as a power of two: with them a row has 128 bytes. */
  static final int LEAST_ANSWER_BITS = 3;

  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private int offset;
  private long address = Records.NONE;

  /** Bytes of a row with room for so many answers. */
  static int bytes(int answerBits) {
    return ANSWERS + (ANSWER_BYTES << answerBits);
  }

  void pointAt(Records records, long newAddress) {
    buffer = records.buffer(newAddress);
    offset = Records.offset(newAddress);
    address = newAddress;
  }

  /** Makes a new session of the bytes that it points at. */
  void begin(long id, int window, long timeToLiveMillis, long logTimeMillis) {
    buffer.putLong(offset + ID, id);
    buffer.putLong(offset + USED_MILLIS, logTimeMillis);
    buffer.putLong(offset + TIME_TO_LIVE_MILLIS, timeToLiveMillis);
    buffer.putLong(offset + LOWEST, 1);
    buffer.putInt(offset + WINDOW, window);
    buffer.putInt(offset + ANSWER_BITS, LEAST_ANSWER_BITS << 24);
    clear(0, 1 << LEAST_ANSWER_BITS);
  }

  long address() {
    return address;
  }

  long id() {
    return buffer.getLong(offset + ID);
  }

  /** Log time of the last command, or of its opening. */
  long usedMillis() {
    return buffer.getLong(offset + USED_MILLIS);
  }

  void setUsedMillis(long logTimeMillis) {
    buffer.putLong(offset + USED_MILLIS, logTimeMillis);
  }

  /** The last moment of log time at which it lives, unless it is used again. */
  long livesUntilMillis() {
    long untilMillis = usedMillis() + timeToLiveMillis();
    return untilMillis < 0 ? Long.MAX_VALUE : untilMillis;
  }

  long timeToLiveMillis() {
    return buffer.getLong(offset + TIME_TO_LIVE_MILLIS);
  }

  /** Whether a command was applied under it. */
  boolean hasWorked() {
    return buffer.get(offset + HAS_WORKED) != 0;
  }

  void setHasWorked() {
    buffer.put(offset + HAS_WORKED, (byte) 1);
  }

  long older() {
    return buffer.getLong(offset + OLDER);
  }

  void setOlder(long other) {
    buffer.putLong(offset + OLDER, other);
  }

  long newer() {
    return buffer.getLong(offset + NEWER);
  }

  void setNewer(long other) {
    buffer.putLong(offset + NEWER, other);
  }

  /** The lowest number whose answer is kept; it never goes back. */
  long lowest() {
    return buffer.getLong(offset + LOWEST);
  }

  /** Commands that may be unanswered at a time. */
  int window() {
    return buffer.getInt(offset + WINDOW);
  }

  /** Answers that it has room for, as a power of two. */
  int answerBits() {
    return buffer.get(offset + ANSWER_BITS);
  }

  /** Forgets the answers below a number; the client has them. */
  void forgetBelow(long number) {
    long lowest = lowest();
    if (number <= lowest) {
      return;
    }
    long answers = Math.min(number - lowest, 1L << answerBits());
    for (long i = 0; i < answers; i++) {
      setAnswer(lowest + i, 0, 0);
    }
    buffer.putLong(offset + LOWEST, number);
  }

  /** The answer of a number from the lowest on, or 0 if it has none. */
  int answer(long number) {
    return number - lowest() < 1L << answerBits() ? buffer.get(answerAt(number)) & 0xFF : 0;
  }

  /** The result of a number that has an answer. */
  long result(long number) {
    return buffer.getLong(answerAt(number) + RESULT);
  }

  /** Keeps the answer of a number that there is room for. */
  void setAnswer(long number, int answer, long result) {
    int at = answerAt(number);
    buffer.put(at, (byte) answer);
    buffer.putLong(at + RESULT, result);
  }

  /** Numbers from the lowest on, up to the last one that has an answer. */
  int answers() {
    int count = 1 << answerBits();
    while (count > 0 && answer(lowest() + count - 1) == 0) {
      count--;
    }
    return count;
  }

  /**
   * Writes the answers of so many numbers from the lowest on, with their results. One whose results
   * have a slot is written as none.
   */
  void writeAnswers(int count, SessionSweep.Output output) {
    int runFrom = answerAt(lowest());
    int runBytes = 0;
    for (int i = 0; i < count; i++) {
      int at = answerAt(lowest() + i);
      boolean hasSlot = answer(lowest() + i) == KeptResults.IN_SLOT;
      if (runBytes > 0 && (hasSlot || at != runFrom + runBytes)) {
        output.bytes(buffer, runFrom, runBytes);
        runBytes = 0;
      }
      if (hasSlot) {
        output.bytes(NO_ANSWER, 0, ANSWER_BYTES);
      } else {
        runFrom = runBytes == 0 ? at : runFrom;
        runBytes += ANSWER_BYTES;
      }
    }
    if (runBytes > 0) {
      output.bytes(buffer, runFrom, runBytes);
    }
  }

  private int answerAt(long number) {
    int place = (int) number & ((1 << answerBits()) - 1);
    return offset + ANSWERS + place * ANSWER_BYTES;
  }

  /** Makes use of the bytes that it got for more answers; see {@link Records#move}. */
  void widen(int newAnswerBits) {
    int oldAnswers = 1 << answerBits();
    clear(oldAnswers, 1 << newAnswerBits);
    buffer.put(offset + ANSWER_BITS, (byte) newAnswerBits);
    long lowest = lowest();
    for (long number = lowest; number < lowest + oldAnswers; number++) {
      int oldAt = offset + ANSWERS + ((int) number & (oldAnswers - 1)) * ANSWER_BYTES;
      int answer = buffer.get(oldAt);
      long result = buffer.getLong(oldAt + RESULT);
      buffer.put(oldAt, (byte) 0);
      buffer.putLong(oldAt + RESULT, 0);
      setAnswer(number, answer, result); // no other one stands there: places differ by more bits
    }
  }

  private void clear(int fromPlace, int toPlace) {
    int end = offset + ANSWERS + toPlace * ANSWER_BYTES;
    for (int at = offset + ANSWERS + fromPlace * ANSWER_BYTES; at < end; at++) {
      buffer.put(at, (byte) 0);
    }
  }
}
