package io.apexkv.sim.feature.healing;

import io.apexkv.sim.disk.Sites;
import io.apexkv.sim.disk.Spot;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.Site;
import io.apexkv.sim.world.SimNode;
import java.util.List;

/**
 * The damage that no node can notice at its start. A sector of zeros looks as if it was never
 * written, so these two look like what a crash leaves:
 *
 * <ul>
 *   <li>Zeros in a batch that no intact one follows, unless the superblock says it was durable.
 *   <li>Zeros in the newest copy of the superblock, while the other file's is damaged too.
 * </ul>
 *
 * <p>Either may lose what the node has acknowledged. So a plan makes such sectors invalid before
 * the node reads them. A script leaves them as they are.
 */
final class Unnoticeable {

  private Unnoticeable() {}

  /** Does that to a node that is about to start; false if it has no such damage. */
  static boolean expose(SimNode node, Sites sites) {
    boolean wasThere = false;
    for (Spot batch : sites.damagedEnd(node.disk().damage())) {
      wasThere |= node.disk().damage().spoilZeros(batch);
    }
    List<Spot> first = of(sites, Site.SUPERBLOCK);
    List<Spot> second = of(sites, Site.SECOND_SUPERBLOCK);
    if (isDamaged(node, first) && isDamaged(node, second)) {
      wasThere |= expose(node, first);
      wasThere |= expose(node, second);
    }
    return wasThere;
  }

  private static List<Spot> of(Sites sites, Site site) {
    return sites.of(site, PlannedDamage.ANY_GROUP);
  }

  private static boolean isDamaged(SimNode node, List<Spot> spots) {
    return spots.stream().anyMatch(node.disk().damage()::touches);
  }

  private static boolean expose(SimNode node, List<Spot> spots) {
    return !spots.isEmpty() && node.disk().damage().spoilZeros(spots.getFirst());
  }
}
