package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.raft.ClockReading.Trust;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.VoteAnswer;
import java.nio.ByteBuffer;

/**
 * Keeps a partition's log time, which drives key expiry, in step with real time across leader
 * changes and restarts. Each replica has a <i>reading</i>, which advances with its monotonic clock:
 *
 * <pre>
 * counted  received from a leader since this node's boot; independent of wall clocks
 * dated    derived from the wall clock at boot and the node's saved offset
 * </pre>
 *
 * <p>Leaders send their time in appends, and voters their readings in vote answers. A new leader
 * adopts the latest counted reading, or failing that, the latest time that a majority's readings
 * have reached. So no minority can expire a key.
 *
 * <p>A reading omits its message's delay, so keys can only expire late.
 */
public final class LogTimeSync {

  private static final int NANOS_PER_MILLI = 1_000_000;

  /** The term of a reading that is not counted. */
  private static final long DATED = 0;

  /** Readings that are further apart show that a clock is wrong. */
  private static final long AGREE_MILLIS = 1_000;

  /**
   * If clocks disagree, a candidate waits this many election timeouts for more voters, up to a cap.
   */
  private static final int WAIT_TIMEOUTS = 10;

  private static final long MAX_WAIT_NANOS = 5_000_000_000L;
  private static final long NOT_WAITING = Long.MAX_VALUE;

  /** The step of {@link #dateOffsetMillis}, and the drift that it ignores. */
  private static final long DATE_STEP_MILLIS = 16;

  private final NodeClock node;
  private final boolean isPartition;
  private final long waitNanos;
  private final Replicas replicas;
  private final RaftLog log;
  private final LogClock clock;
  private final OutageTracker outage;

  /** The term of the leader that this replica's reading comes from, or {@link #DATED}. */
  private long term = DATED;

  /** The reading at {@link #atNanos}. */
  private long millis;

  private long atNanos;

  /** Log time minus wall clock, as saved before this boot. */
  private long bootOffsetMillis = NodeClock.NO_OFFSET;

  private long dateOffsetMillis;
  private boolean hasAnswers;
  private long waitsUntilNanos = NOT_WAITING;

  LogTimeSync(long group, RaftNode node, Replicas replicas, RaftLog log, LogClock clock) {
    this.node = node.clock();
    isPartition = Config.isPartition(group);
    long timeoutNanos = node.config().timing().electionTimeoutNanos();
    waitNanos = Math.min(WAIT_TIMEOUTS * timeoutNanos, MAX_WAIT_NANOS);
    this.replicas = replicas;
    this.log = log;
    this.clock = clock;
    outage = new OutageTracker(timeoutNanos);
  }

  /** The last outage that this replica has ended as a leader. */
  public OutageTracker outage() {
    return outage;
  }

  /** Whether this group's log time is real time: that of a partition is. */
  public boolean isOn() {
    return isPartition;
  }

  /** The log time of an entry that this replica creates now. */
  public long stamp(long nowNanos, long wallMillis) {
    return isOn() ? clock.count(nowNanos, wallMillis) : clock.stamp(nowNanos, wallMillis);
  }

  /** Like {@link #stamp}, for the leader of a term, which adopts the result as its reading. */
  long lead(long nowNanos, long wallMillis, long leaderTerm) {
    long nowMillis = stamp(nowNanos, wallMillis);
    if (isOn()) {
      take(nowNanos, leaderTerm, nowMillis);
    }
    return nowMillis;
  }

  /**
   * On the leader: the log time of a date, minus that date. Equal dates must get equal log times,
   * so it changes only after a drift. It is rounded, so that the next leader likely has the same.
   */
  public long dateOffsetMillis(long nowNanos) {
    long exactMillis = stamp(nowNanos, node.wallMillis()) - node.wallMillis();
    if (Math.abs(exactMillis - dateOffsetMillis) > DATE_STEP_MILLIS) {
      dateOffsetMillis =
          Math.floorDiv(exactMillis + DATE_STEP_MILLIS / 2, DATE_STEP_MILLIS) * DATE_STEP_MILLIS;
    }
    return dateOffsetMillis;
  }

  // Across restarts.

  /** This node has booted with an offset that it had saved. */
  public void booted(long nowNanos, long savedOffsetMillis) {
    bootOffsetMillis = savedOffsetMillis;
    millis = node.wallMillis() + savedOffsetMillis;
    atNanos = nowNanos;
  }

  /**
   * The reading minus the wall clock, or {@link NodeClock#NO_OFFSET}. The offset absorbs wall clock
   * jumps, so they have no effect after the next boot.
   */
  public long offsetMillis(long nowNanos) {
    long readingMillis = readingMillis(nowNanos);
    if (readingMillis == 0) {
      return NodeClock.NO_OFFSET;
    }
    long offsetMillis = readingMillis - node.wallMillis();
    // A clock that is behind since the boot may be right again at the next one.
    return isDated() ? Math.min(offsetMillis, bootOffsetMillis) : offsetMillis;
  }

  private boolean isDated() {
    return term == DATED && bootOffsetMillis != NodeClock.NO_OFFSET;
  }

  /** A lower bound on the current log time; 0 if this replica has no reading. */
  private long readingMillis(long nowNanos) {
    if (!isOn()) {
      return 0;
    }
    long reading = term == DATED && !isDated() ? 0 : extrapolate(millis, atNanos, nowNanos);
    if (isDated()) {
      reading =
          Math.min(
              reading, node.wallMillis() + bootOffsetMillis); // the clock may have been set back
    }
    return Math.clamp(reading, clock.countedMillis(nowNanos), Long.MAX_VALUE);
  }

  private static long extrapolate(long thenMillis, long thenNanos, long nowNanos) {
    return thenMillis + (nowNanos - thenNanos) / NANOS_PER_MILLI;
  }

  // From leader to follower.

  /** On the leader: the {@link Append#ageMillis} of an append that ends at this index. */
  long ageForAppend(long nowNanos, long leaderTerm, long lastIndex) {
    long entryMillis = isOn() ? log.logTimeMillisAt(lastIndex) : 0;
    if (entryMillis == 0) {
      return Append.NO_AGE;
    }
    return lead(nowNanos, node.wallMillis(), leaderTerm) - entryMillis;
  }

  /**
   * Adopts the leader's time from an append that ends at this index, after the log has handled it.
   */
  void onAppend(long nowNanos, long leaderTerm, long lastIndex, long ageMillis) {
    if (ageMillis != Append.NO_AGE
        && log.lastIndex() == lastIndex
        && log.lastTerm() == leaderTerm) {
      take(nowNanos, leaderTerm, log.lastLogTimeMillis() + ageMillis);
    }
  }

  private void take(long nowNanos, long leaderTerm, long nowMillis) {
    if (leaderTerm != term) {
      node.heardNewLeader();
    }
    term = leaderTerm;
    millis = nowMillis;
    atNanos = nowNanos;
    waitsUntilNanos = NOT_WAITING;
    if (hasAnswers) {
      forgetAnswers();
    }
  }

  /** Clears the voters' readings from a finished election. */
  private void forgetAnswers() {
    hasAnswers = false;
    for (Replica other : replicas.others()) {
      other.reading.clear();
    }
  }

  // From voter to candidate.

  /** Adds this replica's reading to its answer to a candidate. */
  void putReading(long nowNanos, ByteBuffer buffer, int body) {
    long toldMillis = term == DATED ? 0 : millis;
    VoteAnswer.putReading(buffer, body, readingTerm(), readingMillis(nowNanos), toldMillis);
  }

  /** A dated reading continues from the last leader whose entries this replica has saved. */
  private long readingTerm() {
    return term == DATED ? log.lastTerm() : term;
  }

  /** A voter has answered. */
  void heard(long nowNanos, Replica voter, ByteBuffer buffer, int body, int bodyBytes) {
    hasAnswers = true;
    long readingTerm = VoteAnswer.readingTerm(buffer, body, bodyBytes);
    long toldMillis = VoteAnswer.toldMillis(buffer, body, bodyBytes);
    boolean isCounted = toldMillis > 0 && isCurrent(readingTerm, toldMillis);
    Trust trust = isCounted ? Trust.COUNTED : trustOfUncounted(readingTerm);
    voter.reading.set(nowNanos, trust, VoteAnswer.readingMillis(buffer, body, bodyBytes));
  }

  private Trust trustOfUncounted(long readingTerm) {
    return readingTerm < log.lastTerm() ? Trust.OUTDATED : Trust.CURRENT;
  }

  /**
   * A reading from before the last entry could expire that entry's keys early: its clock may have
   * drifted for long, or a later leader may have continued from an earlier time.
   */
  private boolean isCurrent(long toldTerm, long toldMillis) {
    return toldTerm != DATED && toldTerm == log.lastTerm() && toldMillis >= log.lastLogTimeMillis();
  }

  /**
   * Whether a candidate that could win should first hear more voters. Of two clocks that disagree
   * the slower one counts, and a third may show that this is the wrong one.
   */
  boolean waitsForReadings(long nowNanos) {
    if (!isOn()
        || latestCountedMillis(nowNanos) > 0
        || replicas.voters().isAll(voter -> voter.reading.trust() != Trust.NONE)) {
      return false;
    }
    long agreedMillis = agreedMillis(nowNanos);
    if (replicas
        .voters()
        .isAll(voter -> voter.reading.millis(nowNanos) <= agreedMillis + AGREE_MILLIS)) {
      return false;
    }
    waitsUntilNanos = Math.min(waitsUntilNanos, nowNanos + waitNanos);
    return nowNanos < waitsUntilNanos;
  }

  /** This replica was elected: returns the log time at which its term begins. */
  long beginTerm(long nowNanos, long wallMillis, long newTerm) {
    if (!isOn()) {
      return stamp(nowNanos, wallMillis);
    }
    long foundMillis = latestCountedMillis(nowNanos);
    if (foundMillis == 0) {
      foundMillis = agreedMillis(nowNanos);
    }
    if (log.lastLogTimeMillis() > 0 && foundMillis > clock.countedMillis(nowNanos)) {
      clock.follow(nowNanos, foundMillis);
    }
    return lead(nowNanos, wallMillis, newTerm);
  }

  /** The latest counted reading, or 0. Refreshes this replica's own reading first. */
  private long latestCountedMillis(long nowNanos) {
    Replica self = replicas.self();
    self.reading.set(nowNanos, trustOfUncounted(readingTerm()), readingMillis(nowNanos));
    long latestMillis = isCurrent(term, millis) ? self.reading.millis(nowNanos) : 0;
    for (Replica other : replicas.others()) {
      if (other.reading.trust() == Trust.COUNTED && other.reading.ageNanos(nowNanos) <= waitNanos) {
        latestMillis = Math.max(latestMillis, other.reading.millis(nowNanos));
      }
    }
    return latestMillis;
  }

  /** The latest time that the readings of a majority have reached. */
  private long agreedMillis(long nowNanos) {
    return replicas.voters().reachedByMajority(voter -> supportOf(voter, nowNanos));
  }

  /**
   * An outdated reading is ahead by what later elections have lost. With one wrong clock it could
   * make a majority, so it counts only as far as all newer readings have reached.
   */
  private long supportOf(Replica voter, long nowNanos) {
    long supportMillis = voter.reading.millis(nowNanos);
    if (voter.reading.trust() == Trust.OUTDATED) {
      supportMillis = Math.min(supportMillis, boundBy(replicas.self(), nowNanos));
      for (Replica other : replicas.followers()) {
        supportMillis = Math.min(supportMillis, boundBy(other, nowNanos));
      }
    }
    return supportMillis;
  }

  private static long boundBy(Replica voter, long nowNanos) {
    long readingMillis = voter.reading.millis(nowNanos);
    return voter.reading.trust() == Trust.OUTDATED || readingMillis == 0
        ? Long.MAX_VALUE
        : readingMillis;
  }
}
