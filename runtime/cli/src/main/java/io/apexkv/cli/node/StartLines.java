package io.apexkv.cli.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.client.core.Address;
import io.apexkv.sim.cli.shell.ShellLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;

/** Tells how to start a server that has joined. That depends on whether its cluster has a key. */
final class StartLines {

  private static final int PATIENCE_MILLIS = 2_000;
  private static final int MOST_INFO_BYTES = 4096;

  private StartLines() {}

  /** Asks the first of these nodes that answers. */
  static List<String> of(Path directory, List<String> nodes) {
    for (String node : nodes) {
      try {
        return of(directory, info(Address.parse(node)));
      } catch (IOException silent) {
        // The next one may answer.
      }
    }
    return of(directory, "");
  }

  /**
   * @param info a node's reply to INFO. That of a release does not tell of the key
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

  private static String info(Address node) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(node.host(), node.port()), PATIENCE_MILLIS);
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.getOutputStream().write("INFO server\r\nQUIT\r\n".getBytes(US_ASCII));
      return new String(socket.getInputStream().readNBytes(MOST_INFO_BYTES), US_ASCII);
    }
  }
}
