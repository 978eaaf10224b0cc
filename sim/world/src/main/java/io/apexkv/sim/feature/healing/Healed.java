package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagePlace;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.disk.Sites;
import io.apexkv.sim.disk.Spot;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.Site;
import io.apexkv.sim.world.AlteredItem;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import java.util.List;

/**
 * Damage goes, unless {@link Stops} has an excuse, and then the nodes name it. A node does not halt
 * for damage, and finds none that the simulator did not make.
 *
 * <p>That nothing acknowledged is lost and nothing wrong is served, the other checks judge as in
 * every run. Each method returns its objection, or null.
 */
final class Healed extends Oracle {

  static final String NAME = "healed";

  private static final List<Site> IN_USE =
      List.of(Site.SUPERBLOCK, Site.SECOND_SUPERBLOCK, Site.SNAPSHOT_BODY, Site.TABLE);

  Healed() {
    super(NAME);
  }

  /** A node halts, as it does after every write that fails, or for want of a superblock. */
  @Nullable
  Violation halts(SimNode node, String message) {
    boolean hasCause =
        node.isOutdated()
            || !node.isInService()
            || node.disk().errors().hasFailed()
            || Stops.lacksSuperblock(node);
    return hasCause ? null : violation("node " + node.id() + " halts for damage: " + message);
  }

  /** A node reports damage, and its disk was never hit. */
  Violation invents(SimNode node, DamagePlace place) {
    return violation("node " + node.id() + " finds damage that nobody made: " + place);
  }

  /** A node must run, end its scrub, and have repaired all that it has found. */
  @Nullable
  Violation unrepaired(SimNode node, boolean isScrubbed) {
    if (node.bootId() == 0) {
      return violation("node " + node.id() + " does not get through its start");
    }
    List<Repairs.Open> open = Stops.open(node);
    if (!open.isEmpty()) {
      return violation("node " + node.id() + " does not repair " + words(open.getFirst()));
    }
    return isScrubbed ? null : violation("node " + node.id() + " does not end its scrub");
  }

  /** A node has the item again that was altered in its memory, and says that it is whole. */
  @Nullable
  Violation altered(SimNode node, AlteredItem item) {
    Subject subject = node.subject();
    return subject == null || subject.bootId() == 0 || subject.hasRight(item)
        ? unrepaired(node, true)
        : violation("node " + node.id() + " keeps an altered value of group " + item.group());
  }

  /** Where the cluster stops, some node must say that its repair is stuck, or have halted. */
  @Nullable
  Violation unnamed(List<SimNode> servers, String excuse) {
    boolean isNamed =
        servers.stream()
            .anyMatch(
                node ->
                    node.subject() == null
                        || Stops.open(node).stream().anyMatch(Repairs.Open::isStuck));
    return isNamed ? null : violation(excuse + ", and no node says that its repair is stuck");
  }

  /** A node that says it is whole has no damage in what it would read first. */
  @Nullable
  Violation overlooked(SimNode node, Sites sites) {
    for (Site site : IN_USE) {
      for (int group : List.of(PlannedDamage.ANY_GROUP, 0, (int) Config.LOCAL_GROUP)) {
        for (Spot spot : sites.of(site, group)) {
          if (node.disk().damage().touches(spot) && !hasLostHeader(node, spot.file())) {
            return violation("node " + node.id() + " has overlooked the damage in " + spot);
          }
        }
      }
    }
    return null;
  }

  /** Such a snapshot looks as if it was never made, and the log may do without it. */
  private static boolean hasLostHeader(SimNode node, FileId file) {
    return file.kind() == FileId.Kind.SNAPSHOT
        && node.disk().damage().touches(new Spot(file, 0, 512));
  }

  /** A node that said it was whole finds damage at its next start. */
  Violation relapses(SimNode node, DamagePlace place) {
    return violation(
        "node " + node.id() + " was whole, but finds damage at its next start: " + place);
  }

  private static String words(Repairs.Open open) {
    DamagedPart part = open.place().part();
    return ("its " + part.label() + " of group " + open.group() + " in " + open.place().file())
        + (open.isStuck() ? ", and is stuck" : "");
  }
}
