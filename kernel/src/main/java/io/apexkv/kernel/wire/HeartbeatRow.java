package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * A row of HEARTBEAT (group, sender, receiver, term, commit, readRound) or of HEARTBEAT_ANSWER
 * (group, sender, receiver, term, readRound, room); a frame's body is rows and nothing else.
 */
public final class HeartbeatRow {

  public static final int BYTES = 48;

  /** An answer's room has two levels of so many bits: of the memory, and above it of the disk. */
  private static final int LEVEL_BITS = 2;

  /** The bit above the levels. */
  private static final int CAN_TAKE_OVER = 16;

  private static final int DECLINES = 2 * CAN_TAKE_OVER;

  private HeartbeatRow() {}

  /** Writes a leader's row. */
  public static void put(
      ByteBuffer buffer,
      int row,
      long group,
      long sender,
      long receiver,
      long term,
      long commit,
      long readRound) {
    buffer.putLong(row, group);
    buffer.putLong(row + 8, sender);
    buffer.putLong(row + 16, receiver);
    buffer.putLong(row + 24, term);
    buffer.putLong(row + 32, commit);
    buffer.putLong(row + 40, readRound);
  }

  /**
   * Writes a follower's row.
   *
   * @param memoryLevel for values: 0 enough, 1 short, 2 none for the next entry
   * @param diskLevel for the log: 0 enough, 1 for deletions, 2 for no entry of a client
   * @param canTakeOver whether the leader may hand over to this follower
   */
  public static void putAnswer(
      ByteBuffer buffer,
      int row,
      long group,
      long sender,
      long receiver,
      long term,
      long readRound,
      int memoryLevel,
      int diskLevel,
      boolean canTakeOver) {
    int room = (canTakeOver ? CAN_TAKE_OVER : 0) | diskLevel << LEVEL_BITS | memoryLevel;
    put(buffer, row, group, sender, receiver, term, readRound, room);
  }

  public static long group(ByteBuffer buffer, int row) {
    return buffer.getLong(row);
  }

  public static long sender(ByteBuffer buffer, int row) {
    return buffer.getLong(row + 8);
  }

  public static long receiver(ByteBuffer buffer, int row) {
    return buffer.getLong(row + 16);
  }

  public static long term(ByteBuffer buffer, int row) {
    return buffer.getLong(row + 24);
  }

  /** Of a leader's row. */
  public static long commit(ByteBuffer buffer, int row) {
    return buffer.getLong(row + 32);
  }

  /** Of a leader's row. */
  public static long readRound(ByteBuffer buffer, int row) {
    return buffer.getLong(row + 40);
  }

  /** Of a follower's row. */
  public static long answeredRound(ByteBuffer buffer, int row) {
    return buffer.getLong(row + 32);
  }

  /** Of a follower's row. */
  public static int memoryLevel(ByteBuffer buffer, int row) {
    return (int) buffer.getLong(row + 40) & (1 << LEVEL_BITS) - 1;
  }

  /** Of a follower's row. */
  public static int diskLevel(ByteBuffer buffer, int row) {
    return (int) buffer.getLong(row + 40) >>> LEVEL_BITS & (1 << LEVEL_BITS) - 1;
  }

  /** Of a follower's row. */
  public static boolean canTakeOver(ByteBuffer buffer, int row) {
    return (buffer.getLong(row + 40) & CAN_TAKE_OVER) != 0;
  }

  /** Adds to a follower's row that it works, but declines to lead. */
  public static void setDeclines(ByteBuffer buffer, int row) {
    buffer.putLong(row + 40, buffer.getLong(row + 40) | DECLINES);
  }

  public static boolean declines(ByteBuffer buffer, int row) {
    return (buffer.getLong(row + 40) & DECLINES) != 0;
  }

  /** Whether the body is whole rows, each without a negative number. */
  public static boolean valid(ByteBuffer buffer, int body, int length) {
    if (length % BYTES != 0) {
      return false;
    }
    for (int row = body; row < body + length; row += BYTES) {
      if (term(buffer, row) < 0 || buffer.getLong(row + 32) < 0 || buffer.getLong(row + 40) < 0) {
        return false;
      }
    }
    return true;
  }
}
