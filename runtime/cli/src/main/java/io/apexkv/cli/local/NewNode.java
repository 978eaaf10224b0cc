package io.apexkv.cli.local;

import io.apexkv.admin.bootstrap.Joining;
import io.apexkv.admin.bootstrap.Labels;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalHttp;
import io.apexkv.client.core.Address;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Member;
import io.apexkv.server.disk.FileWrites;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Adds a node to a local cluster. If that is interrupted, the next attempt finishes it. */
public final class NewNode {
  private static final int LAST_PORT = 65_535;

  private NewNode() {}

  /**
   * Joins, and saves the cluster with the new node, which has the highest id. Nothing is started.
   *
   * @param serving addresses of nodes that run
   * @param wantedPort 0 for the next free one
   * @throws UserMistake if the port is in use, or the cluster refuses
   */
  public static LocalCluster join(
      ClusterFiles files, LocalCluster cluster, List<String> serving, int wantedPort, Labels labels)
      throws IOException {
    if (!JoinFiles.isComplete(files.joining())) {
      int port = wantedPort == 0 ? nextFreePort(cluster) : wantedPort;
      if (!Ports.isFree(port)) {
        throw new UserMistake(
            "port " + port + " is in use, or you may not listen on it.",
            "Give another --port, or none for the next free one.");
      }
      new LocalHttp(cluster.with(OptionRange.MAX_NODE, port)).requirePossible();
      Joining.run(files.joining(), serving, LocalCluster.HOST + ":" + port, labels);
    }
    Member added = joined(files);
    LocalCluster larger = cluster.with(added.node(), Address.parse(added.address()).port());
    FileWrites.createDirectories(files.node(added.node()));
    larger.write(files);
    Files.move(files.joining(), files.data(added.node()));
    FileWrites.syncDirectory(files.node(added.node()));
    FileWrites.syncDirectory(files.root());
    return larger;
  }

  private static Member joined(ClusterFiles files) {
    try {
      return JoinFiles.servers(files.joining()).getLast();
    } catch (StartRefused refused) {
      throw new UserMistake(refused.problem(), refused.remedy());
    }
  }

  /** Above all that the cluster ever had, so that nobody mistakes the node for an earlier one. */
  private static int nextFreePort(LocalCluster cluster) {
    int port =
        1
            + Collections.max(
                Stream.concat(cluster.ports().ports().stream(), cluster.joined().values().stream())
                    .toList());
    while (port < LAST_PORT && !Ports.isFree(port)) {
      port++;
    }
    return Math.min(port, LAST_PORT);
  }
}
