package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.LostKeys;
import io.apexkv.kernel.state.PageDigest;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * Schedules replica consistency checks: appends CHECK entries to the partitions that this node
 * leads, one <em>pass</em> over all keys per scrub period, with pauses between entries. Every
 * replica tracks the pass as it applies them, so a new leader resumes it.
 */
public final class ConsistencyCheckScheduler {

  /** The longest pause per page, in election timeouts. A pass takes at most half its period. */
  private static final int MAX_PAUSE_TIMEOUTS = 100;

  /** The retry interval, in election timeouts, of a non-leader or a leader awaiting its entry. */
  private static final int RETRY_TIMEOUTS = 10;

  private static final class Pass {
    ByteBuffer nextKey = PageDigest.NO_KEY;
    boolean isDemanded;
    long beganNanos;

    /** Whether the next entry starts an on-demand pass, regardless of earlier entries. */
    boolean isRestartPending;

    /** The entry of this leader that is not applied yet, or 0. */
    long awaitedIndex;

    long awaitedTerm;
  }

  private final Knobs knobs;
  private final Timing timing;
  private final KernelClock clock;
  private final GroupServices services;

  /** Indexed by group, from 1, like the timers. */
  private final Pass[] passes;

  private final TimerQueue timers = new TimerQueue();
  private boolean isAnyDemanded;

  public ConsistencyCheckScheduler(Config config, KernelClock clock, GroupServices services) {
    knobs = config.knobs();
    timing = config.timing();
    this.clock = clock;
    this.services = services;
    passes = new Pass[config.groups() + 1];
    for (int group = 0; group < passes.length; group++) {
      passes[group] = new Pass();
    }
  }

  void recovered(int node) {
    for (int group = 1; group < passes.length && timing.scrubNanos() > 0; group++) {
      passes[group].beganNanos = clock.nowNanos();
      timers.set(group, timing.firstScrubNanos(clock.nowNanos(), node + group));
    }
  }

  /** Begins a pass without pauses in each group that this node leads. */
  void demand() {
    for (int group = 1; group < passes.length; group++) {
      if (services.get(group).raft().isLeader()) {
        passes[group].isRestartPending = true;
        isAnyDemanded = true;
        timers.set(group, clock.nowNanos());
      }
    }
  }

  /** Whether an on-demand pass is running. A pass can't get past keys without an intact copy. */
  boolean isDemanded() {
    if (isAnyDemanded) {
      isAnyDemanded = false;
      for (int group = 1; group < passes.length; group++) {
        Pass pass = passes[group];
        isAnyDemanded |=
            (pass.isRestartPending || pass.isDemanded)
                && services.get(group).raft().isLeader()
                && LostKeys.errorOfAny(services.get(group).state().engine()) == null;
      }
    }
    return isAnyDemanded;
  }

  /** This node's replica has applied a CHECK. */
  void applied(int group, PageDigest page) {
    Pass pass = passes[group];
    if (page.term() == pass.awaitedTerm && page.index() < pass.awaitedIndex) {
      return; // a later entry has started an on-demand pass
    }
    long nowNanos = clock.nowNanos();
    pass.nextKey = page.nextKey();
    pass.isDemanded = page.isDemanded() && !page.isLast();
    pass.beganNanos = page.isFirst() ? nowNanos : pass.beganNanos;
    pass.awaitedIndex = 0;
    if (pass.isDemanded || pass.isRestartPending) {
      timers.set(group, nowNanos + timing.heartbeatNanos()); // or when all have answered
    } else if (timing.scrubNanos() == 0) {
      timers.cancel(group);
    } else if (page.isLast()) {
      timers.set(group, Math.max(nowNanos, pass.beganNanos + timing.scrubNanos()));
    } else {
      long pages = PageDigest.pages(services.get(group).state().engine(), knobs);
      long maxNanos = MAX_PAUSE_TIMEOUTS * timing.electionTimeoutNanos();
      timers.set(group, nowNanos + Math.min(maxNanos, timing.scrubNanos() / 2 / pages));
    }
  }

  /** All replicas that can be reached have hashed the last page. */
  void answered(int group) {
    if (passes[group].isDemanded && passes[group].awaitedIndex == 0) {
      timers.set(group, clock.nowNanos());
    }
  }

  void flush(long nowNanos) {
    while (timers.nextDeadlineNanos() <= nowNanos) {
      int group = timers.pollDue(nowNanos);
      append(services.get(group), passes[group]);
      if (timing.scrubNanos() > 0 || passes[group].isDemanded) {
        // An operator waits for an on-demand pass, which repeats each page that was corrupt.
        int timeouts = passes[group].isDemanded ? 1 : RETRY_TIMEOUTS;
        timers.set(group, nowNanos + timeouts * timing.electionTimeoutNanos());
      }
    }
  }

  private void append(GroupService service, Pass pass) {
    Group raft = service.raft();
    boolean isDue = pass.isRestartPending || pass.isDemanded || timing.scrubNanos() > 0;
    boolean awaits =
        pass.awaitedTerm == raft.view().term() && pass.awaitedIndex > service.applied();
    if (!isDue || (awaits && !pass.isRestartPending)) {
      return;
    }
    boolean isDemanded = pass.isRestartPending || pass.isDemanded;
    ByteBuffer payload =
        PageDigest.payload(isDemanded, pass.isRestartPending ? PageDigest.NO_KEY : pass.nextKey);
    Proposal check = new Proposal().set(EntryCodec.CHECK, payload, 0, payload.capacity());
    boolean isAppended = raft.isLeader() && service.gate().appendTick(check);
    pass.awaitedIndex = isAppended ? raft.view().lastIndex() : 0;
    pass.isDemanded = isDemanded && isAppended;
    pass.awaitedTerm = raft.view().term();
    pass.isRestartPending = false;
  }

  long nextDeadlineNanos() {
    return timers.nextDeadlineNanos();
  }
}
