package io.apexkv.sim.oracle;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;

/**
 * No replica lives twice, and none is dropped while it has a vote. A replica that began again with
 * an empty log would have forgotten what it acknowledged. In the end, each server has the replicas
 * that the map gives it, and no others, and no file of another group.
 *
 * <p>A crash may take back a drop that was not on the disk yet. The replica then has its log again.
 */
public final class ReplicaLives extends Oracle {
  /** By node and group: the highest id that has ended in the node's present process. */
  private final long[][] ended;

  /** Nothing was dropped. */
  public ReplicaLives(int nodes, int groups) {
    super("hosting");
    ended = new long[nodes + 1][groups + 1];
  }

  /** A node has restarted: only its disk knows what has ended. */
  void restarts(int node, int group) {
    ended[node][group] = 0;
  }

  /**
   * A node shows a replica that it did not show before.
   *
   * @param endedOnDisk the highest id that its disk says has ended
   */
  void begins(int node, int group, long replica, long endedOnDisk) {
    long highest = Math.max(endedOnDisk, ended[node][group]);
    if (replica <= highest) {
      throw violation(
          "node "
              + node
              + " makes replica "
              + replica
              + " of group "
              + group
              + ", but has dropped replica "
              + highest);
    }
  }

  /** A node no longer shows a replica; the configuration is the newest committed one. */
  void ends(int node, int group, long replica, Configuration committed) {
    ended[node][group] = Math.max(ended[node][group], replica);
    Row row = Configuration.ofReplica(committed.rows(), replica);
    if (row != null && !row.isLearner()) {
      throw violation(
          "node "
              + node
              + " drops replica "
              + replica
              + " of group "
              + group
              + ", which votes in "
              + ConfigurationChain.words(committed));
    }
  }

  /** A configuration is committed: none of its voters may have ended. */
  void commits(int group, Configuration committed) {
    for (Row row : committed.rows()) {
      if (row.replica() <= ended[row.server()][group]) {
        ends(row.server(), group, row.replica(), committed);
      }
    }
  }

  /** What is wrong with a server when the map has settled; empty if nothing is. */
  public String objection(SimNode node, Subject subject, ClusterMap map) {
    for (Assignment assignment : map.assignments()) {
      int group = (int) assignment.group();
      Row row = Configuration.onServer(assignment.target(), node.id());
      long wanted = row == null ? 0 : row.replica();
      long found = group < subject.firstGroup() ? node.id() : subject.replica(group).replica();
      if (found != wanted) {
        return "node "
            + node.id()
            + " has replica "
            + found
            + " of group "
            + group
            + ", but the map gives it "
            + wanted
            + " (0 is none)";
      }
      for (FileId file : node.disk().files()) {
        boolean isSnapshot = file.kind() == FileId.Kind.SNAPSHOT && file.id() >>> 8 == group;
        if (found == 0 && (isSnapshot || ParkedFileImage.group(file) == group)) {
          return "node "
              + node.id()
              + " has no replica of group "
              + group
              + ", but still has "
              + file;
        }
      }
    }
    return "";
  }
}
