package io.apexkv.sim.feature.upgrades;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;

/**
 * Part of {@code held-level}: a new cluster has the program's level and cross-partition
 * transactions from its first map on, even if a founder is down.
 */
public final class NewClusterFeature implements Feature, WorldObserver {

  public static final FeatureKind KIND =
      new FeatureKind(Needs.NEW_CLUSTER, NewClusterFeature::new, UpgradeFeature.NAME);

  private final RunContext context;

  private NewClusterFeature(RunContext context) {
    this.context = context;
    context.world().observe(this);
  }

  @Override
  public void flushed(SimNode node) {
    ClusterMap map = context.world().newestMap();
    if (map.incarnation() != 0
        && (map.level() < Compatibility.PROGRAM_LEVEL || !map.policy().crossPartitionTransactions())
        && context.isOn(UpgradeFeature.NAME)) {
      throw new Violation(
          UpgradeFeature.NAME, "a new cluster has level " + map.level() + " and " + map.policy());
    }
  }
}
