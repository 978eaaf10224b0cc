package io.apexkv.cli.local;

import io.apexkv.admin.MapClient;
import io.apexkv.kernel.map.MapChange;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of {@code up} for cross-partition transactions. Only the cluster map stores it. */
final class TransactionsOption {

  @Option(
      names = "--cross-partition-transactions",
      description = "Lets transactions span partitions. This is permanent.")
  private boolean isOn;

  /** If the option is given, returns when all these nodes accept such transactions. */
  void apply(List<String> addresses, Duration timeout) {
    if (!isOn) {
      return;
    }
    new MapClient(addresses, timeout).change(new MapChange.EnableCrossPartitionTransactions());
    for (String address : addresses) {
      new MapClient(List.of(address), timeout)
          .await(
              "enable cross-partition transactions",
              map -> map.policy().crossPartitionTransactions());
    }
  }
}
