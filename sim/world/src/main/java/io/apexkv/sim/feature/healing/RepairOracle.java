package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.disk.SiteLocator;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.world.AlteredItem;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import java.util.List;

/**
 * Checks that nodes repair corruption, or report it if {@link UnavailabilityRules} excuse the
 * repair. A node must not halt on corruption, nor report corruption that was not injected.
 *
 * <p>The usual checks cover lost acknowledged writes and wrong reads. Each method returns a
 * violation, or null.
 */
final class RepairOracle extends Oracle {

  static final String NAME = "healed";

  private static final List<CorruptionSite> IN_USE =
      List.of(
          CorruptionSite.SUPERBLOCK,
          CorruptionSite.SECOND_SUPERBLOCK,
          CorruptionSite.SNAPSHOT_BODY,
          CorruptionSite.TABLE);

  RepairOracle() {
    super(NAME);
  }

  /** Checks that a halt has a valid cause, such as a failed write or a lost superblock. */
  @Nullable
  Violation halts(SimNode node, String message) {
    boolean hasCause =
        node.isOutdated()
            || !node.isInService()
            || node.disk().errors().hasFailed()
            || UnavailabilityRules.lacksSuperblock(node);
    return hasCause ? null : violation("node " + node.id() + " halts for damage: " + message);
  }

  /** The violation for a node that reports corruption on an intact disk. */
  Violation falsePositive(SimNode node, DamageLocation place) {
    return violation("node " + node.id() + " finds damage that nobody made: " + place);
  }

  /** A node must run, end its scrub, and have repaired all that it has found. */
  @Nullable
  Violation unrepaired(SimNode node, boolean isScrubbed) {
    if (node.bootId() == 0) {
      return violation("node " + node.id() + " does not get through its start");
    }
    List<RepairTracker.Open> open = UnavailabilityRules.open(node);
    if (!open.isEmpty()) {
      return violation("node " + node.id() + " does not repair " + describe(open.getFirst()));
    }
    return isScrubbed ? null : violation("node " + node.id() + " does not end its scrub");
  }

  /** A node must have restored the item that was corrupted in memory, and report no open repair. */
  @Nullable
  Violation altered(SimNode node, AlteredItem item) {
    Subject subject = node.subject();
    return subject == null || subject.bootId() == 0 || subject.hasRight(item)
        ? unrepaired(node, true)
        : violation("node " + node.id() + " keeps an altered value of group " + item.group());
  }

  /** Where the cluster stops, some node must say that its repair is stuck, or have halted. */
  @Nullable
  Violation unreported(List<SimNode> servers, String reason) {
    boolean isNamed =
        servers.stream()
            .anyMatch(
                node ->
                    node.subject() == null
                        || UnavailabilityRules.open(node).stream()
                            .anyMatch(RepairTracker.Open::isStuck));
    return isNamed ? null : violation(reason + ", and no node says that its repair is stuck");
  }

  /**
   * A node that reports no open repair must have no corruption in the files that it reads first.
   */
  @Nullable
  Violation overlooked(SimNode node, SiteLocator sites) {
    for (CorruptionSite site : IN_USE) {
      for (int group : List.of(PlannedDamage.ANY_GROUP, 0, (int) Config.LOCAL_GROUP)) {
        for (SectorRange range : sites.of(site, group)) {
          if (node.disk().damage().touches(range) && !hasLostHeader(node, range.file())) {
            return violation("node " + node.id() + " has overlooked the damage in " + range);
          }
        }
      }
    }
    return null;
  }

  /** A snapshot without its header looks unwritten, and the log may suffice without it. */
  private static boolean hasLostHeader(SimNode node, FileId file) {
    return file.kind() == FileId.Kind.SNAPSHOT
        && node.disk().damage().touches(new SectorRange(file, 0, 512));
  }

  /** The violation for a repaired node that finds corruption at its next start. */
  Violation relapses(SimNode node, DamageLocation place) {
    return violation(
        "node " + node.id() + " was whole, but finds damage at its next start: " + place);
  }

  private static String describe(RepairTracker.Open open) {
    DamagedPart part = open.place().part();
    FileId file = open.place().file();
    return ("its "
            + part.label()
            + " of group "
            + open.group()
            + (file == null ? "" : " in " + file))
        + (open.isStuck() ? ", and is stuck" : "");
  }
}
