package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Proposal;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.state.PageDigest;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * Appends the CHECK entries of the partitions that this node leads: one <em>pass</em> over all keys
 * in each period of the scrub. Every replica follows the pass as it applies them, so a new leader
 * goes on where the last one was. Between two entries a group rests.
 */
public final class CheckPasses {

  /** A pass takes half its period at most, and no longer than this for a page. */
  private static final int MOST_PAUSE_TIMEOUTS = 100;

  /** A replica that does not lead, or waits for its entry, looks again after so many timeouts. */
  private static final int RETRY_TIMEOUTS = 10;

  private static final class Pass {
    ByteBuffer nextKey = PageDigest.NO_KEY;
    boolean isDemanded;
    long beganNanos;

    /** Whether the next entry begins a demanded pass, whatever the entries before it do. */
    boolean isOwed;

    /** The entry of this leader that is not applied yet, or 0. */
    long awaitedIndex;

    long awaitedTerm;
  }

  private final Knobs knobs;
  private final Timing timing;
  private final KernelClock clock;
  private final GroupServices services;
  private final MapService maps;

  /** By group, from 1; so are the timers. */
  private final Pass[] passes;

  private final TimerQueue timers = new TimerQueue();
  private boolean isAnyDemanded;

  public CheckPasses(Config config, KernelClock clock, GroupServices services, MapService maps) {
    knobs = config.knobs();
    timing = config.timing();
    this.clock = clock;
    this.services = services;
    this.maps = maps;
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
        passes[group].isOwed = true;
        isAnyDemanded = true;
        timers.set(group, clock.nowNanos());
      }
    }
  }

  /** Whether such a pass is under way. */
  boolean isDemanded() {
    if (isAnyDemanded) {
      isAnyDemanded = false;
      for (int group = 1; group < passes.length; group++) {
        Pass pass = passes[group];
        isAnyDemanded |= (pass.isOwed || pass.isDemanded) && services.get(group).raft().isLeader();
      }
    }
    return isAnyDemanded;
  }

  /** This node's replica has applied a CHECK. */
  void applied(int group, PageDigest page) {
    Pass pass = passes[group];
    if (page.term() == pass.awaitedTerm && page.index() < pass.awaitedIndex) {
      return; // a demanded pass has begun behind it
    }
    long nowNanos = clock.nowNanos();
    pass.nextKey = page.nextKey();
    pass.isDemanded = page.isDemanded() && !page.isLast();
    pass.beganNanos = page.isFirst() ? nowNanos : pass.beganNanos;
    pass.awaitedIndex = 0;
    if (pass.isDemanded || pass.isOwed) {
      timers.set(group, nowNanos + timing.heartbeatNanos()); // or when all have answered
    } else if (timing.scrubNanos() == 0) {
      timers.cancel(group);
    } else if (page.isLast()) {
      timers.set(group, Math.max(nowNanos, pass.beganNanos + timing.scrubNanos()));
    } else {
      long pages = PageDigest.pages(services.get(group).state().engine(), knobs);
      long mostNanos = MOST_PAUSE_TIMEOUTS * timing.electionTimeoutNanos();
      timers.set(group, nowNanos + Math.min(mostNanos, timing.scrubNanos() / 2 / pages));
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
        timers.set(group, nowNanos + RETRY_TIMEOUTS * timing.electionTimeoutNanos());
      }
    }
  }

  private void append(GroupService service, Pass pass) {
    Group raft = service.raft();
    boolean isDue = pass.isOwed || pass.isDemanded || timing.scrubNanos() > 0;
    boolean awaits =
        pass.awaitedTerm == raft.view().term() && pass.awaitedIndex > service.applied();
    if (!isDue || (awaits && !pass.isOwed)) {
      return;
    }
    boolean isDemanded = pass.isOwed || pass.isDemanded;
    ByteBuffer payload =
        PageDigest.payload(isDemanded, pass.isOwed ? PageDigest.NO_KEY : pass.nextKey);
    Proposal check = new Proposal().set(EntryCodec.CHECK, payload, 0, payload.capacity());
    boolean isAppended =
        raft.isLeader()
            && maps.map().level() >= ClusterLevel.TWO
            && service.gate().appendTick(check);
    pass.awaitedIndex = isAppended ? raft.view().lastIndex() : 0;
    pass.isDemanded = isDemanded && isAppended;
    pass.awaitedTerm = raft.view().term();
    pass.isOwed = false;
  }

  long nextDeadlineNanos() {
    return timers.nextDeadlineNanos();
  }
}
