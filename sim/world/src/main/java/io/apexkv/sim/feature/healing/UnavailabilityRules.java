package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.sim.oracle.ConfigurationChain;
import io.apexkv.sim.plan.PlannedKeyspace;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Decides whether corruption justifies a cluster becoming unavailable. The cases are:
 *
 * <ul>
 *   <li>Both superblock files of a node are corrupt.
 *   <li>A group has no leader, and its healthy voters are not a quorum. If some have only lost
 *       entries or state, no other replica can supply them.
 *   <li>A key has no intact copy; see {@link LostKeys}. Corrupt table blocks excuse nothing else.
 *   <li>A server has lost its copies of a quorum keyspace, and the others can't vouch for them: R
 *       or W is 1, or another server is dead or has lost its copies too. Corrupt table blocks on
 *       two servers count only if they hit the same Merkle leaf.
 * </ul>
 *
 * <p>A loss counts only if the {@link CorruptionTracker} explains it. A single corrupted node that
 * stops does not excuse a group that could elect a leader without it.
 */
final class UnavailabilityRules {

  private final World world;
  private final CorruptionTracker tracker;

  UnavailabilityRules(World world, CorruptionTracker tracker) {
    this.world = world;
    this.tracker = tracker;
  }

  /** Why the cluster may be unavailable now; empty if it must make progress. */
  String stopReason() {
    if (servers().stream().filter(SimNode::wasDamaged).count() == 1
        && IntStream.rangeClosed(1, world.plan().cluster().groups())
            .anyMatch(this::mustElectLeader)) {
      return "";
    }
    for (SimNode node : servers()) {
      if (lacksSuperblock(node) && node.subject() == null) {
        return "node " + node.id() + " has no superblock";
      }
      if ((isRefilling(node) || !damagedCopies(node).isEmpty()) && !canRefill(node)) {
        return "node " + node.id() + " can't get its copies back";
      }
    }
    for (int group = 0; group <= world.plan().cluster().groups(); group++) {
      if (lacksMajority(group)) {
        return "group " + group + " has no healthy majority";
      }
      ByteBuffer key = lostKey(group);
      if (key != null) {
        byte[] bytes = new byte[key.capacity()];
        key.get(0, bytes);
        return "group " + group + " has no intact copy of key 0x" + HexFormat.of().formatHex(bytes);
      }
    }
    return "";
  }

  /** Whether both superblock files are corrupt or lost. A full disk can delay recreating one. */
  static boolean lacksSuperblock(SimNode node) {
    return Superblock.FILES.stream().allMatch(node.disk().damage()::isCorruptOrLost);
  }

  /** The servers that are expected to run. */
  List<SimNode> servers() {
    return IntStream.rangeClosed(1, world.size())
        .mapToObj(world::node)
        .filter(node -> node.isInService() && !world.newestMap().isGone(node.id()))
        .toList();
  }

  /** The damage that a node knows of, and has not repaired. */
  static List<RepairTracker.Open> open(SimNode node) {
    Subject subject = node.subject();
    return subject == null ? List.of() : subject.openDamage();
  }

  private boolean isRefilling(SimNode node) {
    return tracker.hasHit(node, Config.LOCAL_GROUP)
        && (tracker.mayRebuild(node) || world.plan().cluster().isUnsafe())
        && open(node).stream()
            .anyMatch(
                open ->
                    open.place().part() == DamagedPart.LOCAL_GROUP
                        || (open.group() == Config.LOCAL_GROUP
                            && (open.place().part() != DamagedPart.TABLE
                                || lacksQuorumTable(node))));
  }

  private static boolean lacksQuorumTable(SimNode node) {
    return Objects.requireNonNull(node.subject()).tableRepairs().stream()
        .anyMatch(repair -> repair.group() == Config.LOCAL_GROUP && repair.hasLargeLoss());
  }

  private List<KeySpan> damagedCopies(SimNode node) {
    Subject subject = node.subject();
    return subject == null || !tracker.hasHit(node, Config.LOCAL_GROUP)
        ? List.of()
        : subject.damagedCopies().stream()
            .map(range -> new KeySpan(range.from(), range.to(), false))
            .toList();
  }

  /** Whether a source has lost some of the copies that a node needs. */
  private boolean sharesLoss(SimNode node, SimNode source) {
    for (KeySpan lost : damagedCopies(source)) {
      if (isRefilling(node)
          || damagedCopies(node).stream()
              .anyMatch(
                  own -> own.continuesAfter(lost.lower()) && lost.continuesAfter(own.lower()))) {
        return true;
      }
    }
    return isRefilling(source);
  }

  private boolean canRefill(SimNode node) {
    boolean isAnyLost =
        world.newestMap().servers().stream()
            .map(row -> world.node(row.id()))
            .anyMatch(
                other ->
                    other.id() != node.id() && (!other.isInService() || sharesLoss(node, other)));
    return !isAnyLost
        && servers().size() > 1
        && world.plan().keyspaces().stream().noneMatch(PlannedKeyspace::hasQuorumOfOne);
  }

  /** Whether a group lacks a healthy majority. False while any node is still recovering. */
  private boolean lacksMajority(int group) {
    if (servers().stream().anyMatch(node -> node.bootId() == 0)) {
      return false;
    }
    List<SimNode> holders = servers().stream().filter(node -> has(node, group)).toList();
    if (holders.stream().anyMatch(node -> view(node, group).leads())
        || holders.stream().noneMatch(node -> isImpaired(node, group))) {
      return false;
    }
    return holders.stream().noneMatch(node -> isElectable(node, group));
  }

  private @Nullable ByteBuffer lostKey(int group) {
    List<SimNode> holders =
        servers().stream()
            .filter(node -> has(node, group) && !view(node, group).isStateLost())
            .toList();
    return servers().stream().anyMatch(node -> node.bootId() == 0)
        ? null
        : new LostKeys(holders, group).find();
  }

  private boolean mustElectLeader(int group) {
    List<SimNode> holders = servers().stream().filter(node -> has(node, group)).toList();
    return holders.stream().noneMatch(node -> view(node, group).leads())
        && holders.stream().anyMatch(node -> isElectable(node, group));
  }

  /** Whether the replica is healthy, and a quorum may vote for it. */
  private boolean isElectable(SimNode node, int group) {
    ReplicaView candidate = view(node, group);
    Configuration configuration = candidate.configuration();
    Row own = configuration.onServer(node.id());
    if (own == null || own.isLearner() || isImpaired(node, group)) {
      return false;
    }
    Predicate<Row> mayGrant =
        row ->
            !cannotVote(row, group) && !isAhead(view(world.node(row.server()), group), candidate);
    // With unsafe durability, a unanimous vote can also elect a replica that is in doubt.
    return configuration.rows().stream().filter(row -> !row.isLearner()).allMatch(mayGrant)
        || (!isInDoubt(node, group)
            && ConfigurationChain.isQuorum(
                configuration,
                row -> mayGrant.test(row) && !isInDoubt(world.node(row.server()), group)));
  }

  private boolean isInDoubt(SimNode node, int group) {
    return view(node, group).isInDoubt()
        && (world.plan().cluster().isUnsafe() || tracker.hasHitLog(node));
  }

  /** Whether a voter is gone, or in doubt from damage. */
  private boolean cannotVote(Row row, int group) {
    SimNode node = world.node(row.server());
    return !has(node, group)
        || view(node, group).replica() != row.replica()
        || (view(node, group).isInDoubt() && hasDamagedLog(node));
  }

  private static boolean isAhead(ReplicaView one, ReplicaView other) {
    long ahead = one.termAt(one.lastIndex()) - other.termAt(other.lastIndex());
    return ahead > 0 || (ahead == 0 && one.lastIndex() > other.lastIndex());
  }

  /** Whether corruption keeps a replica from leading, and only a leader could repair it. */
  private boolean isImpaired(SimNode node, int group) {
    ReplicaView view = view(node, group);
    return (view.isInDoubt() && hasDamagedLog(node))
        || (tracker.hasHit(node, group)
            && open(node).stream()
                .filter(open -> open.place().part() != DamagedPart.TABLE || view.isStateLost())
                .anyMatch(open -> open.group() == group && open.place().isOfGroup(group)));
  }

  private boolean hasDamagedLog(SimNode node) {
    return tracker.hasHitLog(node)
        && open(node).stream()
            .anyMatch(open -> open.place().part() == DamagedPart.LOG && open.group() == 0);
  }

  private static boolean has(SimNode node, int group) {
    Subject subject = node.subject();
    return subject != null
        && subject.bootId() != 0
        && group >= subject.firstGroup()
        && subject.replica(group).replica() != 0;
  }

  private static ReplicaView view(SimNode node, int group) {
    return Objects.requireNonNull(node.subject()).replica(group);
  }
}
