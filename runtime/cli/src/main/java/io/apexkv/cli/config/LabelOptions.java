package io.apexkv.cli.config;

import io.apexkv.admin.bootstrap.Labels;
import io.apexkv.console.command.OptionRange;
import io.apexkv.kernel.map.ServerRow;
import picocli.CommandLine.Option;

/** The options that say where a new server is, and how much it takes. */
public final class LabelOptions {

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description =
          "The new server's zone (failure domain), such as a rack. Replicas are spread"
              + " across zones. Default: its host.")
  private String zone = Labels.DEFAULT.zone();

  @Option(
      names = "--virtual-nodes",
      paramLabel = "N",
      description =
          "The new server's weight, as virtual nodes on the hash ring, 1 to 1500. Default: 150.")
  private int virtualNodes = Labels.DEFAULT.virtualNodes();

  /** Checks the number; the cluster checks the zone. */
  public void requireValid() {
    OptionRange.require("--virtual-nodes", virtualNodes, 1, ServerRow.MAX_VIRTUAL_NODES);
  }

  /** What was given, with defaults for the rest. */
  public Labels labels() {
    return new Labels(zone, virtualNodes);
  }
}
