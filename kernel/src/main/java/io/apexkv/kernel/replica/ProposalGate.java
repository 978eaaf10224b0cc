package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.store.MemoryReclaimer;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ErrorCause;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Admission control for a leader's proposals: checks all limits, and appends the entry. Limits act
 * here because a committed entry cannot be rejected. Only Raft's own entries bypass the gate.
 *
 * <p>Some capacity returns soon: when disks and followers catch up, or a snapshot or SSTable is
 * written. The gate {@linkplain #holds holds} a client's write until then. Waiting does not help
 * with full memory or full disks, so those writes are rejected at once.
 */
public final class ProposalGate {

  /** The result of a proposal. Rejections are listed in the order of their checks. */
  enum Verdict {
    APPENDED,
    LOG_FULL,
    DISKS_FULL,
    /** A majority of the replicas is low on memory. */
    MAJORITY_SHORT,
    TOO_MANY_VALUES,
    NO_MEMORY,
    /** Memtable flushes are freeing memory, but too slowly. */
    SPILLS_LAG,
    TOO_MANY_ENTRIES
  }

  /** Creates the gates of a node's groups. */
  public record Factory(
      Config config,
      KernelClock clock,
      Lifecycle life,
      Slabs slabs,
      WriteBudgets budgets,
      WritePause pause) {

    /**
     * @param hasExpiries whether the group may have leases or locks
     */
    ProposalGate of(Group raft, BooleanSupplier hasExpiries) {
      return new ProposalGate(config, clock, life, raft, budgets, slabs, pause, hasExpiries);
    }
  }

  /** The maximum overhead of an entry over its request, except for transactions. */
  private static final int ENTRY_BYTES = 128;

  private static final long NOT_HOLDING = Long.MAX_VALUE;

  private final KernelClock clock;
  private final Lifecycle life;
  private final Group raft;
  private final WriteBudgets budgets;
  private final Slabs slabs;
  private final WritePause pause;
  private final BooleanSupplier hasExpiries;
  private final long group;
  private final long timeoutNanos;

  /** The deadline for holding writes during the current shortage. */
  private long holdsUntilNanos = NOT_HOLDING;

  /** The last growth that was rejected for lack of memory. */
  private final MemoryDemand refused = new MemoryDemand();

  // The last write: see Proposal.isWrite.
  private long lastWriteTerm;
  private long lastWriteIndex;

  ProposalGate(
      Config config,
      KernelClock clock,
      Lifecycle life,
      Group raft,
      WriteBudgets budgets,
      Slabs slabs,
      WritePause pause,
      BooleanSupplier hasExpiries) {
    this.hasExpiries = hasExpiries;
    this.slabs = slabs;
    this.pause = pause;

    this.clock = clock;
    this.life = life;
    this.raft = raft;
    this.budgets = budgets;
    group = raft.view().group();
    timeoutNanos = config.timing().leaderWaitNanos();
  }

  /** The longest time for which a write is held. */
  public long timeoutNanos() {
    return timeoutNanos;
  }

  /**
   * Whether a client's write request of this size should wait for capacity.
   *
   * @param isPaced false if it waits only for capacity, and no longer for the {@link LogThrottle}
   */
  public boolean holds(int bytes, boolean isPaced) {
    if (!raft.leadsUpToDate() || group == ClusterMap.GROUP || !life.isServing()) {
      holdsUntilNanos = NOT_HOLDING;
      return false;
    }
    if (!budgets.isLogFull(group, true)
        && !budgets.awaitsFile()
        && budgets.mayAcceptAny(bytes)
        && raft.hasRoom(bytes + ENTRY_BYTES)
        && !awaitsMemory(bytes)) {
      holdsUntilNanos = NOT_HOLDING;
      return isPaced && budgets.pace().isAhead(clock.nowNanos());
    }
    holdsUntilNanos = Math.min(holdsUntilNanos, clock.nowNanos() + timeoutNanos);
    boolean holds = clock.nowNanos() < holdsUntilNanos && !budgets.staysFull();
    if (holds) {
      blockRenewals(0); // they queue behind this write
    }
    return holds;
  }

  /** Whether a backup has paused the client writes of this leader. */
  public boolean isPaused() {
    return pause.isActive(clock.nowNanos())
        && group != ClusterMap.GROUP
        && raft.isLeader()
        && life.isServing();
  }

  private void blockRenewals(int fromBytes) {
    if (raft.time().isOn() && hasExpiries.getAsBoolean()) {
      raft.time().outage().blocked(clock.nowNanos(), fromBytes);
    }
  }

  /** Followers that flush memtables are short of memory only while their flushes lag. */
  private boolean awaitsMemory(int bytes) {
    return slabs.relief().stallsWrite(bytes)
        || (slabs.relief().hasTables() && raft.majorityIsShort());
  }

  /**
   * Appends a client's entry. Its growth counts as stored until {@link #settle}.
   *
   * @param canWait whether its client's later writes wait in its socket
   */
  Verdict append(Proposal proposal, MemoryDemand growth, boolean canWait) {
    Verdict verdict = admit(proposal, growth, canWait);
    if (verdict == Verdict.APPENDED) {
      raft.time().outage().accepted(proposal.payloadBytes());
    } else if (growth.kind() == MemoryDemand.Kind.UPKEEP) {
      blockRenewals(isLong(proposal, growth) ? proposal.payloadBytes() : 0);
    }
    return verdict;
  }

  private Verdict admit(Proposal proposal, MemoryDemand growth, boolean canWait) {
    Verdict rejection = rejection(growth, isLong(proposal, growth));
    if (rejection == null) {
      return propose(proposal, growth, canWait);
    }
    MemoryReclaimer relief = slabs.relief();
    if (rejection == Verdict.NO_MEMORY
        && relief.hasTables()
        && relief.stallsWrite(proposal.payloadBytes())) {
      return Verdict.SPILLS_LAG;
    }
    if (rejection == Verdict.MAJORITY_SHORT || rejection == Verdict.NO_MEMORY) {
      refused.set(growth.kind(), growth.bytes(), growth.slotBytes());
    }
    return rejection;
  }

  /** Appends an operation of the local group; false if it is rejected. */
  boolean appendLocal(Proposal proposal, MemoryDemand growth, boolean hasValue) {
    return rejection(growth, hasValue) == null
        && propose(proposal, growth, false) == Verdict.APPENDED;
  }

  /**
   * Appends a tick, a CHECK or an eviction. It needs log space like a deletion, and must not
   * prolong a leadership transfer.
   */
  public boolean appendTick(Proposal tick) {
    return life.isServing()
        && !raft.leadershipTransfer().holdsRequests()
        && logRejection(false) == null
        && propose(tick);
  }

  /**
   * Appends a map that the cluster needs. It may use the memory reserve and the last disk space.
   */
  boolean appendMap(Proposal map) {
    return raft.reconfiguration().hasDiskRoom(clock.nowNanos()) && propose(map);
  }

  /** Whether this leader rejects values for lack of disk space. */
  boolean areDisksFull() {
    return !raft.fullDisks(clock.nowNanos(), true).isEmpty();
  }

  /** See {@link LogView#overdraftBytes}. */
  boolean mayOverdraw(int bytes) {
    return budgets.mayOverdraw(bytes);
  }

  /** Releases an entry's reserved growth: it is applied, or never will be by this leader. */
  void settle(int growthBytes) {
    budgets.accepted(-growthBytes);
    slabs.settle(growthBytes);
  }

  /** The last log space is reserved for deletions. A transaction can be long yet store nothing. */
  private static boolean isLong(Proposal proposal, MemoryDemand growth) {
    return growth.kind() == MemoryDemand.Kind.VALUE
        || proposal.payloadBytes() > 2 * Limits.MAX_KEY_BYTES;
  }

  private @Nullable Verdict rejection(MemoryDemand growth, boolean isLong) {
    Verdict rejection = logRejection(isLong);
    if (rejection != null) {
      return rejection;
    }
    return budgets.mayAccept(growth.bytes()) ? memoryRejection(growth) : Verdict.TOO_MANY_VALUES;
  }

  private @Nullable Verdict memoryRejection(MemoryDemand growth) {
    if (growth.kind() == MemoryDemand.Kind.VALUE && slabs.relief().refusesValues()) {
      return Verdict.NO_MEMORY;
    }
    if (growth.kind() != MemoryDemand.Kind.UPKEEP && raft.majorityIsShort()) {
      return Verdict.MAJORITY_SHORT;
    }
    return hasMemoryFor(growth) ? null : Verdict.NO_MEMORY;
  }

  /** A new leader's unapplied log counts as used memory, unless memtables are flushed to disk. */
  private boolean hasMemoryFor(MemoryDemand growth) {
    boolean counts = !raft.leadsUpToDate() && !slabs.relief().hasTables();
    return slabs.hasRoomFor(growth, counts ? raft.inheritedBytes() : 0);
  }

  private @Nullable Verdict logRejection(boolean isLong) {
    if (budgets.isLogFull(group, isLong)) {
      return Verdict.LOG_FULL;
    }
    return raft.fullDisks(clock.nowNanos(), isLong).isEmpty() ? null : Verdict.DISKS_FULL;
  }

  private Verdict propose(Proposal proposal, MemoryDemand growth, boolean canWait) {
    if (!propose(proposal)) {
      return Verdict.TOO_MANY_ENTRIES;
    }
    budgets.pace().wrote(clock.nowNanos(), proposal.payloadBytes(), canWait);
    budgets.accepted(growth.bytes());
    slabs.accept(growth.bytes());
    return Verdict.APPENDED;
  }

  /** The date that corresponds to the log time of an entry that is appended now. */
  public long dateMillis() {
    return raft.time().stamp(clock.nowNanos(), clock.wallMillis())
        - raft.time().dateOffsetMillis(clock.nowNanos());
  }

  private boolean propose(Proposal proposal) {
    long index = raft.propose(clock.nowNanos(), clock.wallMillis(), proposal);
    if (index > 0 && proposal.isWrite()) {
      lastWriteTerm = raft.view().term();
      lastWriteIndex = index;
    }
    return index > 0;
  }

  /** The index of the last write that this leader has appended in its term; 0 if there is none. */
  public long lastWriteIndex() {
    return lastWriteTerm == raft.view().term() ? lastWriteIndex : 0;
  }

  /** Whether this leader refused an entry for want of memory, and would do so again now. */
  public boolean isRefusing() {
    if (raft.isLeader() && memoryRejection(refused) != null) {
      return true;
    }
    refused.none();
    return false;
  }

  // Error messages.

  /** The error for the client of an entry that was refused just now. */
  String explain(Verdict verdict, Proposal proposal, MemoryDemand growth) {
    return switch (verdict) {
      case LOG_FULL -> budgets.explainFullLog();
      case DISKS_FULL -> explainDisks(raft.fullDisks(clock.nowNanos(), isLong(proposal, growth)));
      case MAJORITY_SHORT ->
          ErrorCause.MAJORITY_MEMORY_FULL.message(
              group + (slabs.relief().hasTables() ? ", or their disks lag. If this lasts," : ";"));
      case TOO_MANY_VALUES -> "BUSY: too many values wait to be replicated";
      case NO_MEMORY ->
          growth.kind() == MemoryDemand.Kind.VALUE
              ? ErrorCause.LEADER_MEMORY_FULL.message()
              : NewSessions.NO_MEMORY;
      case SPILLS_LAG -> "BUSY: writes come faster than the disk takes keys from memory; try again";
      case TOO_MANY_ENTRIES -> "BUSY: too many entries wait to be replicated";
      case APPENDED -> throw new IllegalArgumentException("the entry was not refused");
    };
  }

  private String explainDisks(List<Integer> nodes) {
    boolean takesDeletions = raft.fullDisks(clock.nowNanos(), false).isEmpty();
    StringBuilder message = new StringBuilder("LOG_FULL: the disk");
    message.append(nodes.size() == 1 ? " of node " : "s of nodes ").append(nodes.getFirst());
    for (int i = 1; i < nodes.size(); i++) {
      message.append(i == nodes.size() - 1 ? " and " : ", ").append(nodes.get(i));
    }
    return message
        .append(nodes.size() == 1 ? " is" : " are")
        .append(takesDeletions ? " full; reads and deletions go on" : " full; reads go on")
        .append(", and writes do as soon as there is room")
        .toString();
  }
}
