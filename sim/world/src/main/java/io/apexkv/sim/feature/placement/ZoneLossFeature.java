package io.apexkv.sim.feature.placement;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.world.Administrator;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The check {@code zone-loss}: in a rebalanced cluster with three zones, every group commits while
 * any one zone has no power. The zones are named, or they are hosts.
 *
 * <p>It is a drill on a separate cluster, because a run's other faults would excuse an outage. It
 * does not test quorum keyspaces.
 */
public final class ZoneLossFeature implements Feature {

  static final String NAME = "zone-loss";

  private static final int SELECTION_SECTION = 690;
  private static final int DRILL_SECTION = 691;
  private static final int ZONES = GrowingCluster.FOUNDERS;

  public static final FeatureKind KIND =
      new FeatureKind(
          plan -> Planner.section(plan, SELECTION_SECTION).chance(1, 10),
          ZoneLossFeature::new,
          NAME);

  private final RunContext context;

  private ZoneLossFeature(RunContext context) {
    this.context = context;
  }

  @Override
  public void verify() {
    if (context.isOn(NAME)) {
      drill(context.plan(), context.world().factory());
    }
  }

  static void drill(Plan plan, SubjectFactory factory) {
    Prng prng = Planner.section(plan, DRILL_SECTION);
    int servers = ZONES + 1 + (int) prng.below(4);
    GrowingCluster cluster = new GrowingCluster(plan, factory, servers, 1 + (int) prng.below(4));
    boolean areNamed = prng.chance(1, 2);
    int[] zoneOf = new int[servers + 1];
    for (int id = 1; id <= servers; id++) {
      zoneOf[id] = id <= ZONES ? id : 1 + (int) prng.below(ZONES);
      if (id > ZONES && areNamed) {
        cluster.join(World.address(id), zoneOf[id]);
      } else if (id > ZONES) {
        cluster.join(World.addressOnHostOf(zoneOf[id], id), 0);
      } else if (areNamed) {
        cluster.change(
            "setting a zone",
            new MapChange.Relabel(id, Administrator.zone(id), ServerRow.DEFAULT_VIRTUAL_NODES));
      }
    }
    for (int zone = 1; zone <= ZONES; zone++) {
      int lost = zone;
      cluster.awaitRebalancing();
      lose(
          cluster,
          IntStream.rangeClosed(1, servers).filter(id -> zoneOf[id] == lost).boxed().toList());
    }
  }

  private static void lose(GrowingCluster cluster, List<Integer> zone) {
    World world = cluster.world;
    zone.forEach(world.operator()::losePower);
    String outage = "without the zone of nodes " + zone + ", a write to group ";
    cluster.change(outage + 0, new MapChange.SetPolicy(world.newestMap().policy()));
    AdministratorLink client = new AdministratorLink(world);
    for (int group = 1; group <= world.plan().cluster().groups(); group++) {
      ByteBuffer put = cluster.putIn(group);
      cluster.complete(
          outage + group,
          done -> client.askUntil(ClientCommand.PUT, put, GrowingCluster::isOk, _ -> done.run()));
    }
    zone.forEach(world.operator()::start);
  }
}
