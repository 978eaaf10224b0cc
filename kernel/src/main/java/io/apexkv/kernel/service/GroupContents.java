package io.apexkv.kernel.service;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.snapshot.GroupState;
import io.apexkv.kernel.wire.Configuration;

/** The keys and sessions of a group, as its snapshots save and restore them. */
final class GroupContents implements GroupState {

  private final ServiceContext context;
  private final Group raft;
  private final Engine engine;
  private final SessionTable sessions;
  private final Applier applier;
  private final ReplayOrder replayOrder;

  GroupContents(
      ServiceContext context,
      Group raft,
      Engine engine,
      SessionTable sessions,
      Applier applier,
      ReplayOrder replayOrder) {
    this.context = context;
    this.raft = raft;
    this.engine = engine;
    this.sessions = sessions;
    this.applier = applier;
    this.replayOrder = replayOrder;
  }

  @Override
  public long group() {
    return raft.view().group();
  }

  @Override
  public Engine engine() {
    return engine;
  }

  @Override
  public SessionTable sessions() {
    return sessions;
  }

  @Override
  public long appliedIndex() {
    return applier.applied();
  }

  @Override
  public long appliedTerm() {
    return raft.view().termAt(applier.applied());
  }

  @Override
  public Configuration appliedConfiguration() {
    return raft.view().configurationAt(applier.applied());
  }

  @Override
  public long versionOffset() {
    return applier.versions().offset();
  }

  @Override
  public void setVersionOffset(long offset) {
    applier.versions().loaded(offset);
  }

  @Override
  public boolean isChanging() {
    return applier.isChanging();
  }

  @Override
  public long durableIndex() {
    return raft.view().durableIndex();
  }

  @Override
  public boolean mayLoad(long index) {
    return replayOrder.lastIndex(raft.place()) >= index;
  }

  @Override
  public void willBeReplaced() {
    replayOrder.remove(raft.place());
  }

  @Override
  public void stalled() {
    if (!raft.view().isStalled()) {
      context.traces.add(Trace.REPLICA_STALLED, group(), 0, 0);
      raft.setStalled(context.nowNanos, true);
    }
  }

  @Override
  public void loaded(long index) {
    applier.beginBehind(index);
    context.history(group()).jumpTo(applier.version());
    raft.recovery().loaded(context.nowNanos, index);
    raft.visitAgain();
  }
}
