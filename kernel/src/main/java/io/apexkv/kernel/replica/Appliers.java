package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.snapshot.Snapshots;
import java.util.ArrayDeque;
import java.util.ArrayList;

/** Gives all groups of a node their turns to apply and answer, within the budget of a flush. */
public final class Appliers {

  /** A group around its {@link Applier}. */
  interface Hosted {
    /** Has the budget and the result of {@link Applier#run}. No snapshot is being loaded. */
    int flush(int budgetBytes);

    /** Takes the place of a flush while a snapshot is loaded. */
    default void loading() {}

    /** The state is that of a snapshot now. */
    default void loaded() {}

    /** This node led the group and does no more. */
    default void leadershipLost() {}

    /** Acts on that, before any later request is handled. */
    default void settleDeposed() {}
  }

  private record Place(Applier applier, Hosted group) {}

  private final KernelClock clock;
  private final Groups groups;
  private final LogView log;
  private final Snapshots snapshots;
  private final Slabs slabs;
  private final ArrayList<Place> places = new ArrayList<>();

  /** By place: when a group wants a turn though nothing happens. */
  private final TimerQueue timers = new TimerQueue();

  /** The contents of dropped groups, which are cleared bit by bit. */
  private final ArrayDeque<Engine> leaving = new ArrayDeque<>();

  /** The group that comes first in the next flush. */
  private int flushFrom;

  public Appliers(KernelClock clock, Groups groups, LogView log, Snapshots snapshots, Slabs slabs) {
    this.slabs = slabs;
    this.clock = clock;
    this.groups = groups;
    this.log = log;
    this.snapshots = snapshots;
  }

  /** Makes the applier of a new group, for {@link #add}. */
  Applier create(Group raft, EntryMachine machine) {
    return new Applier(raft, machine, log, snapshots, slabs);
  }

  /** The group takes part in flushes and snapshots from now on. */
  void add(Applier applier, Hosted group) {
    Group raft = applier.raft();
    if (raft.place() == places.size()) {
      places.add(new Place(applier, group));
    } else {
      places.set(raft.place(), new Place(applier, group));
    }
    snapshots.add(new GroupContents(clock, applier, group));
  }

  /** The node drops its replica of a group. Another one has to be added at its place. */
  void remove(Group raft) {
    Applier applier = places.get(raft.place()).applier;
    snapshots.remove(raft.view().group());
    applier.letGo();
    leaving.addLast(applier.machine().engine());
  }

  TimerQueue timers() {
    return timers;
  }

  /** This node led a group and does no more. */
  public void leadershipLost(Group raft) {
    places.get(raft.place()).group.leadershipLost();
  }

  /** Wakes the groups whose time has come, and settles what deposed leaders had pending. */
  public void beginFlush() {
    while (timers.nextDeadlineNanos() <= clock.nowNanos()) {
      groups.at(timers.pollDue(clock.nowNanos())).visitAgain();
    }
    GroupSet active = groups.active();
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      places.get(place).group.settleDeposed();
    }
  }

  /** Gives each active group one turn; returns the bytes used. */
  public int run(int budgetBytes) {
    GroupSet active = groups.active();
    int usedBytes = 0;
    int begin = flushFrom;
    for (int place = active.firstFrom(begin); place >= 0; place = active.nextFrom(begin, place)) {
      Place next = places.get(place);
      if (usedBytes >= budgetBytes) {
        next.applier.raft().visitAgain();
      } else if (next.applier.raft().view().isLoading()) {
        next.applier.letGo();
        next.group.loading();
      } else {
        usedBytes += next.group.flush(budgetBytes - usedBytes);
      }
    }
    return usedBytes;
  }

  /** Clears a bit of what was dropped; returns whether more is left. */
  public boolean endFlush() {
    flushFrom = groups.all().firstFrom(flushFrom + 1);
    if (!leaving.isEmpty() && leaving.getFirst().clear()) {
      leaving.removeFirst();
    }
    return !leaving.isEmpty();
  }

  public long nextDeadlineNanos() {
    return timers.nextDeadlineNanos();
  }
}
