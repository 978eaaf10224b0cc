package io.apexkv.cli.node;

import io.apexkv.admin.bootstrap.StartupMapChange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.MapRules;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.protocol.redis.RedisAtomicity;
import java.util.Objects;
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
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Whether transactions may write to several partitions. false applies only to a new"
              + " cluster; give it to all founders. true also applies to an existing cluster, and"
              + " is permanent. Default: true for a new cluster, unless --redis-atomic is"
              + " partition.")
  private @Nullable Boolean allowsTransactions;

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

  NodeSettings applyTo(NodeSettings settings) {
    boolean byDefault = settings.redisAtomicity() == RedisAtomicity.WHOLE;
    return settings.foundingWithTransactions(
        Objects.requireNonNullElse(allowsTransactions, byDefault));
  }

  void applyInBackground(NodeSettings settings) {
    if (Boolean.TRUE.equals(allowsTransactions)) {
      StartupMapChange.ofTransactions(settings).start();
    }
    if (!zone.isEmpty()) {
      StartupMapChange.ofZone(settings, zone).start();
    }
  }
}
