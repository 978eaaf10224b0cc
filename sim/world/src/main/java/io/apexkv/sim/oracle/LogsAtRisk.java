package io.apexkv.sim.oracle;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.disk.LsmImage;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The logs that a node had on disk while the disk had injected corruption. The node may
 * legitimately lose their entries, while a leader still counts its old acknowledgements.
 */
final class LogsAtRisk {

  private final List<DiskLog> logs = new ArrayList<>();

  /** The groups whose first entries were in damaged files: in a snapshot, or parked. */
  private final SortedSet<Integer> groupsWithoutBase = new TreeSet<>();

  /** Whether the disk had corruption at the last inspection. */
  private boolean isAtRisk;

  /** Records a log, which must not change afterwards, and the corrupt files on its disk. */
  void note(DiskLog log, List<FileId> damaged) {
    isAtRisk = !damaged.isEmpty();
    if (isAtRisk) {
      logs.add(log);
    }
    for (FileId file : damaged) {
      if (file.kind() == FileId.Kind.PARKED) {
        groupsWithoutBase.add((int) ParkedFileImage.group(file));
      } else if (file.kind() == FileId.Kind.TABLE) {
        groupsWithoutBase.add((int) LsmImage.group(file));
      } else if (file.kind() != FileId.Kind.SUPERBLOCK && file.kind() != FileId.Kind.WAL) {
        groupsWithoutBase.add((int) (file.id() >>> 8));
      }
    }
  }

  /** Whether a repair may have discarded entries since the last inspection. */
  boolean isAtRisk() {
    return isAtRisk;
  }

  /** Whether the disk has ever had damage. */
  boolean hasAny() {
    return !logs.isEmpty();
  }

  /** Whether a replica had the entries of a history up to an index. */
  boolean had(int group, long replica, LogChain history, long index) {
    return logs.stream()
        .anyMatch(log -> log.replica(group) == replica && log.of(group).agrees(history, index));
  }

  /** A log that had this entry, if damage has hit the files that held it; else null. */
  @Nullable
  LogChain base(int group, long index, long term) {
    if (groupsWithoutBase.contains(group)) {
      for (DiskLog log : logs.reversed()) {
        if (log.of(group).has(index, term)) {
          return log.of(group);
        }
      }
    }
    return null;
  }
}
