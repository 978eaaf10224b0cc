package io.apexkv.server.migration;

import io.apexkv.server.node.StartRefused;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The intact WALs of a majority of a disk format 1 cluster. Picks each group's authoritative log.
 *
 * <p>No file records which entries were committed. But an acknowledged write was durable on a
 * majority, so the most up-to-date log of any majority has it (Raft, section 5.4.1). That log is
 * applied to its end, as if its node had won the next election. Its last entries may be
 * unacknowledged writes, for which either outcome is correct.
 */
final class V1Quorum {

  private final List<V1Wal> logs;

  /**
   * @param damaged what is wrong with each directory that was left out
   * @param knownNodes the size of the cluster if the caller knows it, else 0
   * @throws StartRefused unless the logs are of one cluster, and have every acknowledged write
   */
  V1Quorum(List<V1Wal> intact, Map<Path, String> damaged, int knownNodes) throws StartRefused {
    logs = intact.stream().sorted(Comparator.comparingLong(V1Quorum::node)).toList();
    for (int i = 0; i < logs.size(); i++) {
      for (V1Wal other : logs.subList(0, i)) {
        requireOneHistory(other, logs.get(i));
      }
    }
    requireEnough(damaged, knownNodes);
  }

  /** Refuses two directories whose superblocks show that they are not two nodes of one cluster. */
  static void requirePeers(Path onePath, V1Superblock one, Path otherPath, V1Superblock other)
      throws StartRefused {
    String difference = difference(one, other);
    if (!difference.isEmpty()) {
      throw differentClusters(onePath, otherPath, difference);
    }
    if (one.node() == other.node()) {
      throw new StartRefused(
          "'%s' and '%s' are both of node %d.".formatted(onePath, otherPath, one.node()),
          "Give each node once, with the directory that it used last.");
    }
  }

  private static String difference(V1Superblock one, V1Superblock other) {
    if (!one.cluster().equals(other.cluster())) {
      return "their ids are " + one.cluster() + " and " + other.cluster();
    }
    if (one.groups() != other.groups()) {
      return "they have " + one.groups() + " and " + other.groups() + " groups";
    }
    if (one.partitions() != other.partitions()) {
      return "they have " + one.partitions() + " and " + other.partitions() + " partitions";
    }
    boolean bothRan = !one.voters().isEmpty() && !other.voters().isEmpty();
    return bothRan && !one.voters().equals(other.voters())
        ? "their nodes are " + one.voters() + " and " + other.voters()
        : "";
  }

  private static void requireOneHistory(V1Wal one, V1Wal other) throws StartRefused {
    for (int group = 1; group <= one.superblock().groups(); group++) {
      if (!one.group(group).agreesWith(other.group(group))) {
        throw differentClusters(
            one.directory(),
            other.directory(),
            "they have the same id, but their logs of group " + group + " contradict each other");
      }
    }
  }

  private static StartRefused differentClusters(Path one, Path other, String difference) {
    return new StartRefused(
        "'%s' and '%s' are of different clusters: %s.".formatted(one, other, difference),
        "Give the directories of one cluster.");
  }

  /**
   * A directory in which no node has run does not count: it may stand in place of a lost one. Only
   * a cluster that has all its directories and not one entry needs no majority that ran.
   */
  private void requireEnough(Map<Path, String> damaged, int knownNodes) throws StartRefused {
    List<V1Wal> ran = logs.stream().filter(log -> !log.superblock().voters().isEmpty()).toList();
    int nodes = ran.isEmpty() ? knownNodes : ran.getFirst().superblock().voters().size();
    boolean isUnused = nodes > 0 && logs.size() == nodes && logs.stream().allMatch(V1Wal::isEmpty);
    if (ran.size() > nodes / 2 || isUnused) {
      return;
    }
    StringBuilder why = new StringBuilder();
    damaged.forEach((path, what) -> why.append("'%s' is damaged: %s. ".formatted(path, what)));
    logs.stream()
        .filter(log -> !ran.contains(log))
        .forEach(log -> why.append("No node has ever run in '%s'. ".formatted(log.directory())));
    if (ran.isEmpty()) {
      why.append("So no directory has a log that can be used.");
    } else {
      why.append(
          "The cluster has nodes %s, so the directories of %d are needed. Only %s %s can be used."
              .formatted(
                  numbers(ran.getFirst().superblock().voters()),
                  nodes / 2 + 1,
                  ran.size() == 1 ? "that of node" : "those of nodes",
                  numbers(ran.stream().map(V1Quorum::node).toList())));
    }
    throw new StartRefused(
        "too few intact directories: acknowledged writes could be lost. " + why,
        "Add the directories of the other nodes, as the nodes left them.");
  }

  private static String numbers(List<Long> nodes) {
    return nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  static long node(V1Wal log) {
    return log.superblock().node();
  }

  /** Ascending by node. */
  List<V1Wal> logs() {
    return logs;
  }

  /** A group's most up-to-date log. The lowest node id breaks ties. */
  V1Wal logOf(int group) {
    V1Wal best = logs.getFirst();
    for (V1Wal log : logs) {
      best = V1GroupLog.UP_TO_DATE.compare(log.group(group), best.group(group)) > 0 ? log : best;
    }
    return best;
  }
}
