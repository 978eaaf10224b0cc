package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.state.QuorumStateMachine;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * The {@linkplain Config#LOCAL_GROUP local group}: this server's log of its quorum keyspaces. It is
 * a Raft group with one voter, so its disk writes, snapshots and recovery are those of any other.
 */
final class LocalGroup implements LocalLog, ApplyScheduler.Hosted, Applier.Writes {

  private final Group raft;
  private final Slabs slabs;
  private final QuorumNode node;
  private final Applier applier;
  private final ProposalGate gate;
  private final Proposal proposal = new Proposal();
  private final MemoryDemand growth = new MemoryDemand();

  /** The entries of this boot that are not applied: index and bytes of growth of each. */
  private final LongQueue pending = new LongQueue();

  LocalGroup(
      Group raft,
      Slabs slabs,
      ApplyScheduler appliers,
      ProposalGate.Factory gates,
      Function<LocalLog, QuorumNode> nodes) {
    this.raft = raft;
    this.slabs = slabs;
    node = nodes.apply(this);
    EntryMachine machine = new QuorumStateMachine(node, slabs);
    applier = appliers.create(raft, machine);
    gate = gates.of(raft, () -> false);
    appliers.add(applier, this);
    node.engine().onReady(this::ready);
  }

  private void ready(long ticket) {
    applier.ready(ticket);
    raft.visitAgain();
  }

  QuorumNode node() {
    return node;
  }

  @Override
  public boolean isReady() {
    return raft.leadsUpToDate();
  }

  @Override
  public long append(ByteBuffer buffer, int op, boolean overdraws) {
    if (!isReady()) {
      return NO_ROOM;
    }
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    boolean isHousekeeping = kind == RegisterOp.Kind.REMOVE || kind == RegisterOp.Kind.NOTE;
    boolean hasValue = !isHousekeeping && !Stamp.isTombstone(RegisterOp.origin(buffer, op));
    growth.item(
        node.growthKind(buffer, op),
        RegisterOp.keyLength(buffer, op),
        RegisterOp.valueLength(buffer, op));
    proposal.set(EntryCodec.REGISTER_OP, buffer, op, RegisterOp.bytes(buffer, op));
    if (!gate.appendLocal(proposal, growth, hasValue && !overdraws)) {
      awaitsMemory(RegisterOp.bytes(buffer, op)); // requests a memtable flush
      return NO_ROOM;
    }
    pending.addLast(raft.view().lastIndex());
    pending.addLast(growth.bytes());
    return raft.view().lastIndex();
  }

  @Override
  public boolean awaitsMemory(int bytes) {
    return slabs.relief().stallsWrite(bytes);
  }

  @Override
  public long freeBytes() {
    return Math.max(0, slabs.bytesAboveReserve() + slabs.relief().freeableBytes());
  }

  @Override
  public boolean mayOverdraw(int bytes) {
    return isDiskFull() && gate.mayOverdraw(bytes);
  }

  @Override
  public boolean isDiskFull() {
    return isReady() && gate.areDisksFull();
  }

  @Override
  public long appliedIndex() {
    return applier.applied();
  }

  @Override
  public int flush(int budgetBytes) {
    int usedBytes = applier.run(budgetBytes, this, null);
    applier.endFlush(null);
    return usedBytes;
  }

  @Override
  public void applied(long index, EntryMachine.Outcome outcome, ByteBuffer buffer, int entry) {
    if (!pending.isEmpty() && pending.first() == index) {
      settleFirst();
    }
  }

  /** If the state is lost, the entries of this boot will never be applied. */
  @Override
  public void loading() {
    while (!pending.isEmpty()) {
      settleFirst();
    }
  }

  private void settleFirst() {
    pending.removeFirst();
    gate.settle((int) pending.removeFirst());
  }

  /** The growth of the entries that are not applied. */
  long acceptedBytes() {
    long bytes = 0;
    for (int i = 1; i < pending.size(); i += 2) {
      bytes += pending.get(i);
    }
    return bytes;
  }
}
