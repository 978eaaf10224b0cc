package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The check {@code one-moment}. No write that a point-in-time backup lacks was applied before a
 * write that it has, or before it began. Each of its groups has the items that replicas had at its
 * version.
 *
 * <p>It sees replicas only between batches, so it skips the items of a version that none showed.
 */
final class OneMomentCheck implements WorldObserver {
  static final String NAME = "one-moment";

  private static final class Timeline {
    /** By version: when a write was first applied. */
    final TreeMap<Long, Long> writeNanos = new TreeMap<>();

    /** By version, without the records of transactions, which a cut leaves out. */
    final TreeMap<Long, Long> itemDigests = new TreeMap<>();

    /** The highest version seen. PERSIST stores an item again, but under its old version. */
    long version;
  }

  private final World world;
  private final List<Timeline> timelines = new ArrayList<>();

  OneMomentCheck(World world) {
    this.world = world;
    while (timelines.size() < world.plan().cluster().groups()) {
      timelines.add(new Timeline());
    }
  }

  @Override
  public void flushed(SimNode node) {
    Subject subject = node.subject();
    for (int i = 0; subject != null && subject.bootId() != 0 && i < timelines.size(); i++) {
      Subject.Contents contents = subject.contents(i + 1);
      if (contents != null) {
        Timeline timeline = timelines.get(i);
        if (contents.lastWriteVersion() > timeline.version) {
          timeline.writeNanos.putIfAbsent(contents.lastWriteVersion(), world.nowNanos());
        }
        timeline.version = Math.max(timeline.version, contents.version());
        ReplicaView replica = subject.replica(i + 1);
        if (!replica.isLoading() && !replica.isInsideEntry()) {
          int group = i + 1;
          timeline.itemDigests.computeIfAbsent(
              contents.version(), _ -> contents.itemDigest() - subject.txnRecordDigest(group));
        }
      }
    }
  }

  void verify(SimulatedBackup backup) {
    if (!backup.hasCut()) {
      return;
    }
    backup.groups().forEach(saved -> verifyItems(saved.header()));
    verifyCut(
        backup.beganNanos(),
        backup.groups().stream().map(saved -> saved.header().index()).toList());
  }

  /**
   * @param versions of the partitions, in group order
   */
  void verifyCut(long beganNanos, List<Long> versions) {
    long latestNanos = beganNanos;
    String latest = "the backup began";
    for (int i = 0; i < versions.size(); i++) {
      Map.Entry<Long, Long> included = timelines.get(i).writeNanos.floorEntry(versions.get(i));
      if (included != null && included.getValue() > latestNanos) {
        latestNanos = included.getValue();
        latest = "its " + name(i + 1, included.getKey());
      }
    }
    for (int i = 0; i < versions.size(); i++) {
      Map.Entry<Long, Long> missing = timelines.get(i).writeNanos.higherEntry(versions.get(i));
      if (missing != null && missing.getValue() < latestNanos) {
        throw new Violation(
            NAME,
            "the backup lacks "
                + name(i + 1, missing.getKey())
                + ", which was applied before "
                + latest);
      }
    }
  }

  private void verifyItems(SnapshotHeader header) {
    Long digest = timeline(header).itemDigests.get(header.index());

    if (digest != null
        && SnapshotHeader.digest(digest, 0) != header.digest()
        && !world.exempts(Exemption.ALTERED_BACKUP, world.faults().injected(FaultKind.ALTER) > 0)) {
      throw new Violation(
          NAME,
          "the backup's items differ from a replica's at " + name(header.group(), header.index()));
    }
  }

  private Timeline timeline(SnapshotHeader header) {
    return timelines.get((int) header.group() - 1);
  }

  private static String name(long group, long version) {
    return "version " + version + " of group " + group;
  }
}
