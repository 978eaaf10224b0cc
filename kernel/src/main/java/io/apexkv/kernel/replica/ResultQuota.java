package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A leader's quota on the transaction results that one caller's sessions cache for retries. A
 * client confirms results with its next write, or closes its session. Dead clients, and idle ones
 * of 0.3.0, keep their last ones. The leader closes their sessions when the quota is needed.
 */
public final class ResultQuota {

  /** The quota is the node's memory divided by this. */
  private static final int MEMORY_DIVISOR = 8;

  private static final int SHORT_RESULTS_BYTES = 2048;

  /** A search for idle sessions may visit all of a group, so it is rate-limited. */
  private static final long EVICTION_INTERVAL_NANOS = 1_000_000_000L;

  private static final int MAX_EVICTIONS = 256;

  private final Config config;
  private final KernelClock clock;
  private final TraceQueue traces;
  private final Group raft;
  private final SessionTable sessions;
  private final Slabs slabs;
  private final ProposalGate gate;
  private long nextEvictionNanos = Long.MIN_VALUE;

  ResultQuota(
      Config config,
      KernelClock clock,
      TraceQueue traces,
      Group raft,
      SessionTable sessions,
      Slabs slabs,
      ProposalGate gate) {
    this.config = config;
    this.clock = clock;
    this.traces = traces;
    this.raft = raft;
    this.sessions = sessions;
    this.slabs = slabs;
    this.gate = gate;
  }

  /**
   * Returns null if a transaction's results may be cached. Otherwise it starts to evict the
   * caller's idle sessions, and returns the error.
   */
  public @Nullable String admit(
      long session, long number, long lowestUnanswered, int resultsBytes) {
    int quotaKey = Principal.quotaKeyOf(session);
    long maxBytes =
        Math.max(slabs.mostBytes() / MEMORY_DIVISOR, 2L * config.limits().maxValueBytes());
    long excessBytes = sessions.keptResults().bytesOf(quotaKey) - maxBytes;
    if (excessBytes < 0 || !Principal.isBounded(quotaKey)) {
      return null;
    }
    // Large results must not starve locks and counters, or a group that has not caused the excess.
    boolean isShort = resultsBytes <= SHORT_RESULTS_BYTES;
    boolean fitsSecondQuota =
        excessBytes < maxBytes && (isShort || sessions.resultBytes() < maxBytes / config.groups());
    boolean confirmsResults =
        (isShort && number == lowestUnanswered)
            || sessions.keptBytesBelow(session, lowestUnanswered) > excessBytes;
    if (fitsSecondQuota || confirmsResults) {
      return null;
    }
    evictIdleSessions(quotaKey, session);
    return "BUSY: the sessions of this caller keep over "
        + maxBytes
        + " bytes of results; close clients that are done, or read outside of writing transactions";
  }

  /**
   * Idleness is judged by the applied entries. A client that returns at this moment gets its
   * answers, and then opens a new session.
   */
  private void evictIdleSessions(int quotaKey, long requester) {
    if (clock.nowNanos() < nextEvictionNanos || !raft.leadsUpToDate()) {
      return;
    }
    nextEvictionNanos = clock.nowNanos() + EVICTION_INTERVAL_NANOS;
    long nowMillis = raft.time().stamp(clock.nowNanos(), clock.wallMillis());
    List<Long> idle =
        sessions.idleWithResults(
            quotaKey, SHORT_RESULTS_BYTES, config.limits().sessionMillis(), nowMillis);
    idle.removeIf(session -> session == requester);
    Proposal close = new Proposal();
    ByteBuffer payload = ByteBuffer.allocate(LogEntry.CLOSE_BYTES);
    for (long session : idle.subList(0, Math.min(idle.size(), MAX_EVICTIONS))) {
      close.set(EntryCodec.CLOSE_SESSION, payload.putLong(0, session), 0, LogEntry.CLOSE_BYTES);
      if (!gate.appendTick(close)) {
        return;
      }
      traces.add(Trace.SESSION_EXPIRED, raft.view().group(), session, 1);
    }
  }
}
