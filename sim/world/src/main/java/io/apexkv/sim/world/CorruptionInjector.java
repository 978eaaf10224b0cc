package io.apexkv.sim.world;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.disk.SiteLocator;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.PlannedDamage;
import java.util.List;

/** Injects planned corruption into the disks of a simulated cluster. */
public final class CorruptionInjector {

  /** Half of the damage to inner batches hits one of the last few, which no snapshot covers. */
  private static final int LATE_BATCHES = 8;

  private final World world;
  private final SiteLocator[] sites;
  private final RedundancyTracker redundancy;

  CorruptionInjector(World world) {
    this.world = world;
    redundancy = new RedundancyTracker(world);
    sites = new SiteLocator[world.size() + 1];
    for (int id = 1; id <= world.size(); id++) {
      sites[id] =
          new SiteLocator(World.CLUSTER, id, world.node(id).disk(), this::isUnderReplicated);
    }
  }

  private boolean isUnderReplicated(SiteLocator.Entry entry) {
    int group = entry.group();
    for (int id = 1; id <= world.size(); id++) {
      Subject subject = world.node(id).subject();
      if (subject != null && subject.bootId() != 0 && group >= subject.firstGroup()) {
        ReplicaView view = subject.replica(group);
        if (view.replica() != 0 && lacks(view, entry)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean lacks(ReplicaView view, SiteLocator.Entry entry) {
    long term = entry.index() > view.lastIndex() ? 0 : view.termAt(entry.index());
    return term >= 0 && term != entry.term();
  }

  /** Finds the sites of a node's disk. */
  public SiteLocator sites(int node) {
    return sites[node];
  }

  /** Whether repairable corruption may still need the data of other nodes. */
  boolean needsPeers() {
    return survivorNeedsPeers(List.of());
  }

  /** Like {@link #needsPeers}, but ignores the corruption of the lost nodes. */
  boolean survivorNeedsPeers(List<Integer> lost) {
    return redundancy.hasLosses(lost);
  }

  /**
   * Corrupts a node's disk now. False if the disk lacks the site, or is outdated or foreign, or if
   * the damage must be repairable and might not be.
   */
  public boolean inject(SimNode node, PlannedDamage damage) {
    List<SectorRange> ranges = node.isOutdated() ? List.of() : sites[node.id()].of(damage);
    if (ranges.isEmpty()) {
      return false;
    }
    Prng prng =
        new Prng(world.luck().draw(Purpose.DAMAGE, node.id(), node.lives(), damage.magnitude()));
    boolean isLate = damage.site() == CorruptionSite.INNER_BATCH && prng.chance(1, 2);
    int among = isLate ? Math.min(LATE_BATCHES, ranges.size()) : ranges.size();
    SectorRange range = ranges.get(ranges.size() - 1 - (int) prng.below(among));
    if (damage.isRepairable() && !redundancy.admit(node, damage, range.file())) {
      return false;
    }
    node.isDamaged = true;
    world
        .observer()
        .damaged(node, damage, node.disk().damage().inject(damage.corruption(), range, prng));
    return true;
  }
}
