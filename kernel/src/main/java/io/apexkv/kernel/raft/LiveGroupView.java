package io.apexkv.kernel.raft;

import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Configuration;

/** One replica as others may see it: a window on the parts that hold its state. */
record LiveGroupView(
    long group,
    Replicas replicas,
    HardState hardState,
    Standing standing,
    RaftLog log,
    ReadLease lease)
    implements GroupView {

  @Override
  public long replica() {
    return replicas.self().id();
  }

  @Override
  public Configuration configuration() {
    return log.configurations().newest();
  }

  @Override
  public Configuration configurationAt(long index) {
    return log.configurations().at(index);
  }

  @Override
  public boolean isVoter() {
    return replicas.self().isVoter();
  }

  @Override
  public Role role() {
    return standing.role();
  }

  @Override
  public long term() {
    return hardState.term();
  }

  @Override
  public long votedFor() {
    return hardState.votedFor();
  }

  @Override
  public long durableTerm() {
    return hardState.durableTerm();
  }

  @Override
  public long durableVote() {
    return hardState.durableVote();
  }

  @Override
  public long leaderReplica() {
    Replica leader = standing.leader();
    return leader == null ? 0 : leader.id();
  }

  @Override
  public long firstIndex() {
    return log.firstIndex();
  }

  @Override
  public long lastIndex() {
    return log.lastIndex();
  }

  @Override
  public long commitIndex() {
    return log.commitIndex();
  }

  @Override
  public long appliedIndex() {
    return log.appliedIndex();
  }

  @Override
  public boolean isLoading() {
    return standing.reluctance().isLoading();
  }

  @Override
  public boolean isStateLost() {
    return standing.reluctance().isStateLost();
  }

  @Override
  public boolean isInDoubt() {
    return standing.doubt().isInDoubt();
  }

  @Override
  public long firstHole() {
    return log.holes().first();
  }

  @Override
  public long durableIndex() {
    return log.durableIndex();
  }

  @Override
  public boolean isStartDurable() {
    return log.isStartDurable();
  }

  @Override
  public long termAt(long index) {
    return log.termAt(index);
  }

  @Override
  public long entryChecksum(long index) {
    return log.entryChecksum(index);
  }

  @Override
  public long leaseEndNanos() {
    return lease.endNanos();
  }
}
