package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The value of a key that is a lock: <i>tickets</i>, in the order of their requests. The first
 * ticket that has not expired holds the lock. A ticket's token is the version of the log entry that
 * asked for it, so each holder has a higher token than all before it.
 *
 * <pre>
 *   magic u32 "lock" · for each ticket: token u64 · timeToLiveMillis u64 · expiresAtMillis u64
 * </pre>
 *
 * <p>One instance is used again and again: {@link #read}, change, {@link #write}.
 */
public final class LockQueue {

  private static final int MAGIC = 0x6C6F_636B;
  private static final int MAGIC_BYTES = 4;
  private static final int TICKET_BYTES = 24;

  /** The most that one ticket adds to a value. */
  public static final int GROWTH_BYTES = MAGIC_BYTES + TICKET_BYTES;

  private final long[] tokens = new long[ResultCodes.LOCK_TICKETS];
  private final long[] timesToLive = new long[ResultCodes.LOCK_TICKETS];
  private final long[] expiries = new long[ResultCodes.LOCK_TICKETS];
  private int count;
  private long nowMillis;

  /** A queue without tickets. */
  public LockQueue() {}

  /** Becomes the queue of a key that is absent, at a log time. */
  public void clear(long logTimeMillis) {
    count = 0;
    nowMillis = logTimeMillis;
  }

  /**
   * Takes up the tickets of a value that are alive at a log time.
   *
   * @return false if the value is no queue; any client can write any bytes
   */
  public boolean read(ByteBuffer buffer, int offset, int length, long logTimeMillis) {
    clear(logTimeMillis);
    if (!hasForm(buffer, offset, length)) {
      return false;
    }
    for (int at = offset + MAGIC_BYTES; at < offset + length; at += TICKET_BYTES) {
      tokens[count] = buffer.getLong(at);
      timesToLive[count] = buffer.getLong(at + 8);
      expiries[count] = buffer.getLong(at + 16);
      if (ClauseKind.LOCK.numberProblem(timesToLive[count]) != null) {
        return false;
      }
      count += expiries[count] > nowMillis ? 1 : 0;
    }
    return true;
  }

  /**
   * Takes up all tickets of a stored value, also expired ones, so that it keeps its length.
   *
   * @return false if it is no queue, or if a client has written it
   */
  public boolean readStored(ByteBuffer buffer, int offset, int length, long keyExpiresAtMillis) {
    return read(buffer, offset, length, 0)
        && bytes() == length
        && expiresAtMillis() == keyExpiresAtMillis;
  }

  /** Whether a value has the length and the beginning of a queue. */
  public static boolean hasForm(ByteBuffer buffer, int offset, int length) {
    return length % TICKET_BYTES == MAGIC_BYTES
        && length / TICKET_BYTES <= ResultCodes.LOCK_TICKETS
        && buffer.getInt(offset) == MAGIC;
  }

  /**
   * Whether a waiter may sleep on: the value has its ticket, and an earlier one that lives until
   * the waiter's next renewal, which is due after a third of its time to live.
   */
  public static boolean keepsWaiting(ByteBuffer buffer, int offset, int length, long token) {
    int end = hasForm(buffer, offset, length) ? offset + length : offset;
    long othersEndMillis = 0;
    for (int at = offset + MAGIC_BYTES; at < end; at += TICKET_BYTES) {
      long expiresAtMillis = buffer.getLong(at + 16);
      if (buffer.getLong(at) == token) {
        return expiresAtMillis - othersEndMillis <= buffer.getLong(at + 8) * 2 / 3;
      }
      othersEndMillis = Math.max(othersEndMillis, expiresAtMillis);
    }
    return false;
  }

  /**
   * Lets each ticket that was alive at one log time live for its whole time from a later one on.
   * The queue was read at log time 0, so it has all tickets and keeps its length.
   *
   * @return whether any ticket has changed
   */
  public boolean renewAll(long aliveMillis, long fromMillis) {
    boolean isChanged = false;
    for (int place = 0; place < count; place++) {
      long freshMillis = fromMillis + timesToLive[place];
      if (expiries[place] > aliveMillis && expiries[place] < freshMillis) {
        expiries[place] = freshMillis;
        isChanged = true;
      }
    }
    return isChanged;
  }

  /** Advances to a log time, and drops the tickets that have expired by then. */
  public void advanceTo(long logTimeMillis) {
    nowMillis = logTimeMillis;
    for (int place = count - 1; place >= 0; place--) {
      if (expiries[place] <= nowMillis) {
        remove(place);
      }
    }
  }

  /** Gives all tickets with a token above some number another one. */
  public void replaceTokensAbove(long highestKept, long token) {
    for (int place = 0; place < count; place++) {
      tokens[place] = tokens[place] > highestKept ? token : tokens[place];
    }
  }

  /** The token of the holder; 0 if there is none. */
  public long holder() {
    return count == 0 ? 0 : tokens[0];
  }

  /** How many tickets stand before that with this token; -1 if there is no such ticket. */
  public int placeOf(long token) {
    for (int place = 0; place < count; place++) {
      if (tokens[place] == token) {
        return place;
      }
    }
    return -1;
  }

  /** Adds a ticket at the end, and returns its place; -1 if the queue is full. */
  public int add(long token, long timeToLiveMillis) {
    if (count == tokens.length) {
      return -1;
    }
    tokens[count] = token;
    timesToLive[count] = timeToLiveMillis;
    renew(count);
    return count++;
  }

  /** Lets a ticket live for its whole time again. */
  public void renew(int place) {
    expiries[place] = nowMillis + timesToLive[place];
  }

  /** Whether a renewal at the queue's log time would shorten a ticket. */
  public boolean outlastsRenewal(int place) {
    return expiries[place] > nowMillis + timesToLive[place];
  }

  /** Removes a ticket. */
  public void remove(int place) {
    count--;
    System.arraycopy(tokens, place + 1, tokens, place, count - place);
    System.arraycopy(timesToLive, place + 1, timesToLive, place, count - place);
    System.arraycopy(expiries, place + 1, expiries, place, count - place);
  }

  /** After how many ms all tickets before a place have expired, unless they are renewed. */
  public long waitMillis(int place) {
    long lastMillis = nowMillis;
    for (int before = 0; before < place; before++) {
      lastMillis = Math.max(lastMillis, expiries[before]);
    }
    return lastMillis - nowMillis;
  }

  /** The log time at which all tickets have expired, and so the key does. */
  public long expiresAtMillis() {
    return nowMillis + waitMillis(count);
  }

  /** The length of its value. */
  public int bytes() {
    return MAGIC_BYTES + count * TICKET_BYTES;
  }

  /** Writes its value. */
  public void write(ByteBuffer buffer, int offset) {
    buffer.putInt(offset, MAGIC);
    for (int place = 0; place < count; place++) {
      int at = offset + MAGIC_BYTES + place * TICKET_BYTES;
      buffer.putLong(at, tokens[place]);
      buffer.putLong(at + 8, timesToLive[place]);
      buffer.putLong(at + 16, expiries[place]);
    }
  }

  /** Whether it has no ticket. */
  public boolean isEmpty() {
    return count == 0;
  }
}
