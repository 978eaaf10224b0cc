package io.apexkv.cli.local;

import io.apexkv.admin.MapClient;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The option of {@code up} for cross-partition transactions. Only the cluster map stores it. */
final class TransactionsOption {

  @Option(
      names = "--cross-partition-transactions",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Whether transactions may write to several partitions. Once true, it is permanent."
              + " Default: true for a new cluster, unless --redis-atomic is partition.")
  private @Nullable Boolean isOn;

  /** For the nodes' start, which may found the cluster. */
  Map<String, String> asNodeOptions() {
    return isOn == null ? Map.of() : Map.of("cross-partition-transactions", isOn.toString());
  }

  /** If the option is given, returns when all these nodes have its value. */
  void apply(List<String> addresses, Duration timeout) {
    if (isOn == null) {
      return;
    }
    if (!isOn) {
      ClusterMap map = new MapClient(addresses, timeout).await("read the map", _ -> true);
      if (map.policy().crossPartitionTransactions()) {
        throw new UserMistake(
            "the cluster runs, but with cross-partition transactions: that setting is permanent.",
            "Give --cross-partition-transactions=false only to a new cluster.");
      }
      return;
    }
    new MapClient(addresses, timeout).change(new MapChange.EnableCrossPartitionTransactions());
    for (String address : addresses) {
      new MapClient(List.of(address), timeout)
          .await(
              "enable cross-partition transactions",
              known -> known.policy().crossPartitionTransactions());
    }
  }
}
