package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Proposal;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.store.MemoryReclaimer;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ErrorCause;
import java.util.List;

/**
 * Decides whether an entry may enter the log of a group that this node leads, and appends it. All
 * limits act here, because a committed entry cannot be refused. Only Raft's own entries go past it.
 *
 * <p>Some room comes back soon: when disks and followers have caught up, or when a snapshot or a
 * table is written. The gate {@linkplain #holds holds} a client's write for that. Waiting does not
 * end full memory and full disks, so then it refuses at once.
 */
public final class Gate {

  /** What became of an entry. The refusals stand in the order of their tests. */
  enum Verdict {
    APPENDED,
    LOG_FULL,
    DISKS_FULL,
    /** Most replicas have little memory left. */
    MAJORITY_SHORT,
    TOO_MANY_VALUES,
    NO_MEMORY,
    /** Memory is being freed, but too slowly. */
    SPILLS_LAG,
    TOO_MANY_ENTRIES
  }

  /** Makes the gates of a node's groups. */
  public record Maker(
      Config config, KernelClock clock, Lifecycle life, Slabs slabs, Budgets budgets) {

    Gate of(Group raft) {
      return new Gate(config, clock, life, raft, budgets, slabs);
    }
  }

  /** An entry has at most so many bytes more than its request, unless it is a transaction. */
  private static final int ENTRY_BYTES = 128;

  private static final long HAS_ROOM = Long.MAX_VALUE;

  private final KernelClock clock;
  private final Lifecycle life;
  private final Group raft;
  private final Budgets budgets;
  private final Slabs slabs;
  private final long group;

  /** Shorter than the time for which a peer waits for an answer, so that it hears of a refusal. */
  private final long patienceNanos;

  /** Until when writes wait for the room that is lacking now. */
  private long holdsUntilNanos = HAS_ROOM;

  /** What was last refused for want of memory. */
  private final MemoryDemand refused = new MemoryDemand();

  Gate(Config config, KernelClock clock, Lifecycle life, Group raft, Budgets budgets, Slabs slabs) {
    this.slabs = slabs;

    this.clock = clock;
    this.life = life;
    this.raft = raft;
    this.budgets = budgets;
    group = raft.view().group();
    patienceNanos = config.timing().patienceNanos() / 4 * 3;
  }

  /** The longest time for which a write is held. */
  public long patienceNanos() {
    return patienceNanos;
  }

  /**
   * Whether a client's write should wait whose request has so many bytes.
   *
   * @param isPaced false if it waits only for room, and no longer for the {@link LogPace}
   */
  public boolean holds(int bytes, boolean isPaced) {
    if (!raft.leadsUpToDate() || group == ClusterMap.GROUP || !life.isServing()) {
      holdsUntilNanos = HAS_ROOM;
      return false;
    }
    if (!budgets.isLogFull(group, true)
        && !budgets.awaitsFile()
        && budgets.mayAcceptAny(bytes)
        && raft.hasRoom(bytes + ENTRY_BYTES)
        && !awaitsMemory(bytes)) {
      holdsUntilNanos = HAS_ROOM;
      return isPaced && budgets.pace().isAhead(clock.nowNanos());
    }
    holdsUntilNanos = Math.min(holdsUntilNanos, clock.nowNanos() + patienceNanos);
    return clock.nowNanos() < holdsUntilNanos && !budgets.staysFull();
  }

  /** Followers that spill are short of memory only while they lag. */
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
    Verdict obstacle = obstacle(growth, isLong(proposal, growth));
    if (obstacle == null) {
      return propose(proposal, growth, canWait);
    }
    MemoryReclaimer relief = slabs.relief();
    if (obstacle == Verdict.NO_MEMORY
        && relief.hasTables()
        && relief.stallsWrite(proposal.payloadBytes())) {
      return Verdict.SPILLS_LAG;
    }
    if (obstacle == Verdict.MAJORITY_SHORT || obstacle == Verdict.NO_MEMORY) {
      refused.set(growth.kind(), growth.bytes(), growth.slotBytes());
    }
    return obstacle;
  }

  /** The same for an operation of the local group; false if it is refused. */
  boolean appendLocal(Proposal proposal, MemoryDemand growth, boolean hasValue) {
    return obstacle(growth, hasValue) == null
        && propose(proposal, growth, false) == Verdict.APPENDED;
  }

  /**
   * Appends a tick or a CHECK. It needs room in the log like a deletion, and must not prolong a
   * hand-over.
   */
  public boolean appendTick(Proposal tick) {
    return life.isServing()
        && !raft.leadershipTransfer().holdsRequests()
        && logObstacle(false) == null
        && propose(tick);
  }

  /** Appends a map that the cluster needs. It may use the reserve and the last room on disks. */
  boolean appendMap(Proposal map) {
    return raft.reconfiguration().hasDiskRoom(clock.nowNanos()) && propose(map);
  }

  /** An entry with so many bytes of growth is applied, or never will be by this leader. */
  void settle(int growthBytes) {
    budgets.accepted(-growthBytes);
    slabs.settle(growthBytes);
  }

  /** The log's last room is for deletions. A transaction can be long though it stores nothing. */
  private static boolean isLong(Proposal proposal, MemoryDemand growth) {
    return growth.kind() == MemoryDemand.Kind.VALUE
        || proposal.payloadBytes() > 2 * Limits.MAX_KEY_BYTES;
  }

  private @Nullable Verdict obstacle(MemoryDemand growth, boolean isLong) {
    Verdict obstacle = logObstacle(isLong);
    if (obstacle != null) {
      return obstacle;
    }
    return budgets.mayAccept(growth.bytes()) ? memoryObstacle(growth) : Verdict.TOO_MANY_VALUES;
  }

  private @Nullable Verdict memoryObstacle(MemoryDemand growth) {
    if (growth.kind() == MemoryDemand.Kind.VALUE && slabs.relief().refusesValues()) {
      return Verdict.NO_MEMORY;
    }
    if (growth.kind() != MemoryDemand.Kind.UPKEEP && raft.majorityIsShort()) {
      return Verdict.MAJORITY_SHORT;
    }
    return hasRoomFor(growth) ? null : Verdict.NO_MEMORY;
  }

  /** A new leader may have a long log to apply. It does not count if keys go to the disk. */
  private boolean hasRoomFor(MemoryDemand growth) {
    boolean counts = !raft.leadsUpToDate() && !slabs.relief().hasTables();
    return slabs.hasRoomFor(growth, counts ? raft.inheritedBytes() : 0);
  }

  private @Nullable Verdict logObstacle(boolean isLong) {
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

  private boolean propose(Proposal proposal) {
    return raft.propose(clock.nowNanos(), clock.wallMillis(), proposal) > 0;
  }

  /** Whether this leader refused an entry for want of memory, and would do so again now. */
  public boolean isRefusing() {
    if (raft.isLeader() && memoryObstacle(refused) != null) {
      return true;
    }
    refused.none();
    return false;
  }

  // What clients are told.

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
