package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.VoteAnswer;
import java.nio.ByteBuffer;

/**
 * Carries a partition's log time through changes of leader and through restarts, so that it is real
 * time. Each replica has a <i>reading</i>, which runs with its monotonic clock:
 *
 * <pre>
 * counted  it comes from a leader since this node's boot. No wall clock has a part in it
 * dated    it comes from the wall clock at boot, and from the offset that the node had saved
 * </pre>
 *
 * <p>Leaders tell their time in appends, and voters their readings in answers. A new leader takes
 * the latest counted reading. Only if it has heard none does it take the latest time that the
 * readings of a majority have reached. So no minority can end a key.
 *
 * <p>A reading misses the time that its message took. So it errs only toward keys that live longer.
 */
public final class RealTime {

  private static final int NANOS_PER_MILLI = 1_000_000;

  /** The term of a reading that is not counted. */
  private static final long DATED = 0;

  /** Readings that are further apart show that a clock is wrong. */
  private static final long AGREE_MILLIS = 1_000;

  /** Then a candidate waits so many election timeouts for the other voters, within a bound. */
  private static final int WAIT_TIMEOUTS = 10;

  private static final long MOST_WAIT_NANOS = 5_000_000_000L;
  private static final long NOT_WAITING = Long.MAX_VALUE;

  private final NodeClock node;
  private final boolean isPartition;
  private final long waitNanos;
  private final Replicas replicas;
  private final RaftLog log;
  private final LogClock clock;
  private final Outage outage;

  /** The term of the leader that this replica's reading comes from, or {@link #DATED}. */
  private long term = DATED;

  /** The reading at {@link #atNanos}. */
  private long millis;

  private long atNanos;

  /** Log time less the wall clock, as this node had saved it before its boot. */
  private long bootOffsetMillis = NodeClock.NO_OFFSET;

  private boolean hasAnswers;
  private long waitsUntilNanos = NOT_WAITING;

  RealTime(long group, RaftNode node, Replicas replicas, RaftLog log, LogClock clock) {
    this.node = node.clock();
    isPartition = Config.isPartition(group);
    long timeoutNanos = node.config().timing().electionTimeoutNanos();
    waitNanos = Math.min(WAIT_TIMEOUTS * timeoutNanos, MOST_WAIT_NANOS);
    this.replicas = replicas;
    this.log = log;
    this.clock = clock;
    outage = new Outage(timeoutNanos);
  }

  /** The last one that this replica has ended as a leader. */
  public Outage outage() {
    return outage;
  }

  /** Whether this group's log time is real time. */
  public boolean isOn() {
    return isPartition && node.isRealTime();
  }

  /** The log time of an entry that this replica makes now. */
  public long stamp(long nowNanos, long wallMillis) {
    return isOn() ? clock.count(nowNanos, wallMillis) : clock.stamp(nowNanos, wallMillis);
  }

  /** The same for the leader of a term, whose reading this is from now on. */
  long lead(long nowNanos, long wallMillis, long leaderTerm) {
    long nowMillis = stamp(nowNanos, wallMillis);
    if (isOn()) {
      take(nowNanos, leaderTerm, nowMillis);
    }
    return nowMillis;
  }

  // Over a restart.

  /** This node has booted with an offset that it had saved. */
  public void booted(long nowNanos, long savedOffsetMillis) {
    bootOffsetMillis = savedOffsetMillis;
    millis = node.wallMillis() + savedOffsetMillis;
    atNanos = nowNanos;
  }

  /**
   * The reading less the wall clock, or {@link NodeClock#NO_OFFSET}. A jump of the wall clock
   * changes it by as much, and so does not count after the next boot.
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

  /** What log time has at least reached by now; 0 if this replica has no reading. */
  private long readingMillis(long nowNanos) {
    if (!isOn()) {
      return 0;
    }
    long reading = term == DATED && !isDated() ? 0 : runOn(millis, atNanos, nowNanos);
    if (isDated()) {
      reading = Math.min(reading, node.wallMillis() + bootOffsetMillis); // it was set back since
    }
    return Math.clamp(reading, clock.countedMillis(nowNanos), Long.MAX_VALUE);
  }

  private static long runOn(long thenMillis, long thenNanos, long nowNanos) {
    return thenMillis + (nowNanos - thenNanos) / NANOS_PER_MILLI;
  }

  // From leader to follower.

  /** While leading: for {@link Append#ageMillis} of an append that ends with an entry. */
  long tell(long nowNanos, long leaderTerm, long lastIndex) {
    long entryMillis = isOn() ? log.logTimeMillisAt(lastIndex) : 0;
    if (entryMillis == 0) {
      return Append.NO_AGE;
    }
    return lead(nowNanos, node.wallMillis(), leaderTerm) - entryMillis;
  }

  /** An append that ends with this index has come, and the log has taken what it could. */
  void told(long nowNanos, long leaderTerm, long lastIndex, long ageMillis) {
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

  /** They were for an election that is over. */
  private void forgetAnswers() {
    hasAnswers = false;
    for (Replica other : replicas.others()) {
      other.hasAnswered = false;
      other.isCounted = false;
      other.readingMillis = 0;
    }
  }

  // From voter to candidate.

  /** Adds this replica's reading to its answer to a candidate. */
  void putReading(long nowNanos, ByteBuffer buffer, int body) {
    long toldMillis = term == DATED ? 0 : millis;
    VoteAnswer.putReading(buffer, body, readingTerm(), readingMillis(nowNanos), toldMillis);
  }

  /** A dated reading goes on from the last leader whose entries this replica has saved. */
  private long readingTerm() {
    return term == DATED ? log.lastTerm() : term;
  }

  /** A voter has answered. */
  void heard(long nowNanos, Replica voter, ByteBuffer buffer, int body, int bodyBytes) {
    hasAnswers = true;
    long readingTerm = VoteAnswer.readingTerm(buffer, body, bodyBytes);
    long toldMillis = VoteAnswer.toldMillis(buffer, body, bodyBytes);
    note(nowNanos, voter, readingTerm, VoteAnswer.readingMillis(buffer, body, bodyBytes));
    voter.isCounted = toldMillis > 0 && isCurrent(readingTerm, toldMillis);
  }

  private void note(long nowNanos, Replica voter, long readingTerm, long readingMillis) {
    voter.hasAnswered = true;
    voter.isOutdated = readingTerm < log.lastTerm();
    voter.readingMillis = Math.min(readingMillis, LogClock.LATEST_MILLIS);
    voter.readingNanos = nowNanos;
  }

  /**
   * A reading from before the last entry could end that entry's keys early: its clock may have
   * drifted for long, or a later leader may have gone on from an earlier time.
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
        || replicas.voters().isAll(voter -> voter.hasAnswered)) {
      return false;
    }
    long agreedMillis = agreedMillis(nowNanos);
    if (replicas
        .voters()
        .isAll(voter -> readingOf(voter, nowNanos) <= agreedMillis + AGREE_MILLIS)) {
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

  /** The latest counted reading, or 0. It takes up this replica's own reading first. */
  private long latestCountedMillis(long nowNanos) {
    Replica self = replicas.self();
    note(nowNanos, self, readingTerm(), readingMillis(nowNanos));
    long latestMillis = isCurrent(term, millis) ? self.readingMillis : 0;
    for (Replica other : replicas.others()) {
      if (other.isCounted && nowNanos - other.readingNanos <= waitNanos) {
        latestMillis = Math.max(latestMillis, readingOf(other, nowNanos));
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
    long supportMillis = readingOf(voter, nowNanos);
    if (voter.isOutdated) {
      supportMillis = Math.min(supportMillis, boundBy(replicas.self(), nowNanos));
      for (Replica other : replicas.followers()) {
        supportMillis = Math.min(supportMillis, boundBy(other, nowNanos));
      }
    }
    return supportMillis;
  }

  private static long boundBy(Replica voter, long nowNanos) {
    long readingMillis = readingOf(voter, nowNanos);
    return voter.isOutdated || readingMillis == 0 ? Long.MAX_VALUE : readingMillis;
  }

  private static long readingOf(Replica voter, long nowNanos) {
    return voter.readingMillis == 0 ? 0 : runOn(voter.readingMillis, voter.readingNanos, nowNanos);
  }
}
