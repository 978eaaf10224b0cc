package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The body of PRE_VOTE_ANSWER and of VOTE_ANSWER: a {@link Ballot}, and the term that was asked. In
 * a partition, the voter's reading of log time follows.
 */
public final class VoteAnswer {

  public static final int BYTES = 16;

  /** With a reading. */
  public static final int READING_BYTES = 40;

  private static final Ballot[] BALLOTS = Ballot.values();

  private VoteAnswer() {}

  public static void put(ByteBuffer buffer, int body, Ballot ballot, long asked) {
    buffer.putLong(body, (long) ballot.ordinal() << 56);
    buffer.putLong(body + 8, asked);
  }

  public static Ballot ballot(ByteBuffer buffer, int body) {
    return BALLOTS[buffer.get(body)];
  }

  public static long asked(ByteBuffer buffer, int body) {
    return buffer.getLong(body + 8);
  }

  /** Adds a reading to a body that was just put. */
  public static void putReading(
      ByteBuffer buffer, int body, long term, long millis, long toldMillis) {
    buffer.putLong(body + 16, term);
    buffer.putLong(body + 24, millis);
    buffer.putLong(body + 32, toldMillis);
  }

  /** The term of the leader that the reading comes from, or else of the voter's last entry. */
  public static long readingTerm(ByteBuffer buffer, int body, int length) {
    return length == BYTES ? 0 : buffer.getLong(body + 16);
  }

  /** The reading; 0 if there is none. */
  public static long readingMillis(ByteBuffer buffer, int body, int length) {
    return length == BYTES ? 0 : buffer.getLong(body + 24);
  }

  /** The log time at which that leader told it; 0 if none has since the boot. */
  public static long toldMillis(ByteBuffer buffer, int body, int length) {
    return length == BYTES ? 0 : buffer.getLong(body + 32);
  }

  public static boolean valid(ByteBuffer buffer, int body, int length) {
    return (length == BYTES || length == READING_BYTES)
        && readingMillis(buffer, body, length) >= 0
        && (buffer.get(body) & 0xFF) < BALLOTS.length
        && buffer.getLong(body) << 8 == 0;
  }
}
