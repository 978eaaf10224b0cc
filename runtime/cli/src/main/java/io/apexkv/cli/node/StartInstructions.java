package io.apexkv.cli.node;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnector;
import io.apexkv.console.shell.ShellLine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The instructions for starting a newly joined server, with a cluster key if it needs one. */
final class StartInstructions {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private StartInstructions() {}

  /** Asks the first of these nodes that answers. */
  static List<String> of(Path directory, List<String> nodes) {
    for (String node : nodes) {
      String info = AdminClient.of(node, TIMEOUT).info();
      if (!info.isEmpty()) {
        List<String> lines = new ArrayList<>(of(directory, info));
        if (NodeConnector.tls(node) != null) {
          lines.add("Add the other servers' options for TLS, such as --tls-cert.");
        }
        return lines;
      }
    }
    return of(directory, "");
  }

  /**
   * @param info a node's reply to INFO; empty if no node has answered
   */
  static List<String> of(Path directory, String info) {
    String line = "to start it: " + ShellLine.apex("node", "--data-dir", ShellLine.file(directory));
    if (info.contains("apexkv_cluster_key:no")) {
      return List.of(line);
    }
    String withKey = line + " --cluster-key KEY_FILE";
    String meaning = "KEY_FILE is a copy of the other servers' key, such as .apex/cluster-key.";
    return info.contains("apexkv_cluster_key:yes")
        ? List.of(withKey, meaning)
        : List.of(withKey, meaning, "If they have none, leave the option out.");
  }
}
