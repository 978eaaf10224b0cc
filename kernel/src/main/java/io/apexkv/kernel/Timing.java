package io.apexkv.kernel;

/**
 * The clocks of Raft and of gossip, in nanoseconds.
 *
 * @param electionTimeoutNanos a follower campaigns after a silence drawn from [this, 2 x this)
 *     (Raft, section 5.2; 150 to 300 ms there); a leader without a quorum steps down after this
 * @param heartbeatNanos the longest silence of a leader; at most a third of the election timeout
 * @param scrubNanos how often a node reads all its files, and compares all keys of the groups that
 *     it leads; 0 if only on demand
 * @param readLeases whether reads rest on clocks
 */
public record Timing(
    long electionTimeoutNanos,
    long heartbeatNanos,
    GossipTiming gossip,
    long scrubNanos,
    ReadLeaseMode readLeases) {

  private static final long MILLI = 1_000_000L;

  /**
   * An answer that is so late is not sent to a client that knows it by its place alone, and the
   * connection is closed. If the client has given up waiting (after 5 s, mostly), it would take the
   * answer for that to its next request.
   */
  public static final long LATE_ANSWER_NANOS = 4_500 * MILLI;

  /** A server that has not answered for so many election timeouts is overdue. */
  public static final int OVERDUE_TIMEOUTS = 4;

  private static final long MOST_OVERDUE_NANOS = 1_000 * MILLI;
  private static final int PATIENCE_TIMEOUTS = 16;
  private static final long MOST_PATIENCE_NANOS = 4_000 * MILLI;

  /** The paper's values: elections after 150 to 300 ms, heartbeats each 30 ms. No gossip. */
  public static final Timing DEFAULT = new Timing(150 * MILLI, 30 * MILLI);

  public Timing {
    if (scrubNanos < 0) {
      throw new IllegalArgumentException(
          "the period of scrubs is 0 or more, but got " + scrubNanos);
    }
    if (heartbeatNanos <= 0 || electionTimeoutNanos / 3 < heartbeatNanos) {
      throw new IllegalArgumentException(
          "heartbeats come at least three times an election timeout, but got "
              + heartbeatNanos
              + " ns and "
              + electionTimeoutNanos
              + " ns");
    }
  }

  /** Without scrubs and leases. */
  public Timing(long electionTimeoutNanos, long heartbeatNanos, GossipTiming gossip) {
    this(electionTimeoutNanos, heartbeatNanos, gossip, 0, ReadLeaseMode.NONE);
  }

  /** Raft's clocks, without gossip. */
  public Timing(long electionTimeoutNanos, long heartbeatNanos) {
    this(electionTimeoutNanos, heartbeatNanos, GossipTiming.OFF);
  }

  /**
   * How long a request may wait for other servers: for a few elections and some service, but at
   * most 4 s, so that its refusal comes before {@link #LATE_ANSWER_NANOS}.
   */
  public long patienceNanos() {
    return Math.min(PATIENCE_TIMEOUTS * electionTimeoutNanos, MOST_PATIENCE_NANOS);
  }

  /**
   * How long a leader may hold a request. It is shorter than a forwarding peer's timeout, so that
   * the peer receives the error.
   */
  public long leaderWaitNanos() {
    return patienceNanos() / 4 * 3;
  }

  /** When a request finds a server overdue: within 1 s, so that it has time left to ask others. */
  public long overdueNanos() {
    return Math.min(OVERDUE_TIMEOUTS * electionTimeoutNanos, MOST_OVERDUE_NANOS);
  }

  /**
   * How long a server or an etcd endpoint may still use a user table that was replaced. It is
   * longer than a heartbeat interval, in which a follower learns of the commit.
   */
  public static long userGraceNanos(long electionTimeoutNanos) {
    return Math.max(1_000 * MILLI, electionTimeoutNanos / 2);
  }

  /** The same with other clocks of gossip. */
  public Timing with(GossipTiming other) {
    return new Timing(electionTimeoutNanos, heartbeatNanos, other, scrubNanos, readLeases);
  }

  /** The same with another use of leases. */
  public Timing with(ReadLeaseMode other) {
    return new Timing(electionTimeoutNanos, heartbeatNanos, gossip, scrubNanos, other);
  }

  /** The same with another period of scrubs. */
  public Timing withScrubs(long periodNanos) {
    return new Timing(electionTimeoutNanos, heartbeatNanos, gossip, periodNanos, readLeases);
  }

  /**
   * When the first scrub begins: 1 to 2 % of the period after a boot, so that a node that restarts
   * often is scrubbed too.
   *
   * @param turn spreads the scrubs of different nodes
   */
  public long firstScrubNanos(long bootNanos, int turn) {
    return scrubNanos == 0 ? Long.MAX_VALUE : bootNanos + scrubNanos / 800 * (8 + turn % 8);
  }
}
