package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.DueKeys;
import io.apexkv.kernel.state.StateMachine;
import io.apexkv.kernel.state.TtlReset;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.watch.ReadSet;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Lets log time pass for keys that expire. Only entries carry log time, so when a key is due by the
 * leader's clock, the leader appends an empty entry: a <i>tick</i>. A read of that key waits for
 * it. No replica ever looks at a clock to decide whether a key is present.
 */
final class ExpiryTicks {

  /** What {@link #indexFor} answers if a read needs a tick, and the log takes none. */
  static final long REFUSED = -1;

  /** Log time between ticks that no read waits for, unless the last one left due keys. */
  private static final long PAUSE_MILLIS = 10;

  private static final long RETRY_MILLIS = 50;

  /**
   * While any key has a TTL, entries are at most this far apart. They keep the replicas' clocks in
   * sync. Also, a start that skips downtime continues from the last entry, which would otherwise
   * extend the TTLs of an idle group.
   */
  private static final long LONGEST_GAP_MILLIS = 60_000;

  /** Entries are a tenth of the time to the first expiry apart, but at least this far. */
  private static final long SHORTEST_GAP_MILLIS = 2_000;

  /** Log time is at most a tenth faster than time. */
  private static final long MIN_NANOS_PER_MILLI = 900_000;

  private static final int LANES = 16;

  private final Group raft;
  private final StateMachine machine;
  private final Engine engine;
  private final SessionTable sessions;
  private final TtlReset ttlReset;
  private final KernelClock clock;
  private final TraceQueue traces;
  private final ProposalGate gate;
  private final TimerQueue timers;
  private final ByteBuffer limits = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
  private final Proposal tick = new Proposal();
  private final ValueRef value = new ValueRef();

  /**
   * By the last bits of an origin: the last tick that one of its reads waits for. Its later reads
   * wait too, so that they see no older state.
   */
  private final long[] awaited = new long[LANES];

  /** The entry that ended the last long outage of which this leader has warned. */
  private long warnedIndex;

  // The last tick of this leader.
  private long term;
  private long tickIndex;
  private long tickMillis;

  /** Its last tick that removes keys. */
  private long upkeepIndex;

  ExpiryTicks(
      KernelClock clock,
      TraceQueue traces,
      Group raft,
      StateMachine machine,
      ProposalGate gate,
      TimerQueue timers) {
    this.clock = clock;
    this.traces = traces;
    this.raft = raft;
    this.gate = gate;
    this.timers = timers;
    this.machine = machine;
    engine = machine.engine();
    sessions = machine.sessions();
    ttlReset = machine.ttlReset();
  }

  /** The entry that a read on the leader must see; 0 if there is none, or {@link #REFUSED}. */
  long indexFor(Request read, long applied, ByteBuffer key, int keyOffset, int keyLength) {
    if (raft.time().outage().lasts() || isBackup(read)) {
      long freshIndex = freshIndex(read, applied);
      if (freshIndex > 0) {
        return freshIndex;
      }
    }
    if (engine.firstExpiryMillis() == Items.NEVER && tickIndex <= applied) {
      return 0;
    }
    long nowMillis = nowMillis();
    int lane = (int) read.origin & (LANES - 1);
    long neededMillis =
        readsTtl(read, key, keyOffset, keyLength)
            ? nowMillis
            : engine.firstExpiryMillis() > nowMillis
                ? 0
                : neededMillis(read, nowMillis, key, keyOffset, keyLength);
    if (neededMillis > sessions.logTimeMillis()) {
      if (neededMillis > tickMillis && !append(nowMillis)) {
        return REFUSED;
      }
      awaited[lane] = tickIndex;
    }
    return awaited[lane];
  }

  /** Like {@link #indexFor}, for a step of a cross-partition read. */
  long indexForStep(Request read, long applied, ReadSet set, boolean isValidating) {
    long freshIndex = raft.time().outage().lasts() ? freshIndex(read, applied) : 0;
    if (freshIndex > 0 || engine.firstExpiryMillis() == Items.NEVER) {
      return freshIndex;
    }
    long nowMillis = nowMillis();
    boolean isScan = set.span != null && !set.span.countsKeys(); // it may have any key
    long expiryMillis = isScan ? engine.firstExpiryMillis() : set.expiryMillis();
    boolean needsTick = isValidating ? expiryMillis <= nowMillis : set.readsTtl();
    if (!needsTick || nowMillis <= sessions.logTimeMillis()) {
      return 0;
    }
    return nowMillis <= tickMillis || append(nowMillis) ? tickIndex : REFUSED;
  }

  /** A reported TTL counts from a committed time, so that it never grows under a later leader. */
  private boolean readsTtl(Request read, ByteBuffer clauses, int offset, int length) {
    if (TransactionReads.handles(read.command) && engine.firstExpiryMillis() != Items.NEVER) {
      for (int at = offset; at < offset + length; at = Clauses.after(clauses, at)) {
        if (Clauses.kindAt(clauses, at) == ClauseKind.TTL) {
          return true;
        }
      }
    }
    return false;
  }

  /** The client libraries ask for an index too, several times a second while they watch. */
  private boolean isBackup(Request read) {
    return read.command == ClientCommand.READ_INDEX
        && (read.ordered() || (read.forwarded() && !read.isQuestion()))
        && raft.time().isOn();
  }

  /**
   * A tick of now, if the log takes one; else 0. A backup needs it to know how much time its keys
   * have left. And a leader that still applies old entries does not know which keys are due.
   */
  private long freshIndex(Request read, long applied) {
    boolean mayBeDue =
        engine.firstExpiryMillis() != Items.NEVER || applied + 1 < raft.view().lastIndex();
    long nowMillis = nowMillis();
    if (!mayBeDue || (nowMillis > tickMillis && !append(nowMillis))) {
      return 0;
    }
    awaited[(int) read.origin & (LANES - 1)] = tickIndex;
    return tickIndex;
  }

  /** Appends a tick of now, if anything can expire and the log takes it. */
  void refresh() {
    if (raft.leadsUpToDate() && raft.time().isOn() && machine.dueMillis() != Items.NEVER) {
      append(nowMillis());
    }
  }

  /** The log time that the state must have reached for a read, while some key is due. */
  private long neededMillis(Request read, long nowMillis, ByteBuffer key, int offset, int length) {
    if (read.command == ClientCommand.READ_INDEX) {
      // A replica may read any key. A backup needs no tick, and must work on a full disk.
      return read.isQuestion() ? nowMillis : 0;
    }
    if (read.isMvcc()) {
      return 0; // an MVCC key exists until an entry has expired its lease
    }
    if (read.command != ClientCommand.GET && read.command != ClientCommand.GET_ITEM) {
      return nowMillis; // it may see any key
    }
    long hash = engine.hash(key, offset, length);
    if (engine.minExpiryMillis(hash, key, offset, length) > nowMillis) {
      return 0;
    }
    return switch (engine.peekMetadata(hash, key, offset, length, value)) {
      case PRESENT -> value.expiresAtMillis() <= nowMillis ? value.expiresAtMillis() : 0;
      case ABSENT -> 0;
      case UNKNOWN -> nowMillis;
    };
  }

  /** After entries were applied: appends a tick if one is due, or sets the timer for the next. */
  void flush(long applied) {
    if (raft.leadsUpToDate() && raft.time().isOn()) {
      raft.time()
          .outage()
          .applied(clock.nowNanos(), applied, raft.view().commitIndex(), machine.isResettingTtls());
    }
    if (raft.time().outage().lasts() && raft.leadsUpToDate()) {
      endOutage();
    }
    if (raft.isLeader()
        && raft.time().outage().pollNextStep(applied, ttlReset.isPending())
        && !appendResetStep()) {
      sleep(RETRY_MILLIS);
      return;
    }
    long firstMillis = machine.dueMillis();
    if (firstMillis == Items.NEVER || !raft.isLeader()) {
      return;
    }
    long nowMillis = nowMillis();
    if (upkeepIndex > applied) {
      return; // the group is visited when that one is applied
    }
    long atMillis =
        firstMillis <= tickMillis ? nowMillis : Math.max(firstMillis, tickMillis + PAUSE_MILLIS);
    long lastMillis = sessions.logTimeMillis();
    long gapMillis =
        Math.clamp((firstMillis - lastMillis) / 10, SHORTEST_GAP_MILLIS, LONGEST_GAP_MILLIS);
    atMillis = Math.min(atMillis, lastMillis + gapMillis);
    if (atMillis <= nowMillis && machine.txnRecords().firstExpiryMillis() <= lastMillis) {
      atMillis = tickMillis + RETRY_MILLIS; // no tick can remove a locked key
    }
    if (atMillis > nowMillis) {
      sleep(atMillis - nowMillis);
    } else if (!append(nowMillis)) {
      sleep(RETRY_MILLIS);
    }
  }

  /** This leader begins to serve: from now on, holders can renew their leases and locks. */
  private void endOutage() {
    long nowMillis = nowMillis();
    if (machine.dueMillis() != Items.NEVER
        && raft.time().outage().needsTtlReset(clock.nowNanos())
        && !append(nowMillis)) {
      return; // the next entry that the log accepts resets the TTLs
    }
    raft.time().outage().end();
    long outageIndex = ttlReset.longOutageIndex();
    if (outageIndex != warnedIndex && raft.view().termAt(outageIndex) == term) {
      warnedIndex = outageIndex;
      traces.add(Trace.LONG_OUTAGE, raft.view().group(), ttlReset.longOutageMillis(), 0);
    }
  }

  private boolean appendResetStep() {
    boolean isAppended = gate.appendTick(Proposal.ttlResetStep());
    if (isAppended) {
      raft.time().outage().stepAppended(raft.view().lastIndex(), nowMillis());
    }
    return isAppended;
  }

  private void sleep(long millis) {

    timers.set(raft.place(), clock.nowNanos() + millis * MIN_NANOS_PER_MILLI);
  }

  /** This leader's log time. Forgets ticks of an earlier term, which may have been truncated. */
  private long nowMillis() {
    if (term != raft.view().term()) {
      term = raft.view().term();
      tickIndex = 0;
      upkeepIndex = 0;
      tickMillis = 0;
      Arrays.fill(awaited, 0);
    }
    return raft.time().stamp(clock.nowNanos(), clock.wallMillis());
  }

  /** In a partition, only one tick at a time removes keys, however many reads need one. */
  private boolean append(long nowMillis) {
    boolean hasHorizon = raft.time().isOn();
    boolean isUpkeep = !hasHorizon || upkeepIndex <= raft.view().appliedIndex();
    limits.putLong(
        0, isUpkeep ? machine.dueKeys().nextHorizonMillis(nowMillis) : DueKeys.NO_UPKEEP);
    limits.putInt(Long.BYTES, machine.dueKeys().nextMaxKeys());
    tick.set(EntryCodec.NOOP, limits, 0, hasHorizon ? limits.capacity() : 0);
    boolean isAppended = gate.appendTick(tick);
    if (isAppended) {
      tickIndex = raft.view().lastIndex();
      tickMillis = nowMillis;
      upkeepIndex = isUpkeep ? tickIndex : upkeepIndex;
    }
    return isAppended;
  }

  void audit() {
    if (term == raft.view().term() && raft.isLeader()) {
      Check.that(
          upkeepIndex <= tickIndex && tickIndex <= raft.view().lastIndex(),
          "a leader's ticks are in its log",
          tickIndex);
    }
  }
}
