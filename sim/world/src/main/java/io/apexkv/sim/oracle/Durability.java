package io.apexkv.sim.oracle;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.sim.disk.DiskDamage;
import io.apexkv.sim.disk.DiskSectors;
import io.apexkv.sim.disk.DurableImage;
import io.apexkv.sim.disk.SiteLocator;
import java.util.List;

/**
 * Every committed entry, and so every acknowledged write, is on the disks of a quorum and stays
 * there, even if all nodes crash now: in the log, or in a snapshot.
 *
 * <p>The check reads the durable images of the simulated disks by the description of the format.
 * After a real crash, and when the log has forgotten segments, it reads the whole image again from
 * scratch. It does not check terms and votes: a forgotten vote shows in {@link OneLeaderATerm} and
 * {@link NeverBack}.
 *
 * <p>A copy that the simulator has damaged still counts for a commit, because the leader may have
 * its acknowledgement from before. But a node acknowledges nothing more with a copy that it {@link
 * KnownCorruptEntries knows to be damaged}, and no repair destroys the last intact copy of a
 * committed entry.
 */
public final class Durability extends Oracle {

  private final CanonicalHistory canonical;
  private final DurableImage[] images;
  private final DiskSectors[] sectors;
  private final DiskLog[] disks;
  private final LogsAtRisk[] taken;
  private final KnownCorruptEntries[] known;

  /** By node: what damage had spared of its disk when that was last looked at; null if all. */
  private final @Nullable DiskLog[] spared;

  /** By node: number of the first segment of its log. */
  private final long[] firstSegments;

  private final int groups;
  private final int founders;

  /** Watches the disks of the nodes: node n at n - 1. */
  public Durability(
      ClusterId cluster,
      int founders,
      int groups,
      DurableImage[] images,
      CanonicalHistory canonical) {
    super("durability");
    this.founders = founders;
    this.canonical = canonical;
    this.images = images.clone();
    this.groups = groups;
    this.sectors = new DiskSectors[images.length];
    this.disks = new DiskLog[images.length];
    this.taken = new LogsAtRisk[images.length];
    this.known = new KnownCorruptEntries[images.length];
    this.spared = new DiskLog[images.length];
    this.firstSegments = new long[images.length];
    for (int node = 1; node <= images.length; node++) {
      sectors[node - 1] = new DiskSectors(cluster, node);
      taken[node - 1] = new LogsAtRisk();
      known[node - 1] = new KnownCorruptEntries(new SiteLocator(cluster, node, images[node - 1]));
      disks[node - 1] = newDisk(node);
      watch(node, disks[node - 1]);
    }
  }

  /** A group's log on the disk of a node. */
  public LogChain of(int node, int group) {
    return disks[node - 1].of(group);
  }

  /** See {@link DiskLog#firstTermFrom}. */
  long firstTermFrom(int node, FileId file, long offset, int group, long index) {
    return disks[node - 1].firstTermFrom(file, offset, group, index);
  }

  /** A parked file on the disk of a node; null unless it is whole. */
  @Nullable
  ParkedFileImage parked(int node, FileId file) {
    return ParkedFileImage.read(sectors[node - 1], images[node - 1], file);
  }

  /** The replica of a group that the disk of a node has; 0 for none. */
  long replica(int node, int group) {
    return disks[node - 1].replica(group);
  }

  /** The highest id of a replica that has ended, by the disk of a node. */
  long ended(int node, int group) {
    return disks[node - 1].ended(group);
  }

  /** A write has become durable on a node. */
  public void becameDurable(int node, FileId file, long offset) {
    switch (file.kind()) {
      case WAL -> {
        if (!disks[node - 1].becameDurable(file, offset) && taken[node - 1].hasAny()) {
          reread(node); // the log is being cut
          keepsLastCopies(node, disks[node - 1]);
        }
      }
      case SNAPSHOT -> disks[node - 1].covered((int) (file.id() >>> 8));
      case SUPERBLOCK, PARKED, BALLAST, TABLE -> {}
    }
  }

  /** Whether the log of a node begins with a later segment than when this was asked last. */
  public boolean hasForgotten(int node) {
    long before = firstSegments[node - 1];
    firstSegments[node - 1] = disks[node - 1].firstSegment();
    return firstSegments[node - 1] > Math.max(1, before);
  }

  /**
   * A leader has committed more of a group: the disks must have what its mode promises.
   *
   * @param configurations the leader's newest one before its batch and after it; it has counted by
   *     one of them
   */
  public void committed(
      int group, int leader, DurabilityMode mode, List<Configuration> configurations) {
    LogChain history = canonical.of(group);
    long index = history.last();
    if (mode == DurabilityMode.STRICT && !of(leader, group).agrees(history, index)) {
      throw violation(
          "node "
              + leader
              + " committed entry "
              + index
              + " of group "
              + group
              + " in strict mode, but its own disk lacks it");
    }
    for (Configuration configuration : configurations) {
      if (isOnQuorum(group, mustBeDurable(group, mode, configuration), configuration)) {
        return;
      }
    }
    Configuration newest = configurations.getLast();
    long wanted = mustBeDurable(group, mode, newest);
    StringBuilder ends = new StringBuilder();
    int copies = 0;
    for (DiskLog disk : disks) {
      ends.append(ends.isEmpty() ? "" : ", ").append(disk.of(group).last());
      copies += disk.of(group).agrees(history, wanted) ? 1 : 0;
    }
    throw violation(
        "group "
            + group
            + " committed up to "
            + wanted
            + ", which is durable on "
            + copies
            + " of "
            + disks.length
            + " disks (whose logs end at "
            + ends
            + ")"
            + (newest.index() == 0 ? "" : ": no quorum of " + ConfigurationChain.words(newest)));
  }

  /** Where memory counts, only configurations and the first entry of a term wait for the disks. */
  private long mustBeDurable(int group, DurabilityMode mode, Configuration configuration) {
    LogChain history = canonical.of(group);
    if (mode != DurabilityMode.UNSAFE) {
      return history.last();
    }
    // The new voters of a configuration that is not committed may not have counted for anything
    // yet.
    return configuration.index() > history.last()
        ? 0
        : Math.max(history.firstOfLastTerm(), configuration.index());
  }

  private boolean isOnQuorum(int group, long index, Configuration configuration) {
    return index == 0
        || ConfigurationChain.isQuorum(configuration, row -> hasCopy(row, group, index));
  }

  private boolean hasCopy(Configuration.Row row, int group, long index) {
    int node = row.server();
    LogChain history = canonical.of(group);
    return (replica(node, group) == row.replica() && of(node, group).agrees(history, index))
        || taken[node - 1].had(group, row.replica(), history, index);
  }

  /** The disk of a node has this damage of the simulator, which may be none. */
  void hasDamage(int node, DiskDamage damage) {
    List<FileId> files = damage.files();
    taken[node - 1].note(disks[node - 1], files);
    spared[node - 1] = null;
    if (!files.isEmpty()) {
      reread(node);
      spared[node - 1] = readStrictly(node, damage.survivingImage(images[node - 1]));
    }
  }

  /** A process starts on a disk that has, or had, damage. */
  void boots(int node, DiskDamage damage) {
    known[node - 1].boots(damage, disks[node - 1]);
  }

  /** A node tells a leader, who may commit by that, that its disk has a log up to an index. */
  void acknowledges(int node, int group, long index) {
    if (!taken[node - 1].hasAny() || index <= canonical.of(group).last()) {
      return;
    }
    List<Long> lost = known[node - 1].upTo(group, index, disks[node - 1]);
    String words = "node " + node + " acknowledges group " + group + " up to " + index;
    if (!lost.isEmpty()) {
      throw violation(words + ", but knows that its copy of " + lost.getFirst() + " is damaged");
    }
    if (of(node, group).last() < index) {
      throw violation(words + ", but its repair has left it " + of(node, group).last());
    }
  }

  /** What damage had spared of the committed entries is still there, or intact on another disk. */
  private void keepsLastCopies(int node, DiskLog now) {
    DiskLog before = spared[node - 1];
    for (int group = 0; isOn && before != null && group <= groups; group++) {
      LogChain history = canonical.of(group);
      long had = Math.min(before.of(group).last(), history.last());
      if (now.ended(group) > before.ended(group) || now.of(group).agrees(history, had)) {
        continue;
      }
      long index = now.of(group).firstDifference(history);
      for (; before.of(group).agrees(history, index); index++) {
        if (!isIntactBesides(node, group, index)) {
          throw violation(
              "node "
                  + node
                  + " destroys the last intact copy of entry "
                  + index
                  + " of group "
                  + group);
        }
      }
    }
  }

  private boolean isIntactBesides(int node, int group, long index) {
    for (int other = 1; other <= disks.length; other++) {
      if (other != node
          && of(other, group).agrees(canonical.of(group), index)
          && !known[other - 1].upTo(group, index, disks[other - 1]).contains(index)) {
        return true;
      }
    }
    return false;
  }

  /** Reads a node's image from scratch. */
  public void reread(int node) {
    DiskLog read = newDisk(node);
    read.readAll();
    watch(node, read);
    disks[node - 1] = read;
  }

  /** A node has crashed: what was committed and durable there must still be there. */
  public void crashed(int node) {
    DiskLog before = disks[node - 1];
    reread(node);
    DiskLog after = disks[node - 1];
    if (taken[node - 1].isAtRisk()) {
      keepsLastCopies(node, readStrictly(node, images[node - 1]));
    }
    for (int group = 0; group <= groups && !taken[node - 1].isAtRisk(); group++) {
      if (after.ended(group) > before.ended(group)) {
        continue; // whether it may be dropped is judged by ReplicaLives
      }
      LogChain history = canonical.of(group);
      long durable = Math.min(before.of(group).last(), history.last());
      if (before.of(group).agrees(history, durable) && !after.of(group).agrees(history, durable)) {
        throw violation(
            "node "
                + node
                + " had group "
                + group
                + " durable up to "
                + durable
                + " and has it after a crash up to "
                + after.of(group).last());
      }
    }
  }

  private DiskLog newDisk(int node) {
    return newDisk(node, images[node - 1], taken[node - 1]::base);
  }

  private DiskLog newDisk(int node, DurableImage image, DiskLog.Histories damagedBases) {
    return new DiskLog(
        sectors[node - 1], node, node <= founders, image, groups, this::history, damagedBases);
  }

  /** Nothing stands in for the files that damage has taken. */
  private DiskLog readStrictly(int node, DurableImage image) {
    DiskLog read = newDisk(node, image, (group, index, term) -> null);
    read.readAll();
    return read;
  }

  private @Nullable LogChain history(int group, long index, long term) {
    if (canonical.of(group).has(index, term)) {
      return canonical.of(group);
    }
    for (DiskLog disk : disks) {
      if (disk.of(group).has(index, term)) {
        return disk.of(group);
      }
    }
    return null;
  }

  private void watch(int node, DiskLog disk) {
    disk.watch((group, from, term) -> truncates(node, group, from, term));
  }

  /**
   * A node in the term of the commit or a later one follows only leaders that have the committed
   * entries (Raft, 5.4.3, leader completeness). A node in an earlier term may lose the same entry
   * to a leader that was deposed since. That is no error, because this node was not counted.
   */
  private void truncates(int node, int group, long from, long term) {
    LogChain history = canonical.of(group);
    LogChain disk = disks[node - 1].of(group);
    boolean isCommitted = from <= history.last() && disk.agrees(history, from);
    if (isCommitted && term >= canonical.commitTerm(group, from)) {
      throw violation(
          "node "
              + node
              + " cuts group "
              + group
              + " from "
              + from
              + ", though it is committed up to "
              + history.last());
    }
  }
}
