package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knobs;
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

/** Runs the {@link Applier} of each active group round-robin, within the work budget of a flush. */
public final class ApplyScheduler {

  /** The callbacks of a group that owns an {@link Applier}. */
  interface Hosted {
    /** Budget and result are as in {@link Applier#run}. Not called while a snapshot loads. */
    int flush(int budgetBytes);

    /** Called instead of {@link #flush} while a snapshot loads. */
    default void loading() {}

    /** Called when a snapshot has been loaded. */
    default void loaded() {}

    /** Called when this node stops leading the group. */
    default void leadershipLost() {}

    /** Settles pending requests after lost leadership, before any later request is handled. */
    default void settleDeposed() {}
  }

  private record Place(Applier applier, Hosted group) {}

  private final KernelClock clock;
  private final Groups groups;
  private final LogView log;
  private final Snapshots snapshots;
  private final Slabs slabs;
  private final Knobs knobs;
  private final ArrayList<Place> places = new ArrayList<>();

  /** By place: when a group must run even without input. */
  private final TimerQueue timers = new TimerQueue();

  /** The engines of dropped groups, which are cleared incrementally. */
  private final ArrayDeque<Engine> droppedEngines = new ArrayDeque<>();

  /** The group that comes first in the next flush. */
  private int flushFrom;

  public ApplyScheduler(
      KernelClock clock,
      Groups groups,
      LogView log,
      Snapshots snapshots,
      Slabs slabs,
      Knobs knobs) {
    this.slabs = slabs;
    this.knobs = knobs;
    this.clock = clock;
    this.groups = groups;
    this.log = log;
    this.snapshots = snapshots;
  }

  /** Creates the applier of a new group, for {@link #add}. */
  Applier create(Group raft, EntryMachine machine) {
    return new Applier(clock, raft, machine, log, snapshots, slabs, knobs);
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
    applier.release();
    droppedEngines.addLast(applier.machine().engine());
  }

  TimerQueue timers() {
    return timers;
  }

  /** Called when this node stops leading a group. */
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

  /** The committed entries that the active groups have not applied. */
  public long backlog() {
    GroupSet active = groups.active();
    long entries = 0;
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      Applier applier = places.get(place).applier;
      entries += applier.raft().view().commitIndex() - applier.applied();
    }
    return entries;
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
        next.applier.release();
        next.group.loading();
      } else {
        usedBytes += next.group.flush(budgetBytes - usedBytes);
      }
    }
    return usedBytes;
  }

  /** Clears part of a dropped engine. */
  public void endFlush() {
    flushFrom = groups.all().firstFrom(flushFrom + 1);
    if (!droppedEngines.isEmpty() && droppedEngines.getFirst().clear()) {
      droppedEngines.removeFirst();
    }
    if (!droppedEngines.isEmpty()) {
      clock.requestFlush();
    }
  }

  public long nextDeadlineNanos() {
    return timers.nextDeadlineNanos();
  }
}
