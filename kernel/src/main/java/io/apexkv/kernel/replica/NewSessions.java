package io.apexkv.kernel.replica;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ErrorCause;

/** Whether a group has a place for a new session, and memory: what its leader decides. */
public final class NewSessions {

  static final String NO_MEMORY =
      "BUSY: no memory is left for more sessions, or more unanswered commands of one;"
          + " delete keys, close sessions, or give the nodes more --memory";

  /** One part in so many of a group's sessions are accepted with full memory, and at least one. */
  private static final int FIRST_PARTS = 16;

  /** And those of all groups together take one part in so many of the reserve. */
  private static final int RESERVE_PARTS = 4;

  /**
   * While a group has few sessions left, a connection may ask for a 200th of all of them in the
   * time that a fresh one is safe, and at least for so many, and for one of each partition.
   */
  private static final int SHARES = 200;

  private static final int PURPOSE_SALT = 0x5A17;

  private static final int LEAST_SHARE = 8;

  /** The unconfirmed results of one share take at most one part in so many of the memory. */
  private static final int RESULTS_PARTS = 8;

  private static final int SHORT_RESULTS_BYTES = 2048;

  private final Group raft;
  private final SessionTable sessions;
  private final Config config;
  private final KernelClock clock;
  private final TraceQueue traces;
  private final Slabs slabs;
  private final long firstSessionsBytes;
  private final MemoryDemand growth = new MemoryDemand();

  /** Those that this leader has appended and not applied. */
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
    firstSessionsBytes = slabs.reservedBytes() / RESERVE_PARTS;
  }

  /** Whether more than half of the sessions that the group may have are open. */
  public boolean areScarce() {
    return sessions.size() > config.limits().sessions() / 2;
  }

  /**
   * The sessions that the group may have now: as many as there are if memory has no room for more.
   * Then a new one replaces one that is idle. If the owner has its share, it must be one of that
   * owner.
   *
   * @param id of the new one; 0 if it names no owner
   */
  public int atMost(long id) {
    if (hasItsShare(id)) {
      return SessionTable.REPLACES_OWN;
    }
    return hasMemory() ? config.limits().sessions() : sessions.size();
  }

  /** Entries that are not applied yet may all open sessions of this owner. */
  private boolean hasItsShare(long id) {
    int share = Principal.shareOf(id);
    long coming =
        raft.leadsUpToDate() ? opening : raft.view().lastIndex() - raft.view().appliedIndex();
    long free = config.limits().sessions() - sessions.size() - coming;
    return id != 0
        && Principal.hasEnough(share, sessions.size() + coming, free)
        && Principal.hasEnough(share, sessions.sessionsOf(share) + coming, free);
  }

  /**
   * Why the results of a transaction can't be kept; null if they can. Even beyond its share, a
   * client may have one short result in each session. So it can always confirm what it has.
   */
  public @Nullable String obstacleToResults(
      long session, long number, long lowestUnanswered, int resultsBytes) {
    int share = Principal.shareOf(session);
    long mostBytes =
        Math.max(slabs.mostBytes() / RESULTS_PARTS, 2L * config.limits().maxValueBytes());
    long excessBytes = sessions.keptResults().bytesOf(share) - mostBytes;
    boolean mayKeep =
        excessBytes < 0
            || !Principal.isBounded(share)
            || (number == lowestUnanswered && resultsBytes <= SHORT_RESULTS_BYTES)
            || sessions.keptBytesBelow(session, lowestUnanswered) > excessBytes;
    return mayKeep
        ? null
        : "BUSY: the sessions of this caller keep over "
            + mostBytes
            + " bytes of results; confirm them, or read without a session";
  }

  private boolean hasMemory() {
    return isFirst() || (!raft.majorityIsShort() && slabs.hasRoomFor(ofOne()));
  }

  private MemoryDemand ofOne() {
    return growth.none().andSession(SessionTable.NEW_SESSION_BYTES);
  }

  /** That of a new session. Without memory it takes that of the one it replaces. */
  public MemoryDemand growth() {
    return isFirst() || !hasMemory() ? growth.none() : ofOne();
  }

  /**
   * Whether a new session is one of the group's first. Their memory is taken from the reserve, so
   * that clients can also come to delete when that is all.
   */
  private boolean isFirst() {
    long inReserve = firstSessionsBytes / config.groups() / SessionTable.NEW_SESSION_BYTES;
    int most = Math.max(1, config.limits().sessions() / FIRST_PARTS);
    return sessions.size() + opening < Math.min(most, inReserve);
  }

  /** Why no session can be opened now, as far as is known before; null if one can. */
  public @Nullable String obstacle(int atMost, long id) {
    Limits limits = config.limits();
    long logTimeMillis = raft.time().stamp(clock.nowNanos(), clock.wallMillis());
    boolean hasMemory = hasMemory();
    boolean hasItsShare = atMost == SessionTable.REPLACES_OWN;
    boolean hasPlace =
        hasItsShare
            ? sessions.isIdlestOf(Principal.shareOf(id), limits.sessionMillis(), logTimeMillis)
            : sessions.hasPlace(atMost, limits.sessionMillis(), logTimeMillis);
    if (hasPlace) {
      return null;
    }
    traces.add(Trace.SESSION_REFUSED, raft.view().group(), sessions.size(), 0);
    if (hasItsShare) {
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

  /** One of them was applied. */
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

  /** Counts a request for a scarce session; returns the error if it had its share, else null. */
  public @Nullable String countShare(Connection connection) {
    Limits limits = config.limits();
    int most = Math.max(config.groups(), limits.sessions() / SHARES);
    int share = Math.max(LEAST_SHARE, most);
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
}
