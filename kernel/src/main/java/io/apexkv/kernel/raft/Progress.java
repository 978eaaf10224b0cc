package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;

/**
 * What a leader knows of one follower's log, and what it has under way to it (etcd's tracker).
 *
 * <pre>
 * from                  event                                           to
 * PROBE                 an append is sent                               PROBE_SENT
 * PROBE, REPLICATE      the next entries are gone: offers a snapshot    SNAPSHOT
 * REPLICATE             an append is sent                               REPLICATE
 * any                   an answer accepts                               REPLICATE
 * any                   a refusal, a timeout, a new connection or term  PROBE
 * </pre>
 *
 * <p>The window grows with what waits: as much may be under way as still waits to be sent, but the
 * usual window at least and the largest at most. So half of what a follower lacks is always under
 * way, and arrives within a round trip: network, disk and back. Whoever lacks more than twice what
 * the log grows by in a round trip therefore gains, as long as that growth is less than the largest
 * window. A slow disk makes the round trip long, and takes a whole window as one write.
 */
final class Progress {

  enum State {
    /** It is unknown where the logs match. One append may be sent. */
    PROBE,
    /** That append awaits its answer. */
    PROBE_SENT,
    /** The offer of a snapshot awaits its answer, which comes when the snapshot has arrived. */
    SNAPSHOT,
    /** Appends follow each other without waiting, within a window. */
    REPLICATE;

    boolean mayBecome(State next) {
      return switch (next) {
        case PROBE, REPLICATE -> true;
        case PROBE_SENT -> this == PROBE;
        case SNAPSHOT -> this == PROBE || this == REPLICATE;
      };
    }
  }

  private static final long NO_READ = 0;

  private final long retryNanos;
  private final int usualWindowBytes;
  private final int largestWindowBytes;
  private final Inflights inflights;

  private State state = State.PROBE;

  /** The term of leadership that the fields below belong to. */
  private long term;

  /**
   * The follower holds everything up to here. Goes back in a term only when the follower's server
   * was started again.
   */
  private long matchIndex;

  /** The next entry to send; above {@code matchIndex}. */
  private long nextIndex = 1;

  /** Except in REPLICATE: where the probe begins, to be sent again from there. */
  private long probeIndex = 1;

  /** When to give up waiting for an answer, if one is awaited. */
  private long retryAtNanos = TimerQueue.NONE;

  private long awaitsSinceNanos;

  /** The term in which a read of entries for this follower began, while it is in flight. */
  private long readingTerm = NO_READ;

  /** What was read last and found no room to be sent, in bytes; 0 if it was sent. */
  private int readWaitsForBytes;

  /** The match index at the last sample of {@link LaggingPeers}; 0 if that is not known. */
  private long sampledIndex;

  /** For an empty learner: the index that its first snapshot should cover; 0 if none is chosen. */
  private long firstSnapshotIndex;

  /** When the leader stops waiting for that snapshot to be saved and fetched. */
  private long firstSnapshotUntilNanos;

  Progress(Config config) {
    inflights = new Inflights(config.knobs());
    retryNanos = config.timing().electionTimeoutNanos() / 2;
    usualWindowBytes = config.limits().appendWindowBytes();
    largestWindowBytes = config.largestAppendWindowBytes();
  }

  /** A leader's term begins: nothing is known, so it probes from behind its last entry. */
  void begin(long leaderTerm, long next) {
    term = leaderTerm;
    matchIndex = 0;
    sampledIndex = 0;
    firstSnapshotIndex = 0;
    probe(next);
  }

  long term() {
    return term;
  }

  long matchIndex() {
    return matchIndex;
  }

  long nextIndex() {
    return nextIndex;
  }

  /** The follower has everything up to here, as far as its answers tell. */
  long assumedIndex() {
    return state == State.REPLICATE ? matchIndex : probeIndex - 1;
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
    return switch (state) {
      case PROBE -> true;
      case PROBE_SENT, SNAPSHOT -> false;
      case REPLICATE -> waitingBytes > 0 && roomBytes(waitingBytes) > 0;
    };
  }

  /**
   * A message with entries up to {@code last} was sent, or with none if that is before the next.
   */
  void sent(long nowNanos, long last, long bytes) {
    moveTo(state == State.REPLICATE ? State.REPLICATE : State.PROBE_SENT);
    if (last >= nextIndex) {
      inflights.sent(last, bytes);
      nextIndex = last + 1;
    }
    if (retryAtNanos == TimerQueue.NONE) {
      awaitAnswer(nowNanos);
    }
  }

  private void awaitAnswer(long nowNanos) {
    awaitsSinceNanos = nowNanos;
    retryAtNanos = nowNanos + retryNanos;
  }

  /** Entries that are still crossing a slow link are not sent again. */
  void postponeRetry(Outbox outbox, int node) {
    retryAtNanos =
        Math.max(retryAtNanos, outbox.postponedNanos(node, awaitsSinceNanos, retryNanos));
  }

  /** A snapshot was offered, since the next entries are gone; it is offered until it is there. */
  void offered(long nowNanos) {
    moveTo(State.SNAPSHOT);
    rewindTo(nextIndex);
    awaitAnswer(nowNanos);
  }

  /** An accepting answer. */
  void accepted(long nowNanos, long index) {
    if (index < matchIndex) {
      return; // late or repeated
    }
    boolean moved = index > matchIndex;
    matchIndex = index;
    moveTo(State.REPLICATE);
    nextIndex = Math.max(nextIndex, index + 1);
    inflights.arrived(index);
    if (inflights.isEmpty()) {
      retryAtNanos = TimerQueue.NONE;
    } else if (moved) {
      awaitAnswer(nowNanos);
    }
  }

  /**
   * A refusing answer: falls back to probing from the hint, unless the answer is late: the follower
   * has more than the hint for certain, or the hint is not before what was sent.
   *
   * @param hinted the next index that the hint leads to
   * @return whether it fell back
   */
  boolean refused(long hinted) {
    long probed = state == State.REPLICATE ? nextIndex : probeIndex;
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
    return readingTerm == NO_READ
        && inflights.roomBytes(windowBytes) >= Math.max(messageBytes, windowBytes / 2)
        && sendBytes > 0
        && sendBytes >= readWaitsForBytes;
  }

  /** Bytes to read for this follower at most: what it can be sent, and of a probe one message. */
  long readBytes(int messageBytes) {
    long windowBytes = windowBytes(Long.MAX_VALUE);
    return state != State.REPLICATE
        ? messageBytes
        : Math.min(windowBytes, inflights.roomBytes(windowBytes));
  }

  /** Bytes that were read and found no room; 0 if none. */
  int readWaitsForBytes() {
    return readWaitsForBytes;
  }

  /** What was read cannot be sent now. */
  void readFoundNoRoom(int bytes) {
    readWaitsForBytes = bytes;
  }

  void beganReading() {

    readingTerm = term;
  }

  /**
   * The read ended; whether its entries are still of use. They are not if this replica stopped
   * leading since: the log may have changed behind its back.
   */
  boolean endedReading(long leaderTerm, long firstIndex) {
    boolean isOfTerm = readingTerm != NO_READ && readingTerm == leaderTerm;
    readingTerm = NO_READ;
    readWaitsForBytes = 0;
    return isOfTerm && nextIndex == firstIndex;
  }

  /** Returns how many entries it has acknowledged since the last sample; 0 if that is unknown. */
  long sample(boolean needsSnapshot) {
    long before = sampledIndex;
    sampledIndex = needsSnapshot ? 0 : matchIndex;
    return before == 0 ? 0 : Math.max(0, sampledIndex - before);
  }

  void awaitFirstSnapshot(long index, long untilNanos) {
    firstSnapshotIndex = index;
    firstSnapshotUntilNanos = untilNanos;
  }

  long firstSnapshotIndex() {
    return firstSnapshotIndex;
  }

  boolean awaitsFirstSnapshot(long nowNanos) {
    return firstSnapshotIndex > 0 && nowNanos < firstSnapshotUntilNanos;
  }

  /** Checks the fields against the state, and the window against its messages. */
  void audit() {
    inflights.audit(matchIndex, nextIndex);
    boolean awaitsAnswer = state == State.REPLICATE ? !inflights.isEmpty() : state != State.PROBE;
    Check.that(
        awaitsAnswer == (retryAtNanos != TimerQueue.NONE),
        "a retry is due exactly while an answer is awaited");
    Check.that(
        state == State.REPLICATE || (matchIndex < probeIndex && probeIndex <= nextIndex),
        "a probe begins behind the match",
        probeIndex);
  }

  private void moveTo(State next) {
    Check.that(state.mayBecome(next), "progress follows its table", next.ordinal());
    state = next;
  }

  private void probe(long next) {
    moveTo(State.PROBE);
    rewindTo(next);
  }

  /** Gives up what is under way. */
  private void rewindTo(long next) {
    Check.that(next > matchIndex, "what matches is not sent again", next);

    probeIndex = next;
    nextIndex = next;
    inflights.clear();
    retryAtNanos = TimerQueue.NONE;
    readWaitsForBytes = 0;
  }
}
