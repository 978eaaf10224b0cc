package io.apexkv.server.offline;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.superblock.Superblock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Raft groups whose state a stopped node can't recover from its own files, and what a start
 * would do about them. A {@link DryBoot} loads no snapshots, so it detects only missing snapshots.
 */
public final class LostGroups {

  /** By group: the header of its older snapshot, if that is intact. */
  private final Map<Long, Optional<SnapshotHeader>> unloadable = new TreeMap<>();

  private final SortedSet<Long> lost = new TreeSet<>();
  private final SortedSet<Long> withCorruptTables = new TreeSet<>();

  /** Whether the node has never known another server. */
  private boolean isAlone;

  LostGroups() {}

  /** The newest snapshot of a group has a header, but is damaged. */
  void damaged(long group, SnapshotScan older) {
    boolean isIntact = older.read((buffer, offset, length) -> {}) == null;
    unloadable.put(group, Optional.ofNullable(isIntact ? older.header() : null));
  }

  void lacksTable(long group) {
    (Config.isPartition(group) ? withCorruptTables : lost).add(group);
  }

  /** Determines the lost groups from a kernel that has just read its WAL. */
  void evaluate(Kernel kernel, Superblock superblock) {
    isAlone = superblock.voters().size() == 1;
    for (RepairTracker.Open damage : kernel.repairs().open()) {
      if (kernel.view(damage.group()).isStateLost()) {
        lost.add(damage.group());
      }
    }
    unloadable.forEach(
        (group, older) -> {
          GroupView log = kernel.view(group);
          if (log.firstIndex() != 1
              && older.filter(header -> log.termAt(header.index()) == header.term()).isEmpty()) {
            lost.add(group);
          }
        });
  }

  /** The ids of the groups that have lost some or all keys, ascending. */
  public List<Long> groups() {
    return Stream.concat(lost.stream(), withCorruptTables.stream()).distinct().sorted().toList();
  }

  /** Explains what the node would do about the lost groups; empty if there are none. */
  public String sentences() {
    List<String> sentences = new ArrayList<>();
    SortedSet<Long> replicated = lost.headSet(Config.LOCAL_GROUP);
    if (!replicated.isEmpty()) {
      String numbers = replicated.stream().map(String::valueOf).collect(Collectors.joining(", "));
      sentences.add(
          "It has lost its state of group" + (replicated.size() == 1 ? " " : "s ") + numbers + ".");
    }
    if (lost.contains(Config.LOCAL_GROUP)) {
      sentences.add("It has lost its copies and hints of the quorum keyspaces.");
    }
    if (!lost.isEmpty() && isAlone) {
      sentences.add(
          "It knows no other server, so only the rest would be served. Keep this directory,"
              + (lost.stream().allMatch(Config::isPartition)
                  ? " start the node, and see what 'apex refound' can salvage. Or"
                  : " and")
              + " restore a backup into a new one.");
    } else if (!lost.isEmpty()) {
      sentences.add("It would get the data from intact servers, and wait if there are too few.");
      if (lost.contains(Config.LOCAL_GROUP)) {
        sentences.add(
            "If a keyspace has R or W of 1, this directory may have the only copy of"
                + " some writes: keep it, and replace this server.");
      }
    }
    if (!lost.containsAll(withCorruptTables)) {
      sentences.add(
          "It has corrupt SSTables, and would fetch their keys from intact replicas. If there is"
              + " none, 'apex status' says what is lost, and what to do.");
    }
    return String.join(" ", sentences);
  }
}
