package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.state.Versions;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.watch.GroupHistory;

/**
 * A partition or group 0 as its clients see it: {@link GroupWrites} go into the log and are
 * answered when they are applied, {@link GroupReads} are answered between the entries that they
 * must and must not see.
 */
public final class GroupService implements ApplyScheduler.Hosted {

  private final Applier applier;
  private final ProposalGate gate;
  private final NewSessions newSessions;
  private final ResultQuota resultQuota;
  private final GroupWrites writes;
  private final GroupReads reads;
  private final ExpiryTicks ticks;
  private final GroupHistory history;
  private final RequestRerouter rerouter;
  private final KeyLocks locks;
  private long loadedIndex = -1;
  private boolean deposed;
  private boolean dropped;

  GroupService(
      Applier applier,
      ProposalGate gate,
      NewSessions newSessions,
      ResultQuota resultQuota,
      GroupWrites writes,
      GroupReads reads,
      ExpiryTicks ticks,
      GroupHistory history,
      RequestRerouter rerouter) {
    this.applier = applier;
    this.gate = gate;
    this.newSessions = newSessions;
    this.resultQuota = resultQuota;
    this.writes = writes;
    this.reads = reads;
    this.ticks = ticks;
    this.history = history;
    this.rerouter = rerouter;
    locks = reads.locks;
  }

  public long number() {
    return raft().view().group();
  }

  public Group raft() {
    return applier.raft();
  }

  public long applied() {
    return applier.applied();
  }

  /** See {@link Versions}. */
  public long version() {
    return applier.version();
  }

  /** How often this replica was loaded, salvaged or dropped, or its versions have jumped. */
  public long jumps() {
    return history.jumps();
  }

  /** Appends a tick if anything can expire, so that a backup knows the remaining TTLs. */
  public void refreshLogTime() {
    ticks.refresh();
  }

  public EntryMachine state() {
    return applier.machine();
  }

  public ProposalGate gate() {
    return gate;
  }

  public KeyLocks locks() {
    return locks;
  }

  public NewSessions newSessions() {
    return newSessions;
  }

  public ResultQuota resultQuota() {
    return resultQuota;
  }

  public GroupWrites writes() {
    return writes;
  }

  public GroupReads reads() {
    return reads;
  }

  @Override
  public int flush(int budgetBytes) {
    reads.takeConfirmed();
    int usedBytes = applier.run(budgetBytes, writes, reads);
    if (!state().isChanging()) {
      usedBytes = reads.turns().flush(budgetBytes, usedBytes);
    }
    ticks.flush(applier.applied());
    paceFollowers();
    if (history.hasWatches() && raft().mayJump()) {
      history.endWatches();
    }
    if (reads.turns().hasWork()) {
      raft().visitAgain();
    }
    applier.endFlush(reads);
    return usedBytes;
  }

  /**
   * Followers serve MVCC reads and watches, so they apply an entry right after the leader. If they
   * applied it first, the leader's reads would have to wait for it: see {@link GroupReads}. A
   * repair may need their later state.
   */
  private void paceFollowers() {
    MvccStore revisions = state().revisions();
    Engine engine = state().engine();
    boolean paces =
        revisions != null
            && raft().leadsUpToDate()
            && !engine.isBlocked()
            && !engine.isRepairing()
            && revisions.hasAny();
    raft().setWithholdsCommit(paces);
    if (paces) {
      raft().announceApplied();
    }
  }

  @Override
  public void loading() {
    reads.refuseAll();
    if (history.hasWatches() && raft().view().isStateLost()) {
      history.endWatches(); // their clients must not wait for the repair
    }
  }

  @Override
  public void loaded() {
    history.jumpTo(version());
    loadedIndex = applied();
  }

  /** Whether a salvage may still replace the state. A snapshot may end right before its barrier. */
  public boolean mayBeProvisional() {
    return applied() == loadedIndex || raft().stateLoss().isProvisional();
  }

  /** Steps down, and ends the requests and watches that would see the next entries' results. */
  public void dismissClients(long nowNanos) {
    raft().stateLoss().stepDown(nowNanos);
    settleDeposed();
    reads.refuseAll();
    history.endWatches();
  }

  /** What a ticket stands for has happened. */
  public void ready(long ticket) {
    if (!dropped) {
      applier.ready(ticket);
      reads.turns().ready(ticket);
      raft().visitAgain();
    }
  }

  /** This node drops its replica of the group: settles what is pending. The keys are left. */
  void drop() {
    dropped = true;
    settleDeposed();
    reads.refuseAll();
    state().sessions().free();
  }

  @Override
  public void leadershipLost() {
    deposed = true;
  }

  @Override
  public void settleDeposed() {
    if (deposed) {
      deposed = false;
      reads.failAll(writes, rerouter);
      newSessions.deposed();
      rerouter.recall(number());
    }
  }

  /** Checks the group's queues against its log; returns the growth of its pending writes. */
  long audit() {
    GroupView view = raft().view();
    Check.that(
        view.isLoading() || applied() == view.appliedIndex(),
        "state and log agree on what is applied",
        applied());
    Check.that(
        raft().isLeader() || deposed || writes.pending().isEmpty(),
        "only a leader has pending writes");
    newSessions.audit();
    ticks.audit();
    reads.audit();
    return writes.pending().audit(view);
  }
}
