package io.apexkv.cli.node;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeInfo;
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
      NodeInfo info = AdminClient.of(node, TIMEOUT).tryInfo().orElse(null);
      if (info != null) {
        List<String> lines = new ArrayList<>(of(directory, info.get("cluster_key")));
        if (NodeConnector.tls(node) != null) {
          lines.add("Add the other servers' options for TLS, such as --tls-cert.");
        }
        return lines;
      }
    }
    return of(directory, "");
  }

  /**
   * @param hasKey "yes" or "no"; empty if no node has answered
   */
  static List<String> of(Path directory, String hasKey) {
    String line = "to start it: " + ShellLine.apex("node", "--data-dir", ShellLine.file(directory));
    if (hasKey.equals("no")) {
      return List.of(line);
    }
    String withKey = line + " --cluster-key KEY_FILE";
    String meaning = "KEY_FILE is a copy of the other servers' key, such as .apex/cluster-key.";
    return hasKey.equals("yes")
        ? List.of(withKey, meaning)
        : List.of(withKey, meaning, "If they have none, leave the option out.");
  }
}
