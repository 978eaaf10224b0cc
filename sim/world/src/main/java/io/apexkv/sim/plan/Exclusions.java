package io.apexkv.sim.plan;

import io.apexkv.sim.event.Luck;
import java.util.List;

/** The options and faults that a plan never combines, and why. All other combinations occur. */
public final class Exclusions {
  private Exclusions() {}

  static boolean allow(SwarmOption option, SwarmConfig swarm) {
    return switch (option) {
      // A refounding gives some keys new versions, which no check of transactions, locks, scans or
      // watches can follow.
      case LOST_MAJORITY -> allowPermanentFailures(swarm) && !swarm.has(SwarmOption.TRANSACTIONS);
      case FULL_MEMORY -> !movesCopies(swarm);
      // If all nodes have near-minimal memory, none can have much less than the others.
      case UNEVEN_MEMORY -> !movesCopies(swarm) && !swarm.has(SwarmOption.FULL_MEMORY);
      // A small memory fills up before a page of its hash table does.
      case CHOSEN_KEYS -> !swarm.hasFewChunks();
      // The usual clients alone must not fill a disk, or liveness could not be required.
      case SMALL_DISKS -> !swarm.has(SwarmOption.CHOSEN_KEYS);
      // The previous release founds the cluster of an upgrade.
      case NEW_CLUSTER -> !swarm.has(SwarmOption.UPGRADE);
      default -> true;
    };
  }

  static boolean allow(FaultKind kind, SwarmConfig swarm) {
    return switch (kind) {
      // The corruption features generate these faults themselves.
      case DAMAGE, ALTER -> false;
      // With unsafe durability, a crash of all nodes loses writes, which ends the checks of
      // histories. So half of those plans have it only on request.
      case POWER_LOSS, DOWNTIME ->
          !swarm.has(SwarmOption.UNSAFE)
              || swarm
                  .overrides()
                  .enables(kind, Planner.section(new Luck(swarm.seed()), 84).chance(1, 2));
      default -> true;
    };
  }

  /** Copies of keyspaces move only if there is memory for them, and no client deletes them all. */
  private static boolean movesCopies(SwarmConfig swarm) {
    return swarm.has(SwarmOption.KEYSPACES) && swarm.changesCluster();
  }

  /** After a crash with unsafe durability an election may need all voters. */
  static boolean allowPermanentFailures(SwarmConfig swarm) {
    return !swarm.has(SwarmOption.UNSAFE);
  }

  /** Removes from a generated plan whatever its features exclude. */
  public static Plan fit(Plan drawn) {
    // Moves end, copies become equal and replicas in doubt elect only if all servers are healed.
    // A damaged node needs a healthy majority of the others.
    boolean needsAll =
        drawn.changesCluster()
            || !drawn.keyspaces().isEmpty()
            || drawn.cluster().isUnsafe()
            || drawn.enabled().contains(FaultKind.DAMAGE);
    Plan plan = needsAll ? drawn.withWholeCore() : drawn;
    // Like a sole voter, a quorum of one responds before it can learn that its disk is stale.
    boolean servesAlone = plan.keyspaces().stream().anyMatch(PlannedKeyspace::hasQuorumOfOne);
    return servesAlone ? plan.without(List.of(FaultKind.OLD_DISK)) : plan;
  }
}
