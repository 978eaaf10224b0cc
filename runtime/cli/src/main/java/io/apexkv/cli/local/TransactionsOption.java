package io.apexkv.cli.local;

import io.apexkv.admin.MapClient;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.FeatureGate;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of {@code up} for cross-partition transactions. Only the cluster map stores it. */
final class TransactionsOption {

  @Option(
      names = "--cross-partition-transactions",
      description =
          "Lets transactions span partitions. This is permanent, and the 'apex backup' of older"
              + " versions is refused afterwards.")
  private boolean isOn;

  void requirePossible(LocalCluster cluster) {
    if (isOn && cluster.holdsLevelBelow(FeatureGate.CROSS_PARTITION_TRANSACTIONS)) {
      throw new UserMistake(
          "--cross-partition-transactions needs level 3, but --hold-level keeps the cluster below"
              + " it.",
          "Raise --hold-level first; see docs/guides/upgrading.md.");
    }
  }

  /** If the option is given, returns when all these nodes accept such transactions. */
  void apply(List<String> addresses, Duration timeout) {
    if (!isOn) {
      return;
    }
    MapClient cluster = new MapClient(addresses, timeout);
    cluster.await(
        "reach level 3 (all nodes must run this version)",
        map -> map.allows(FeatureGate.CROSS_PARTITION_TRANSACTIONS));
    cluster.change(new MapChange.EnableCrossPartitionTransactions());
    for (String address : addresses) {
      new MapClient(List.of(address), timeout)
          .await(
              "enable cross-partition transactions",
              map -> map.policy().crossPartitionTransactions());
    }
  }
}
