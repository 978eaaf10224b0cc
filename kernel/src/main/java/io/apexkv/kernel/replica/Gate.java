package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.quorum.ReserveUse;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Proposal;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.state.Room;
import io.apexkv.kernel.state.TransactionEntry;
import io.apexkv.kernel.store.Slabs;
import java.util.List;

/**
 * Decides whether an entry may enter the log of a group that this node leads, and appends it. All
 * limits act here, so that applying need not wait for room. Only Raft's own entries go past it.
 *
 * <p>Some room comes back soon: when disks and followers have caught up, or when a snapshot or a
 * table is written. The gate {@linkplain #holds holds} a client's write for that. Waiting does not
 * end full memory and full disks, so then it refuses at once.
 */
public final class Gate {

  /** What became of an entry. The refusals stand in the order of their tests. */
  enum Verdict {
    APPENDED,
    /** This replica has no memory for a committed entry. */
    STALLED,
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

    Gate of(Group raft, EntryMachine machine) {
      return new Gate(
          config, clock, life, raft, budgets, slabs, new Promises(machine, slabs, budgets));
    }
  }

  /** An entry has at most so many bytes more than its request, unless it is a transaction. */
  private static final int ENTRY_BYTES = 128;

  private static final long HAS_ROOM = Long.MAX_VALUE;

  private final Config config;
  private final KernelClock clock;
  private final Lifecycle life;
  private final Group raft;
  private final Budgets budgets;
  private final Slabs slabs;
  private final Promises promises;
  private final long group;

  /** Shorter than the time for which a peer waits for an answer, so that it hears of a refusal. */
  private final long patienceNanos;

  /** Until when writes wait for the room that is lacking now. */
  private long holdsUntilNanos = HAS_ROOM;

  /** The {@link Room} that was last refused for want of memory. */
  private long refusedRoom = Room.NONE;

  Gate(
      Config config,
      KernelClock clock,
      Lifecycle life,
      Group raft,
      Budgets budgets,
      Slabs slabs,
      Promises promises) {
    this.slabs = slabs;
    this.config = config;
    this.clock = clock;
    this.life = life;
    this.raft = raft;
    this.budgets = budgets;
    this.promises = promises;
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
    return clock.nowNanos() < holdsUntilNanos && !raft.view().isStalled() && !budgets.staysFull();
  }

  /** Followers that spill are short of memory only while they lag. */
  private boolean awaitsMemory(int bytes) {
    return slabs.relief().holdsWrite(bytes) || (slabs.relief().isInUse() && raft.majorityIsShort());
  }

  /**
   * Appends a client's entry. Its room is promised until {@link #release}.
   *
   * @param room the {@link Room} that it may need
   * @param transaction that of the entry, if it is one
   * @param canWait whether its client's later writes wait in its socket
   */
  Verdict append(
      Proposal proposal, long room, @Nullable TransactionEntry transaction, boolean canWait) {
    Verdict obstacle = obstacle(room, isLong(proposal, room));
    if (obstacle == null && promises.reserve(room, transaction)) {
      return propose(proposal, room, transaction, canWait);
    }
    if (obstacle == null
        && slabs.relief().isInUse()
        && slabs.relief().holdsWrite(proposal.payloadBytes())) {
      return Verdict.SPILLS_LAG;
    }
    if (obstacle == null || obstacle == Verdict.MAJORITY_SHORT || obstacle == Verdict.NO_MEMORY) {
      refusedRoom = Room.withoutSlots(room, config.limits().maxValueBytes());
    }
    return obstacle == null ? Verdict.NO_MEMORY : obstacle;
  }

  /**
   * The same for an operation of the local group; false if it is refused.
   *
   * @param reserveParts how much of the {@linkplain ReserveUse reserve} it may use if memory is
   *     full
   */
  boolean appendLocal(Proposal proposal, long room, boolean hasValue, int reserveParts) {
    boolean isRefused = hasValue && reserveParts == 0 && slabs.relief().refusesValues();
    return !isRefused
        && obstacle(room, hasValue) == null
        && (promises.reserve(room, null) || promises.reserveWith(room, reserveParts))
        && propose(proposal, room, null, false) == Verdict.APPENDED;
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

  /** The oldest entry that has a promise is applied next, or never by this leader. */
  void release(long room) {
    promises.release(room);
  }

  /** The log's last room is for deletions. A transaction can be long though it stores nothing. */
  private static boolean isLong(Proposal proposal, long room) {
    return Room.hasValue(room) || proposal.payloadBytes() > 2 * Limits.MAX_KEY_BYTES;
  }

  private @Nullable Verdict obstacle(long room, boolean isLong) {
    Verdict obstacle = raft.view().isStalled() ? Verdict.STALLED : logObstacle(isLong);
    if (obstacle != null) {
      return obstacle;
    }
    if (Room.hasValue(room) && slabs.relief().refusesValues() && Config.isPartition(group)) {
      return Verdict.NO_MEMORY;
    }
    if (room != Room.NONE && !Room.isUpkeep(room) && raft.majorityIsShort()) {
      return Verdict.MAJORITY_SHORT;
    }
    return budgets.mayAccept(Room.bytes(room)) ? null : Verdict.TOO_MANY_VALUES;
  }

  private @Nullable Verdict logObstacle(boolean isLong) {
    if (budgets.isLogFull(group, isLong)) {
      return Verdict.LOG_FULL;
    }
    return raft.fullDisks(clock.nowNanos(), isLong).isEmpty() ? null : Verdict.DISKS_FULL;
  }

  private Verdict propose(
      Proposal proposal, long room, @Nullable TransactionEntry transaction, boolean canWait) {
    if (!propose(proposal)) {
      promises.cancel(room, transaction);
      return Verdict.TOO_MANY_ENTRIES;
    }
    budgets.pace().wrote(clock.nowNanos(), proposal.payloadBytes(), canWait);
    promises.appended(room, transaction);
    return Verdict.APPENDED;
  }

  private boolean propose(Proposal proposal) {
    return raft.propose(clock.nowNanos(), clock.wallMillis(), proposal) > 0;
  }

  /** Whether this leader refused an entry for want of memory, and would do so again now. */
  public boolean isRefusing() {
    if (refusedRoom == Room.NONE || !raft.isLeader()) {
      return false;
    }
    if (raft.majorityIsShort()
        || slabs.relief().refusesValues()
        || !promises.reserve(refusedRoom, null)) {
      return true;
    }
    promises.cancel(refusedRoom, null);
    refusedRoom = Room.NONE;
    return false;
  }

  // What clients are told.

  /** The error for the client of an entry that was refused just now. */
  String explain(Verdict verdict, Proposal proposal, long room) {
    return switch (verdict) {
      case STALLED -> explainStall();
      case LOG_FULL -> budgets.explainFullLog();
      case DISKS_FULL -> explainDisks(raft.fullDisks(clock.nowNanos(), isLong(proposal, room)));
      case MAJORITY_SHORT ->
          "BUSY: most nodes have no memory left for values of group "
              + group
              + (slabs.relief().isInUse() ? ", or their disks lag. If this lasts," : ";")
              + " delete some, or restart these nodes with more --memory";
      case TOO_MANY_VALUES -> "BUSY: too many values wait to be replicated";
      case NO_MEMORY ->
          Room.hasValue(room) || Room.isUpkeep(room)
              ? "BUSY: the memory for values is used up, or promised to what is to be applied"
              : NewSessions.NO_MEMORY;
      case SPILLS_LAG -> "BUSY: writes come faster than the disk takes keys from memory; try again";
      case TOO_MANY_ENTRIES -> "BUSY: too many entries wait to be replicated";
      case APPENDED -> throw new IllegalArgumentException("the entry was not refused");
    };
  }

  /** A stalled leader can answer nobody, so reads get this error too. */
  String explainStall() {
    return "BUSY: node "
        + config.node()
        + ", which leads group "
        + group
        + ", has no memory for its next entry; restart it with more --memory";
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
