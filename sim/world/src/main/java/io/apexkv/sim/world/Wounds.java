package io.apexkv.sim.world;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.disk.Sites;
import io.apexkv.sim.disk.Spot;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.Site;
import java.util.List;

/** Aims damage at the disks of a world. */
public final class Wounds {

  /** Half of the damage to inner batches hits one of the last few, which no snapshot covers. */
  private static final int LATE_BATCHES = 8;

  private final World world;
  private final Sites[] sites;

  Wounds(World world) {
    this.world = world;
    sites = new Sites[world.size() + 1];
    for (int id = 1; id <= world.size(); id++) {
      sites[id] = new Sites(World.CLUSTER, id, world.node(id).disk(), this::isScarce);
    }
  }

  private boolean isScarce(Sites.Entry entry) {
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

  private static boolean lacks(ReplicaView view, Sites.Entry entry) {
    long term = entry.index() > view.lastIndex() ? 0 : view.termAt(entry.index());
    return term >= 0 && term != entry.term();
  }

  /** Finds the sites of a node's disk. */
  public Sites sites(int node) {
    return sites[node];
  }

  /** Damages a node's disk now; false if it has no such site, or is not the node's right disk. */
  public boolean strike(SimNode node, PlannedDamage damage) {
    List<Spot> spots = node.isOutdated() ? List.of() : sites[node.id()].of(damage);
    if (spots.isEmpty()) {
      return false;
    }
    Prng prng =
        new Prng(world.luck().draw(Purpose.DAMAGE, node.id(), node.lives(), damage.magnitude()));
    boolean isLate = damage.site() == Site.INNER_BATCH && prng.chance(1, 2);
    int among = isLate ? Math.min(LATE_BATCHES, spots.size()) : spots.size();
    Spot spot = spots.get(spots.size() - 1 - (int) prng.below(among));
    node.isDamaged = true;
    world.observer().damaged(node, damage, node.disk().damage().strike(damage.harm(), spot, prng));
    return true;
  }
}
