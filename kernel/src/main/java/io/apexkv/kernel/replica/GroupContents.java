package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.snapshot.GroupState;
import io.apexkv.kernel.wire.Configuration;

/** The keys and sessions of a group, as its snapshots save and restore them. */
final class GroupContents implements GroupState {

  private final KernelClock clock;
  private final ApplyScheduler.Hosted owner;
  private final Group raft;
  private final EntryMachine machine;
  private final Applier applier;

  GroupContents(KernelClock clock, Applier applier, ApplyScheduler.Hosted owner) {
    this.clock = clock;
    this.applier = applier;
    this.owner = owner;
    raft = applier.raft();
    machine = applier.machine();
  }

  @Override
  public long group() {
    return raft.view().group();
  }

  @Override
  public Engine engine() {
    return machine.engine();
  }

  @Override
  public SessionTable sessions() {
    return machine.sessions();
  }

  @Override
  public long promisedBytes() {
    MvccStore revisions = machine.revisions();
    return revisions == null ? 0 : revisions.reservedBytes();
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
  public void setConfiguration(Configuration configuration) {
    raft.recovery().configuration(configuration);
  }

  @Override
  public long versionOffset() {
    return machine.versions().offset();
  }

  @Override
  public void setVersionOffset(long offset) {
    machine.versions().loaded(offset);
  }

  @Override
  public boolean isChanging() {
    return machine.isChanging() || raft.stateLoss().hasDiverged();
  }

  @Override
  public boolean isInDoubt() {
    return raft.view().isInDoubt();
  }

  @Override
  public long durableIndex() {
    return raft.view().isStartDurable() ? raft.view().durableIndex() : 0;
  }

  @Override
  public boolean mayBeginAt(long index, long term) {
    return index >= applier.applied()
        && index <= raft.view().commitIndex()
        && raft.view().termAt(index) == term;
  }

  @Override
  public void loaded(long index) {
    applier.beginBehind(index);
    owner.loaded();
    raft.recovery().loaded(clock.nowNanos(), index);
    raft.visitAgain();
  }
}
