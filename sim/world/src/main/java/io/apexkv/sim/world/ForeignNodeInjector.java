package io.apexkv.sim.world;

import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.Plan;
import java.util.List;

/**
 * Replaces a founding server with a node of another cluster that has the same id and founders. The
 * foreign cluster runs for a while in its own world, and then supplies a disk.
 */
final class ForeignNodeInjector {

  /** The state of the foreign node, indexed by the fault's magnitude. */
  private enum Kind {
    /** Its cluster has a lineage: a random identity. */
    FOUNDED,
    /** It has run, but its cluster has had no time to get a lineage. */
    STARTED,
    /** It was formatted, and has never run. */
    FORMATTED
  }

  private static final int ELECTION_TIMEOUTS_TO_RUN = 10;
  private static final long NEVER_NANOS = 3_600_000_000_000L;

  private ForeignNodeInjector() {}

  /**
   * Whether a node can be replaced now. A foreign node and another outdated disk could form a
   * majority. And a server that joins before the lineage is known can't detect the foreign node.
   */
  static boolean mayReplace(World world, SimNode node) {
    boolean may = world.size() > 1 && node.id() <= world.plan().cluster().founders();
    for (int id = 1; id <= world.size(); id++) {
      SimNode each = world.node(id);
      may &= !each.isOutdated();
      may &= world.plan().cluster().spares() == 0 || !each.isInService() || knowsLineage(each);
    }
    return may;
  }

  private static boolean knowsLineage(SimNode node) {
    Superblock superblock = Witnesses.superblock(node);
    return superblock != null && superblock.lineage() != 0;
  }

  /** Gives a stopped node the disk of a foreign node; false if no suitable disk was produced. */
  static boolean replace(World world, SimNode node, Fault fault) {
    Kind kind = isKnown(world, node) ? Kind.values()[fault.magnitude()] : Kind.FOUNDED;
    Plan ours = world.plan();
    Plan theirs =
        new Plan(
            world.luck().draw(Purpose.KERNEL_SEED, -node.id(), world.nowNanos(), 0),
            ours.cluster(),
            ours.shapes(),
            ours.workload(),
            List.of(),
            List.of(),
            NEVER_NANOS,
            ours.livenessNanos(),
            ours.core(),
            ours.outsiders(),
            List.of(),
            0);
    World other = new World(theirs, world.factory());
    if (kind == Kind.FOUNDED) {
      other.runUntil(ELECTION_TIMEOUTS_TO_RUN * ours.cluster().timing().electionTimeoutNanos());
    } else if (kind == Kind.STARTED) {
      other.runUntil(ours.cluster().timing().electionTimeoutNanos() / 2);
    }
    SimNode foreignNode = other.node(node.id());
    foreignNode.losePower();
    Superblock superblock = Witnesses.superblock(foreignNode);
    if (kind == Kind.FOUNDED && (superblock == null || superblock.lineage() == 0)) {
      return false;
    }
    node.takeStrangersDisk(foreignNode.disk().copy());
    return true;
  }

  /**
   * Whether all other nodes have heard from the real node, and know their lineage. Until then, a
   * foreign node without a lineage is indistinguishable from the real node.
   */
  private static boolean isKnown(World world, SimNode node) {
    boolean isKnown = !world.plan().changesCluster();
    for (int id = 1; id <= world.size(); id++) {
      Superblock other = Witnesses.superblock(world.node(id));
      isKnown &=
          id == node.id()
              || (other != null
                  && other.lineage() != 0
                  && Witnesses.heardBoot(other, node.id()) > 0);
    }
    return isKnown;
  }
}
