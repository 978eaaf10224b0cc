package io.apexkv.cli.node;

import io.apexkv.admin.bootstrap.StartupMapChange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.map.MapRules;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.server.node.NodeSettings;
import picocli.CommandLine.Option;

/** The options of {@code node} that the node writes into the cluster map. */
final class ClusterMapOptions {

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description =
          "This server's zone (failure domain), such as a rack. It is set at each start. Default:"
              + " unchanged; a server without a zone counts by its host.")
  private String zone = "";

  @Option(
      names = "--cross-partition-transactions",
      arity = "0..1",
      defaultValue = "false",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Lets transactions span partitions in the whole cluster. This is permanent. Default:"
              + " false, which changes nothing.")
  private boolean enablesTransactions;

  /** Empty if none was given. */
  String zone() {
    return zone;
  }

  void requireValid() {
    String problem = MapRules.problemOfLabels(zone, ServerRow.DEFAULT_VIRTUAL_NODES);
    if (!problem.isEmpty()) {
      throw new UserMistake(
          "--zone is '" + zone + "': " + problem + ".", "Use a name like rack-a.");
    }
  }

  void applyInBackground(NodeSettings settings) {
    if (enablesTransactions) {
      StartupMapChange.ofTransactions(settings).start();
    }
    if (!zone.isEmpty()) {
      StartupMapChange.ofZone(settings, zone).start();
    }
  }
}
