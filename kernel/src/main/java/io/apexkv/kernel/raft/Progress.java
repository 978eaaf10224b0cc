package io.apexkv.kernel.raft;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.TimerQueue;

/**
 * What a leader knows of one follower's log, and what it has under way to it (etcd's tracker).
 *
 * <pre>
 * PROBING      one message at a time, until an answer tells where the logs match: an append, or the
 *              offer of a snapshot if the next entries are gone
 *              accepted -> REPLICATING; refused -> PROBING from the hint
 * REPLICATING  messages follow each other without waiting, within a window
 *              refused, no answer in time, or a new connection -> PROBING
 * </pre>
 *
 * <p>The window grows with what waits: as much may be under way as still waits to be sent, but the
 * usual window at least and the largest at most. So half of what a follower lacks is always under
 * way, and arrives within a round trip: network, disk and back. Whoever lacks more than twice what
 * the log grows by in a round trip therefore gains, as long as that growth is less than the largest
 * window. A slow disk makes the round trip long, and takes a whole window as one write.
 */
final class Progress {

  private final long retryNanos;
  private final int usualWindowBytes;
  private final int largestWindowBytes;
  private final Inflights inflights;

  private boolean probing;

  /**
   * The follower holds everything up to here. Goes back in a term only when the follower's server
   * was started again.
   */
  private long matchIndex;

  /** The next entry to send; above {@code matchIndex}. */
  private long nextIndex;

  /** While probing: where the probe begins, to be sent again from there. */
  private long probeIndex;

  /** While probing: the probe is under way. */
  private boolean probeSent;

  /** When to give up waiting for an answer, if one is awaited. */
  private long retryAtNanos = TimerQueue.NONE;

  /** A read of entries for this follower is under way; with the term that it was asked in. */
  private boolean reading;

  private long readingTerm;

  /** What was read last and found no room to be sent, in bytes; 0 if it was sent. */
  private int readWaitsForBytes;

  /** The latest round of reads that a message to this follower carried. */
  private long sentRound;

  Progress(long retryNanos, int usualWindowBytes, int largestWindowBytes, Knobs knobs) {
    inflights = new Inflights(knobs);
    this.retryNanos = retryNanos;
    this.usualWindowBytes = usualWindowBytes;
    this.largestWindowBytes = largestWindowBytes;
  }

  /** A leader's term begins: nothing is known, so it probes from behind its last entry. */
  void begin(long next) {
    matchIndex = 0;
    sentRound = 0;
    probe(next);
  }

  long matchIndex() {
    return matchIndex;
  }

  long nextIndex() {
    return nextIndex;
  }

  /** The follower has everything up to here, as far as its answers tell. */
  long assumedIndex() {
    return probing ? probeIndex - 1 : matchIndex;
  }

  long sentRound() {
    return sentRound;
  }

  long retryAtNanos() {
    return retryAtNanos;
  }

  /** Most bytes of entries that may be under way while so many wait to be sent. */
  long windowBytes(long waitingBytes) {
    return Math.clamp(waitingBytes, usualWindowBytes, largestWindowBytes);
  }

  /** Bytes of entries that may be sent now; 0 or less if none, large if nothing is under way. */
  long roomBytes(long waitingBytes) {
    return inflights.roomBytes(windowBytes(waitingBytes));
  }

  /** Whether a message should go out, given how much of the leader's log waits for one. */
  boolean wantsAppend(long waitingBytes) {
    return probing ? !probeSent : waitingBytes > 0 && roomBytes(waitingBytes) > 0;
  }

  /**
   * A message with entries up to {@code last} was sent, or with none if that is before the next.
   */
  void sent(long nowNanos, long last, long bytes, long round) {
    sentRound = Math.max(sentRound, round);
    probeSent |= probing;
    if (last >= nextIndex) {
      inflights.sent(last, bytes);
      nextIndex = last + 1;
    }
    if (retryAtNanos == TimerQueue.NONE) {
      retryAtNanos = nowNanos + retryNanos;
    }
  }

  /** A snapshot was offered, since the next entries are gone; it is offered until it is there. */
  void offered(long nowNanos) {
    if (!probing) {
      probe(nextIndex);
    }
    probeSent = true;
    retryAtNanos = nowNanos + retryNanos;
  }

  /** A heartbeat carried a round of reads. */
  void sentHeartbeat(long round) {
    sentRound = Math.max(sentRound, round);
  }

  /** An accepting answer; returns whether the match index moved. */
  boolean accepted(long nowNanos, long index) {
    if (index < matchIndex) {
      return false; // late or repeated
    }
    boolean moved = index > matchIndex;
    matchIndex = index;
    probing = false;
    nextIndex = Math.max(nextIndex, index + 1);
    inflights.arrived(index);
    if (inflights.isEmpty()) {
      retryAtNanos = TimerQueue.NONE;
    } else if (moved) {
      retryAtNanos = nowNanos + retryNanos;
    }
    return moved;
  }

  /**
   * A refusing answer: falls back to probing from the hint, unless the answer is late: the follower
   * has more than the hint for certain, or the hint is not before what was sent.
   *
   * @param hinted the next index that the hint leads to
   * @return whether it fell back
   */
  boolean refused(long hinted) {
    long probed = probing ? probeIndex : nextIndex;
    if (hinted <= matchIndex || hinted >= probed) {
      return false;
    }
    probe(hinted);
    return true;
  }

  /** Whatever is under way may be lost: begins again behind what is known for certain. */
  void restart() {
    probe(assumedIndex() + 1);
  }

  /**
   * The follower's server was started again, and may have lost what it acknowledged: no disk is
   * perfect. So nothing is certain any more, and the next answer tells it anew.
   */
  void forgetMatch() {
    restart();
    matchIndex = 0;
  }

  /**
   * Whether to read entries for this follower: one read at a time, and only if what is read can go,
   * lest every flush reads the same again; and not before half of the window is free, since a read
   * of a few bytes takes the disk as long as one of many.
   *
   * @param messageBytes of a whole message, for which the window must have room
   * @param sendBytes what the connection takes now
   */
  boolean wantsRead(int messageBytes, int sendBytes) {
    long windowBytes = windowBytes(Long.MAX_VALUE);
    return !reading
        && inflights.roomBytes(windowBytes) >= Math.max(messageBytes, windowBytes / 2)
        && sendBytes > 0
        && sendBytes >= readWaitsForBytes;
  }

  /** Bytes to read for this follower at most: what it can be sent, and of a probe one message. */
  long readBytes(int messageBytes) {
    long windowBytes = windowBytes(Long.MAX_VALUE);
    return probing ? messageBytes : Math.min(windowBytes, inflights.roomBytes(windowBytes));
  }

  /** Bytes that were read and found no room; 0 if none. */
  int readWaitsForBytes() {
    return readWaitsForBytes;
  }

  /** What was read cannot be sent now. */
  void readFoundNoRoom(int bytes) {
    readWaitsForBytes = bytes;
  }

  void beganReading(long term) {
    reading = true;
    readingTerm = term;
  }

  /**
   * The read ended; whether its entries are still of use. They are not if this replica stopped
   * leading since: the log may have changed behind its back.
   */
  boolean endedReading(long term, long firstIndex) {
    reading = false;
    readWaitsForBytes = 0;
    return readingTerm == term && nextIndex == firstIndex;
  }

  private void probe(long next) {
    Check.that(next > matchIndex, "what matches is not sent again", next);
    probing = true;
    probeSent = false;
    probeIndex = next;
    nextIndex = next;
    inflights.clear();
    retryAtNanos = TimerQueue.NONE;
    readWaitsForBytes = 0;
  }
}
