package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;

/**
 * Checks that no node leads a later term while a leader's lease is valid by its own clock. It needs
 * no read at that moment, so it detects far more than clients can.
 */
final class LeaderLeaseOracle extends Oracle {

  private final World world;

  private boolean hasSeenLease;

  LeaderLeaseOracle(World world) {
    super("sole-lease");
    this.world = world;
  }

  /** Checks a node that is leader at the end of a batch. */
  void leads(SimNode node, ReplicaView own) {
    hasSeenLease |= own.leaseEndNanos() != Long.MIN_VALUE;
    for (int id = 1; hasSeenLease && id <= world.size(); id++) {
      ReplicaView other = leader(world.node(id), own.group());
      if (other != null) {
        checkPair(node, own, id, other);
        checkPair(world.node(id), other, node.id(), own);
      }
    }
  }

  private static @Nullable ReplicaView leader(SimNode node, int group) {
    Subject subject = node.subject();
    if (subject == null
        || subject.bootId() == 0
        || group < subject.firstGroup()
        || node.isOutdated()) {
      return null;
    }
    ReplicaView view = subject.replica(group);
    return view.leads() ? view : null;
  }

  private void checkPair(SimNode holder, ReplicaView held, int rival, ReplicaView led) {
    long nowNanos = holder.clockNanos();
    if (nowNanos >= held.leaseEndNanos()) {
      return;
    }
    world.mark(RarePath.LEASE_HELD);
    if (led.term() > held.term()) {
      throw violation(
          "node "
              + holder.id()
              + " holds the lease of group "
              + held.group()
              + " in term "
              + held.term()
              + " for "
              + (held.leaseEndNanos() - nowNanos) / 1000
              + " more microseconds, but node "
              + rival
              + " leads term "
              + led.term());
    }
  }
}
