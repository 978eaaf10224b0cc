package io.apexkv.cli.process;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Makes the data directories of a local cluster, once. A node that lost its directory must not get
 * an empty one: under its old id it could vote a second time.
 */
public final class NewCluster {

  private NewCluster() {}

  /** Makes the data directory of one node. */
  public interface DirectoryMaker {
    /** The directory is complete and durable when this returns. */
    void make(Path directory, ClusterId cluster, int node) throws StartRefused;
  }

  /**
   * The settings of a cluster with a new id; nodes and ports are null if the user gave none.
   *
   * @param source the cluster whose backup it restores
   * @throws UserMistake if no such cluster is possible
   */
  public static LocalCluster plan(
      @Nullable Integer nodes, @Nullable PortList ports, int groups, ClusterId source) {
    LocalCluster fresh = new ClusterPlan(nodes, ports, groups, Map.of()).make();
    String id = ClusterId.parse(fresh.id()).restoredFrom(source).toString();
    return new LocalCluster(id, fresh.ports(), groups, fresh.nodeOptions());
  }

  /**
   * Makes a cluster that {@code up} can start.
   *
   * @throws UserMistake if there is one already, or something else is in the way
   */
  public static void make(ClusterFiles files, LocalCluster cluster, DirectoryMaker maker)
      throws IOException {
    try (ClusterLock lock = ClusterLock.take(files)) {
      if (files.hasCluster() || !Wipe.targets(files).isEmpty()) {
        throw new UserMistake(
            ClusterFiles.shown(files.root()) + " has the data of a cluster, expected none.",
            "Choose another directory with --dir, or delete that cluster with its data: ./apex down"
                + " --wipe");
      }
      format(files, cluster, maker);
    }
  }

  /**
   * Formats every node's directory, and then saves the cluster's settings.
   *
   * @throws UserMistake if something is in the way
   */
  public static void format(ClusterFiles files, LocalCluster cluster) throws IOException {
    format(
        files, cluster, (data, id, node) -> DataDirectory.format(data, id, node, cluster.groups()));
  }

  private static void format(ClusterFiles files, LocalCluster cluster, DirectoryMaker maker)
      throws IOException {
    for (int node = 1; node <= cluster.nodes(); node++) {
      if (Files.exists(files.node(node)) && !Wipe.isOurs(files.node(node))) {
        throw new UserMistake(
            "'" + ClusterFiles.shown(files.node(node)) + "' was not made by 'up'.",
            "Give --dir a directory that is new or empty.");
      }
      if (Files.exists(files.node(node))) {
        throw new UserMistake(
            ClusterFiles.shown(files.node(node))
                + " exists, but "
                + ClusterFiles.shown(files.cluster())
                + " does not: an 'up' or 'restore' was interrupted, or the file was lost.",
            "If you need no data from it, delete it and try again: ./apex down --wipe");
      }
    }
    try {
      for (int node = 1; node <= cluster.nodes(); node++) {
        maker.make(files.data(node), ClusterId.parse(cluster.id()), node);
      }
      cluster.write(files);
    } catch (StartRefused refused) {
      Wipe.delete(Wipe.targets(files)); // nothing was ever kept there
      throw new UserMistake(refused.problem(), refused.remedy());
    } catch (IOException refused) {
      Wipe.delete(Wipe.targets(files));
      throw refused;
    }
  }

  /**
   * Makes sure that no directory was lost.
   *
   * @throws UserMistake if one was
   */
  public static void requireData(ClusterFiles files, LocalCluster cluster, DirOption dir) {
    for (int node : cluster.ids()) {
      if (!files.hasData(node)) {
        throw new UserMistake(
            "node "
                + node
                + " has lost its data: "
                + ClusterFiles.shown(files.data(node))
                + " is gone, and a node without its data must not vote under its old id.",
            "Put the directory back, or replace the node while a majority runs: ./apex server"
                + " replace "
                + node
                + dir.toPaste()
                + ", then ./apex up --add");
      }
    }
  }
}
