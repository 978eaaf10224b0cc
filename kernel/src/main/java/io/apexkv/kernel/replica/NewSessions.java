package io.apexkv.kernel.replica;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ErrorCause;

/** A leader's admission control for client sessions: count limits, memory and per-caller quotas. */
public final class NewSessions {

  static final String NO_MEMORY = ErrorCause.SESSION_MEMORY_FULL.message();

  /**
   * With full memory, a group still accepts its session limit divided by this, and at least one.
   */
  private static final int FIRST_DIVISOR = 16;

  /** The first sessions of all groups use at most the memory reserve divided by this. */
  private static final int RESERVE_DIVISOR = 4;

  /**
   * While sessions are scarce, a connection may request the session limit divided by this, per
   * period in which a new session is safe from eviction; at least {@link #MIN_RATE}, and one per
   * partition.
   */
  private static final int RATE_DIVISOR = 200;

  private static final int PURPOSE_SALT = 0x5A17;

  private static final int MIN_RATE = 8;

  private final Group raft;
  private final SessionTable sessions;
  private final Config config;
  private final KernelClock clock;
  private final TraceQueue traces;
  private final Slabs slabs;
  private final long firstSessionsBytes;
  private final MemoryDemand growth = new MemoryDemand();

  /** Sessions that this leader has appended but not applied. */
  private int opening;

  NewSessions(
      Config config,
      KernelClock clock,
      TraceQueue traces,
      Group raft,
      SessionTable sessions,
      Slabs slabs) {
    this.config = config;
    this.clock = clock;
    this.traces = traces;
    this.raft = raft;
    this.sessions = sessions;
    this.slabs = slabs;
    firstSessionsBytes = slabs.reservedBytes() / RESERVE_DIVISOR;
  }

  /** Whether more than half of the sessions that the group may have are open. */
  public boolean areScarce() {
    return sessions.size() > config.limits().sessions() / 2;
  }

  /**
   * The group's current session limit. With full memory it is the current count, so a new session
   * evicts an idle one. An owner at its quota must evict one of its own.
   *
   * @param id the new session's id; 0 if it names no owner
   */
  public int atMost(long id) {
    if (isAtQuota(id)) {
      return SessionTable.REPLACES_OWN;
    }
    return hasMemory() ? config.limits().sessions() : sessions.size();
  }

  /** Entries that are not applied yet may all open sessions of this owner. */
  private boolean isAtQuota(long id) {
    int share = Principal.quotaKeyOf(id);
    long coming =
        raft.leadsUpToDate() ? opening : raft.view().lastIndex() - raft.view().appliedIndex();
    long free = config.limits().sessions() - sessions.size() - coming;
    return id != 0
        && Principal.isQuotaReached(share, sessions.size() + coming, free)
        && Principal.isQuotaReached(share, sessions.sessionsOf(share) + coming, free);
  }

  private boolean hasMemory() {
    return isFirst() || (!raft.majorityIsShort() && slabs.hasRoomFor(ofOne()));
  }

  private MemoryDemand ofOne() {
    return growth.none().andSession(SessionTable.NEW_SESSION_BYTES);
  }

  /** The memory that a new session needs. With full memory it reuses an evicted session's. */
  public MemoryDemand growth() {
    return isFirst() || !hasMemory() ? growth.none() : ofOne();
  }

  /**
   * Whether a new session is one of the group's first. Their memory is taken from the reserve, so
   * that clients can also come to delete when that is all.
   */
  private boolean isFirst() {
    long inReserve = firstSessionsBytes / config.groups() / SessionTable.NEW_SESSION_BYTES;
    int max = Math.max(1, config.limits().sessions() / FIRST_DIVISOR);
    return sessions.size() + opening < Math.min(max, inReserve);
  }

  /** Why no session can be opened now, as far as is known before; null if one can. */
  public @Nullable String rejectionReason(int atMost, long id) {
    Limits limits = config.limits();
    long logTimeMillis = raft.time().stamp(clock.nowNanos(), clock.wallMillis());
    boolean hasMemory = hasMemory();
    boolean isAtQuota = atMost == SessionTable.REPLACES_OWN;
    boolean hasPlace =
        isAtQuota
            ? sessions.isIdlestOf(Principal.quotaKeyOf(id), limits.sessionMillis(), logTimeMillis)
            : sessions.hasPlace(atMost, limits.sessionMillis(), logTimeMillis);
    if (hasPlace) {
      return null;
    }
    traces.add(Trace.SESSION_REFUSED, raft.view().group(), sessions.size(), 0);
    if (isAtQuota) {
      return ErrorCause.SESSION_QUOTA.message();
    }
    return hasMemory ? tooMany() : NO_MEMORY;
  }

  /** The refusal of a session that finds no idle one to replace. */
  String tooMany() {
    return "BUSY: the group has all the "
        + sessions.size()
        + " sessions that it may have, and they are in use; close some, or try again later";
  }

  /** This leader has appended a new session. */
  void appended() {
    opening++;
  }

  /** A new session was applied. */
  void applied() {
    opening--;
  }

  /** This node does not lead any more. */
  void deposed() {
    opening = 0;
  }

  /** What makes the id of the next session differ from those of other clusters and times. */
  public long salt() {
    ClusterId cluster = config.cluster();
    return Streams.draw(
        cluster.high(), PURPOSE_SALT, cluster.low(), raft.view().group(), clock.wallMillis());
  }

  /** The salt with which the next proposal opens the session of a chosen id. */
  public long saltOf(long session) {
    return LogEntry.saltOf(session, raft.nextIndex(clock.nowNanos(), clock.wallMillis()));
  }

  /** Counts a request for a scarce session; returns an error above the rate limit, else null. */
  public @Nullable String checkRateLimit(Connection connection) {
    Limits limits = config.limits();
    int max = Math.max(config.groups(), limits.sessions() / RATE_DIVISOR);
    int share = Math.max(MIN_RATE, max);
    long periodMillis = SessionTable.freshMillis(limits.sessionMillis());
    if (connection.askForScarceSession(share, periodMillis * 1_000_000, clock.nowNanos())) {
      return null;
    }
    return "BUSY: the group has few sessions left, and this connection asked for "
        + share
        + " within "
        + periodMillis
        + " ms; use the ones that it has, or try again later";
  }

  /** Checks the count of opening sessions against the log. */
  void audit() {
    long unapplied = raft.view().lastIndex() - raft.view().appliedIndex();
    Check.that(opening >= 0 && opening <= unapplied, "each opening session has an entry", opening);
  }
}
