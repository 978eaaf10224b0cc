package io.apexkv.kernel.service;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.quorum.LocalLog;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.quorum.RegisterOp;
import io.apexkv.kernel.quorum.ReserveUse;
import io.apexkv.kernel.quorum.Stamp;
import io.apexkv.kernel.raft.EntryRef;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Proposal;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.snapshot.GroupState;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * The {@linkplain Config#LOCAL_GROUP local group}: this server's log of its quorum keyspaces. It is
 * a Raft group with one voter, so its disk writes, snapshots and recovery are those of any other.
 */
final class LocalGroup implements LocalLog, GroupState {
  private final ServiceContext context;
  private final Group raft;
  private final Slabs slabs;
  private final ReplayOrder replayOrder;
  private final QuorumNode node;

  /** It stays empty, and keeps the log time for snapshots. */
  private final SessionTable sessions;

  private final Promises promises;
  private final EntryRun entryRun;
  private final EntryRef entry = new EntryRef();
  private final EntryRef next = new EntryRef();
  private final Ahead ahead;
  private final Proposal proposal = new Proposal();

  /** The entries of this boot that are not applied: index and {@link Room} of each. */
  private final LongQueue pending = new LongQueue();

  private long applied;

  /** The last entry whose key was touched. */
  private long touched;

  LocalGroup(
      ServiceContext context,
      Group raft,
      Slabs slabs,
      ReplayOrder replayOrder,
      Function<LocalLog, QuorumNode> nodes) {
    this.context = context;
    this.raft = raft;
    this.slabs = slabs;
    this.replayOrder = replayOrder;
    sessions = new SessionTable(slabs, (session, evicted) -> {});
    entryRun = new EntryRun(context.log);
    node = nodes.apply(this);
    ahead = new Ahead(node.engine());
    promises = new Promises(node.engine(), sessions, slabs, context);
  }

  QuorumNode node() {
    return node;
  }

  int place() {
    return raft.place();
  }

  @Override
  public boolean isReady() {
    return raft.leadsUpToDate() && !raft.view().isStalled();
  }

  @Override
  public long append(ByteBuffer buffer, int op) {
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    boolean isHousekeeping = kind == RegisterOp.Kind.REMOVE || kind == RegisterOp.Kind.NOTE;
    boolean hasValue = !isHousekeeping && !Stamp.isTombstone(RegisterOp.origin(buffer, op));
    if (!isReady()
        || context.logFull(Config.LOCAL_GROUP, hasValue)
        || !raft.fullDisks(context.nowNanos, hasValue).isEmpty()) {
      return NO_ROOM;
    }
    long room =
        isHousekeeping && node.needsNoRoom(buffer, op)
            ? Room.NONE
            : Room.of(RegisterOp.keyLength(buffer, op), RegisterOp.valueLength(buffer, op), 0);
    if (!context.admission.mayAccept(Room.bytes(room))
        || !(promises.reserve(room) || promiseFromReserve(room, node.reserveParts(buffer, op)))) {
      return NO_ROOM;
    }
    proposal.set(EntryCodec.REGISTER_OP, buffer, op, RegisterOp.bytes(buffer, op));
    long index = raft.propose(context.nowNanos, context.wallMillis, proposal);
    if (index <= 0) {
      promises.cancel(room);
      return NO_ROOM;
    }
    context.pace.wrote(context.nowNanos, proposal.payloadBytes(), false);
    pending.addLast(index);
    pending.addLast(room);
    return index;
  }

  /** Promises room as if the reserve had so many {@linkplain ReserveUse parts} less. */
  private boolean promiseFromReserve(long room, int parts) {
    long reservedBytes = slabs.reservedBytes();
    slabs.reserve(reservedBytes - reservedBytes / ReserveUse.PARTS * parts);
    boolean isPromised = parts > 0 && promises.reserve(room);
    slabs.reserve(reservedBytes);
    return isPromised;
  }

  @Override
  public long freeBytes() {
    return Math.max(0, slabs.bytesAboveReserve());
  }

  /**
   * Applies what is on disk.
   *
   * @param lastIndex the last entry that may be applied now
   * @return the bytes of the entries; at least the budget if there is more to do
   */
  int flush(int budgetBytes, long lastIndex) {
    int usedBytes = 0;
    boolean isStalled = raft.view().isStalled();
    long end = raft.view().isLoading() ? applied : Math.min(lastIndex, raft.view().commitIndex());
    while (applied < end
        && usedBytes < budgetBytes
        && context.snapshots.mayChange(group())
        && findEntry()) {
      int bytes = EntryCodec.bytes(entry.buffer(), entry.offset());
      isStalled = !apply(entry.buffer(), entry.offset());
      if (isStalled) {
        break;
      }
      usedBytes += bytes;
    }
    if (usedBytes < budgetBytes) {
      entryRun.release();
    }
    if (applied < raft.view().commitIndex() && !entryRun.asked() && !raft.view().isLoading()) {
      raft.visitAgain();
    }
    if (isStalled != raft.view().isStalled()) {
      context.traces.add(
          isStalled ? Trace.REPLICA_STALLED : Trace.REPLICA_GOES_ON, group(), applied, 0);
      raft.setStalled(context.nowNanos, isStalled);
    }
    return usedBytes;
  }

  private boolean findEntry() {
    if (touched <= applied) {
      touchNext();
    }
    return entryRun.find(raft, applied + 1, entry);
  }

  /** Lets the next entries wait for memory together. */
  private void touchNext() {
    touched = Math.min(raft.view().commitIndex(), applied + Ahead.KEYS);
    for (long index = applied + 1; index <= touched && raft.entryInTail(index, next); index++) {
      if (EntryCodec.kind(next.buffer(), next.offset()) == EntryCodec.REGISTER_OP) {
        int op = next.offset() + EntryCodec.HEADER_BYTES;
        ahead.add(next.buffer(), RegisterOp.key(op), RegisterOp.keyLength(next.buffer(), op));
      }
    }
    ahead.touch();
  }

  /** False if there is no memory for the entry. */
  private boolean apply(ByteBuffer buffer, int offset) {
    long index = applied + 1;
    int op = offset + EntryCodec.HEADER_BYTES;
    if (EntryCodec.kind(buffer, offset) == EntryCodec.REGISTER_OP) {
      if (!node.hasRoom(buffer, op)) {
        return false;
      }
      if (!pending.isEmpty() && pending.first() == index) {
        pending.removeFirst();
        promises.release(pending.removeFirst());
      }
      node.apply(index, buffer, op);
    }
    sessions.expire(EntryCodec.logTimeMillis(buffer, offset));
    applied = index;
    raft.applied(index);
    entryRun.next();
    return true;
  }

  // What snapshots save and load.

  @Override
  public long group() {
    return Config.LOCAL_GROUP;
  }

  @Override
  public Engine engine() {
    return node.engine();
  }

  @Override
  public SessionTable sessions() {
    return sessions;
  }

  @Override
  public long appliedIndex() {
    return applied;
  }

  @Override
  public long appliedTerm() {
    return raft.view().termAt(applied);
  }

  @Override
  public Configuration appliedConfiguration() {
    return raft.view().configuration();
  }

  @Override
  public long durableIndex() {
    return raft.view().durableIndex();
  }

  @Override
  public boolean mayLoad(long index) {
    return replayOrder.lastIndex(place()) >= index;
  }

  @Override
  public void willBeReplaced() {
    throw new InvariantViolation("no other server has a snapshot of the local group");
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
    applied = index;
    raft.setStalled(context.nowNanos, false);
    raft.recovery().loaded(context.nowNanos, index);
    raft.visitAgain();
  }
}
