package io.apexkv.sim.world;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.sim.disk.LsmImage;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.PlannedKeyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides whether the cluster can repair one more corruption, like TigerBeetle's {@code
 * ClusterFaultAtlas}. A corruption is admitted if these invariants still hold afterwards:
 *
 * <ul>
 *   <li>Each node has an intact superblock file.
 *   <li>Only a minority of each group's voters has unrepaired corruption in that group's data.
 *   <li>At most one server has lost quorum copies, and no quorum consists of one server.
 * </ul>
 *
 * <p>The log counts as data of every group. With unsafe durability, an election may need every
 * replica, so no data is redundant.
 */
final class RedundancyTracker {
  private static final long ALL_GROUPS = -1;

  /** A corrupted file whose repair may be incomplete. */
  private record Loss(SimNode node, FileId file) {
    boolean affects(long group) {
      return groupOf(file) == ALL_GROUPS || groupOf(file) == group;
    }
  }

  private final World world;
  private final List<Loss> losses = new ArrayList<>();

  RedundancyTracker(World world) {
    this.world = world;
  }

  /** Whether a file may be corrupted now. If so, it counts as corrupt until it is repaired. */
  boolean admit(SimNode node, PlannedDamage damage, FileId file) {
    if (file.kind() == FileId.Kind.SUPERBLOCK) {
      return Superblock.FILES.stream()
          .noneMatch(other -> !other.equals(file) && node.disk().damage().isCorruptOrLost(other));
    }
    boolean shortensFile =
        damage.corruption() == CorruptionKind.TRUNCATED
            || damage.corruption() == CorruptionKind.MISSING;
    if (damage.site() == CorruptionSite.OLDER_SNAPSHOT && !shortensFile) {
      return true; // the next snapshot overwrites this header
    }
    losses.removeIf(this::isRepaired);
    losses.add(new Loss(node, file));
    if (isRedundant()) {
      return true;
    }
    losses.removeLast();
    return false;
  }

  /** Whether an admitted corruption may still need the data of other nodes. */
  boolean hasLosses(List<Integer> ignoredNodes) {
    return !losses.stream()
        .allMatch(loss -> ignoredNodes.contains(loss.node.id()) || isRepaired(loss));
  }

  private boolean isRedundant() {
    boolean hasQuorumOfOne =
        world.plan().keyspaces().stream().anyMatch(PlannedKeyspace::hasQuorumOfOne);
    int tolerated = toleratedNodes();
    int toleratedCopies = hasQuorumOfOne ? 0 : Math.min(1, tolerated);
    return IntStream.rangeClosed(0, world.plan().cluster().groups())
            .allMatch(group -> affectedNodes(group) <= tolerated)
        && (world.plan().keyspaces().isEmpty()
            || affectedNodes(Config.LOCAL_GROUP) <= toleratedCopies);
  }

  private int toleratedNodes() {
    if (world.plan().changesCluster()) {
      return world.administrator().canSpareOne() ? 1 : 0;
    }
    return world.plan().cluster().isUnsafe() ? 0 : (world.size() - 1) / 2;
  }

  private long affectedNodes(long group) {
    return losses.stream()
        .filter(loss -> loss.affects(group))
        .mapToInt(loss -> loss.node.id())
        .distinct()
        .count();
  }

  private boolean isRepaired(Loss loss) {
    SimNode node = loss.node;
    Subject subject = node.subject();
    if (subject == null || subject.bootId() == 0 || node.isOutdated()) {
      return world.newestMap().isGone(node.id());
    }
    return !node.disk().damage().files().contains(loss.file)
        && subject.openDamage().isEmpty()
        && !subject.isReplayingCopies()
        && IntStream.rangeClosed(subject.firstGroup(), world.plan().cluster().groups())
            .mapToObj(subject::replica)
            .noneMatch(replica -> replica.isInDoubt() || replica.isLoading());
  }

  private static long groupOf(FileId file) {
    return switch (file.kind()) {
      case SNAPSHOT -> file.id() >>> 8;
      case PARKED -> file.id() >>> 32;
      case TABLE -> LsmImage.group(file);
      case WAL, SUPERBLOCK, BALLAST -> ALL_GROUPS;
    };
  }
}
