package io.apexkv.cli.process;

import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Nullable;
import java.security.SecureRandom;
import java.util.Map;

/**
 * What the user gave to {@code up}; null for each option that was not given.
 *
 * @param nodeOptions options of the nodes, as {@link LocalCluster} saves them
 */
public record ClusterPlan(
    @Nullable Integer nodes,
    @Nullable PortList ports,
    @Nullable Integer groups,
    Map<String, String> nodeOptions) {

  private static final int USUAL_NODES = 3;
  private static final int MOST_NODES = 9;

  /**
   * A new cluster as planned.
   *
   * @throws UserMistake if no such cluster is possible
   */
  public LocalCluster make() {
    int count = nodes != null ? nodes : ports != null ? ports.ports().size() : USUAL_NODES;
    OptionRange.require("--nodes", count, 1, MOST_NODES);
    PortList listed = ports != null ? ports : PortList.from(PortList.FIRST_PORT, count);
    if (listed.ports().size() != count) {
      throw new UserMistake(
          "--nodes is " + count + ", but --ports lists " + listed.ports().size() + ".",
          "Give one port for each node.");
    }
    int groupCount = groups != null ? groups : 1;
    OptionRange.require("--groups", groupCount, 1, Config.MAX_GROUPS);
    return new LocalCluster(newId(), listed, groupCount, nodeOptions);
  }

  private static String newId() {
    SecureRandom random = new SecureRandom();
    return new ClusterId(random.nextLong(), random.nextLong() | 1).toString();
  }

  /**
   * The cluster that is there, with those changes that it can take.
   *
   * @throws UserMistake if the plan asks for what can't change
   */
  public LocalCluster applyTo(LocalCluster found, boolean running) {
    int founders = found.ports().ports().size();
    requireSame("--nodes", nodes, founders);
    requireSame("--groups", groups, found.groups());
    LocalCluster wanted = found.withSupportedHold();
    if (ports != null && !ports.equals(found.ports())) {
      if (found.hasChanged()) {
        throw new UserMistake(
            "nodes have joined or left, so the cluster's map has fixed the ports.",
            "Leave out --ports. To move a node, add one with --add --port, and let the old one"
                + " leave.");
      }
      if (ports.ports().size() != founders) {
        throw new UserMistake(
            "the cluster has "
                + founders
                + " nodes, but --ports lists "
                + ports.ports().size()
                + ".",
            "Give one port for each node.");
      }
      if (running) {
        throw new UserMistake(
            "the cluster runs on ports " + found.ports() + ", not " + ports + ".",
            "To move it, stop it first: ./apex down");
      }
      wanted = wanted.withPorts(ports);
    }
    wanted = wanted.withNodeOptions(nodeOptions);
    if (running && wanted.isSecure() != found.isSecure()) {
      throw new UserMistake(
          "--secure can't change while nodes run.", "Stop them first; the data stays: ./apex down");
    }
    return wanted;
  }

  private static void requireSame(String option, @Nullable Integer asked, int found) {
    if (asked != null && asked != found) {
      throw new UserMistake(
          "the cluster was made with "
              + option
              + " "
              + found
              + ", which can't change to "
              + asked
              + ".",
          (option.equals("--nodes") ? "To add a node: ./apex up --add. " : "")
              + "Leave the option out, or make a new cluster without the old data: ./apex down"
              + " --wipe, then ./apex up "
              + option
              + " "
              + asked);
    }
  }
}
