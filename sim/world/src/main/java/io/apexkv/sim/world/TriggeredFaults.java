package io.apexkv.sim.world;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.FaultTrigger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Holds faults back until their {@link FaultTrigger} occurs. A fault without target nodes then hits
 * the triggering node.
 */
final class TriggeredFaults {

  /** The maximum delay from a trigger to its fault: a few round trips, or a few syncs. */
  private static final long MAX_LAG_NANOS = 4_000_000;

  private static final int LAG_DOUBLINGS = 8;
  private static final int NO_GROUP = -1;

  private static final class ArmedFault {
    private final Fault fault;

    /** By node and group: one more than the commit index that it had as a leader; 0 if unknown. */
    private final long[][] committed;

    ArmedFault(Fault fault, int nodes, int groups) {
      this.fault = fault;
      committed = new long[nodes + 1][groups + 1];
    }
  }

  private final World world;
  private final Agenda agenda;
  private final BiConsumer<Fault, Fault> injector;
  private final int groups;
  private final List<ArmedFault> armed = new ArrayList<>();

  /**
   * @param injector receives a fault as it was planned, and as it begins now
   */
  TriggeredFaults(World world, Agenda agenda, BiConsumer<Fault, Fault> injector) {
    this.world = world;
    this.agenda = agenda;
    this.injector = injector;
    groups = world.plan().cluster().groups();
  }

  /** Arms a fault whose scheduled time has come. */
  void arm(Fault fault) {
    ArmedFault one = new ArmedFault(fault, world.size(), groups);
    armed.add(one);
    if (fault.cue().isRare()) {
      return;
    }
    long timeoutNanos = world.plan().cluster().timing().electionTimeoutNanos();
    agenda.at(
        world.nowNanos() + FaultTrigger.MAX_WAIT_TIMEOUTS * timeoutNanos,
        () -> {
          if (armed.remove(one)) {
            injectNow(fault, fault);
          }
        });
  }

  void received(SimNode node, ByteBuffer request) {
    if (awaitsStep() && ServerConnection.isClientFrame(request)) {
      fireFirst(ProtocolSteps.ofRequest(request), node, node, 0);
    }
  }

  /** Never true for guest state machines, whose frames have other formats. */
  private boolean awaitsStep() {
    for (int i = 0; i < armed.size(); i++) {
      if (armed.get(i).fault.cue().compareTo(FaultTrigger.OFFERED) > 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Faults pile up while they wait for a rare step, so each occurrence fires only the oldest, and
   * those that were planned for the same time. A disk stall does not use up a step.
   */
  private void fireFirst(FaultTrigger step, SimNode node, SimNode peer, long group) {
    Fault oldest = null;
    for (int i = 0; i < armed.size(); i++) {
      Fault fault = armed.get(i).fault;
      if (fault.cue() == step && (oldest == null || oldest.atNanos() == fault.atNanos())) {
        oldest = oldest == null && fault.kind() != FaultKind.SLOW_DISK ? fault : oldest;
        boolean hitsPeer = world.luck().below(2, Purpose.CUE, fault.atNanos(), 0, 3) == 0;
        fire(armed.remove(i--).fault, hitsPeer ? peer : node, group);
      }
    }
  }

  void traced(SimNode node, Trace event, long group) {
    fireFirst(ProtocolSteps.ofEvent(event), node, node, group);
    for (int i = 0; i < armed.size(); i++) {
      if (armed.get(i).fault.cue() == triggerOf(node, event)) {
        fire(armed.remove(i--).fault, node, group);
      }
    }
  }

  private static FaultTrigger triggerOf(SimNode node, Trace event) {
    return switch (event) {
      case CANDIDATE -> FaultTrigger.CAMPAIGNING;
      case LEADER -> FaultTrigger.ELECTED;
      case RECOVERED -> node.lives() > 1 ? FaultTrigger.RECOVERED : FaultTrigger.NONE;
      case TRUNCATED, CONFLICT, LOG_READ_BACK, LOG_GIVEN_UP, SNAPSHOT_FETCHED ->
          FaultTrigger.CATCHING_UP;
      case DOUBT_ENDED, HINTS_DELIVERED, COPIES_REPAIRED -> FaultTrigger.CATCHING_UP;
      case SNAPSHOT_WRITTEN -> FaultTrigger.SNAPSHOTTING;
      case DAMAGE_FOUND -> FaultTrigger.REPAIRING;
      case ENTRIES_PARKED -> FaultTrigger.PARKED;
      case HANDS_OVER -> FaultTrigger.HANDING_OVER;
      case CONFIGURATION, MAP_CHANGED, REPLICA_CREATED -> FaultTrigger.RECONFIGURING;
      case REPLICA_DROPPED -> FaultTrigger.DROPPING;
      default -> FaultTrigger.NONE;
    };
  }

  void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    for (int at = offset; at < offset + length && awaitsStep(); at += frames.getInt(at)) {
      fireFirst(ProtocolSteps.ofFrame(frames, at), node, world.node(peer), 0);
    }
    for (int i = 0; i < armed.size(); i++) {
      if (armed.get(i).fault.cue() == FaultTrigger.OFFERED && hasOffer(frames, offset, length)) {
        fire(armed.remove(i--).fault, world.node(peer), 0);
      }
    }
  }

  private static boolean hasOffer(ByteBuffer frames, int offset, int length) {
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      if (PeerFrame.kind(frames, at) == PeerFrame.SNAPSHOT) {
        return true;
      }
    }
    return false;
  }

  void flushed(SimNode node) {
    if (awaitsStep() && node.disk().isWriting(FileId.Kind.TABLE)) {
      fireFirst(FaultTrigger.FLUSHING, node, node, 0);
    }
    Subject subject = node.subject();
    for (int group = 1; subject != null && group <= groups && awaitsStep(); group++) {
      if (subject.replica(group).isResettingTtls() || subject.replica(group).isInsideEntry()) {
        fireFirst(FaultTrigger.MID_JOB, node, node, group);
      }
    }
    for (int i = 0; i < armed.size(); i++) {
      ArmedFault one = armed.get(i);
      int group = busyGroup(one, node);
      if (group != NO_GROUP) {
        fire(armed.remove(i--).fault, node, group);
      }
    }
  }

  /** The group in which a node meets the trigger now; 0 if the trigger concerns no partition. */
  private int busyGroup(ArmedFault one, SimNode node) {
    Subject subject = node.subject();
    if (subject == null || subject.bootId() == 0) {
      return NO_GROUP;
    }
    return switch (one.fault.cue()) {
      case SYNCING -> node.disk().writesInFlight() > 0 ? 0 : NO_GROUP;
      case SNAPSHOTTING -> node.disk().isWriting(FileId.Kind.SNAPSHOT) ? 0 : NO_GROUP;
      case PARKING -> node.disk().isWriting(FileId.Kind.PARKED) ? 0 : NO_GROUP;
      case REPLICATING, COMMITTING -> ledGroup(one, node, subject);
      default -> NO_GROUP;
    };
  }

  private int ledGroup(ArmedFault one, SimNode node, Subject subject) {
    long[] committed = one.committed[node.id()];
    for (int group = 1; group <= groups; group++) {
      ReplicaView replica = subject.replica(group);
      if (replica.leads()) {
        boolean isTriggered =
            one.fault.cue() == FaultTrigger.REPLICATING
                ? replica.lastIndex() > replica.commitIndex()
                : committed[group] != 0 && replica.commitIndex() >= committed[group];
        if (isTriggered) {
          return group;
        }
        committed[group] = replica.commitIndex() + 1;
      }
    }
    return NO_GROUP;
  }

  /** Schedules the fault after the triggering batch, in which the kernel is still running. */
  private void fire(Fault fault, SimNode node, long group) {
    Fault aimed = fault.strikesLeader() ? fault.on(1 << (node.id() - 1)) : fault;
    Fault inGroup = group >= 1 && group <= groups ? aimed.ofGroup((int) group) : aimed;
    agenda.at(world.nowNanos() + lagNanos(fault), () -> injectNow(fault, inGroup));
  }

  /** A third of the faults fire at once. The others have a log-uniform delay. */
  private long lagNanos(Fault fault) {
    long maxNanos = MAX_LAG_NANOS >> draw(LAG_DOUBLINGS, fault, 0);
    return draw(3, fault, 1) == 0 ? 0 : draw(maxNanos, fault, 2);
  }

  private long draw(long bound, Fault fault, int what) {
    return world.luck().below(bound, Purpose.CUE, fault.atNanos(), fault.untilNanos(), what);
  }

  private void injectNow(Fault planned, Fault aimed) {
    long now = world.nowNanos();
    long untilNanos = now + planned.untilNanos() - planned.atNanos();
    injector.accept(planned, aimed.during(now, untilNanos).when(FaultTrigger.NONE));
  }
}
