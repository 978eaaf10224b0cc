package io.apexkv.server.backup;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.replica.RestoredKeyspaces;
import io.apexkv.kernel.replica.RestoredPolicy;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Makes data directories of a new cluster from a backup. Each looks as if its node had fetched the
 * snapshots from a peer and had then stopped, but each partition's log begins anew: see {@link
 * SnapshotHeader#restored}. Each has all keys, also of quorum keyspaces; see {@link
 * RestoredKeyspaces}.
 */
public final class Restore {

  /** The write buffers of all files that are open together, and the limit for one file. */
  private static final int TOTAL_BUFFER_BYTES = 16 << 20;

  private static final int MAX_BUFFER_BYTES = 1 << 20;

  private final BackupFile backup;
  private final @Nullable PartitionSplit split;
  private final LongConsumer progress;

  /** Those of group 0: the settings of the quorum keyspaces, the policy and the users, if any. */
  private final List<ByteBuffer> items = new ArrayList<>();

  /**
   * @param progress hears the size of each piece that was copied
   */
  public Restore(BackupFile backup, LongConsumer progress) {
    this(backup, backup.keyspaces().stream().map(SavedKeyspace::settings).toList(), null, progress);
  }

  /**
   * The same with other settings for the backup's quorum keyspaces, in their order.
   *
   * @param split null to keep the backup's partitions
   */
  public Restore(
      BackupFile backup,
      List<KeyspaceSettings> settings,
      @Nullable PartitionSplit split,
      LongConsumer progress) {
    this.backup = backup;
    this.split = split;
    this.progress = progress;
    if (!settings.isEmpty()) {
      items.add(RestoredKeyspaces.item(settings, SnapshotHeaderBuilder.FIRST));
    }
    Policy policy = backup.header().policyFor(groups());
    if (policy != null && !policy.equals(RestoredPolicy.DEFAULT)) {
      items.add(RestoredPolicy.item(policy, SnapshotHeaderBuilder.FIRST));
    }
    backup
        .users()
        .ifPresent(users -> items.add(UserService.item(users, SnapshotHeaderBuilder.FIRST)));
  }

  private int groups() {
    return split == null ? backup.header().groups() : split.groups();
  }

  /** The backup's snapshots, and that of group 0 if it has items. */
  private List<SnapshotHeader> sources() {
    List<SnapshotHeader> snapshots = new ArrayList<>(backup.allSnapshots());
    if (!items.isEmpty()) {
      SnapshotHeaderBuilder sums = new SnapshotHeaderBuilder();
      items.forEach(sums::add);
      snapshots.addFirst(sums.header(ClusterMap.GROUP, backup.header().began()));
    }
    return snapshots;
  }

  /** The snapshots that a new directory gets from one source. */
  private List<SnapshotHeader> targets(SnapshotHeader source) {
    if (!Config.isPartition(source.group())) {
      return List.of(source);
    }
    List<SnapshotHeader> partitions = split == null ? List.of(source) : split.children(source);
    return partitions.stream().map(SnapshotHeader::restored).toList();
  }

  /**
   * Makes the directory of one node.
   *
   * @throws StartRefused if the directory is not empty or can't be written, the backup is damaged,
   *     or the cluster is the one that was saved
   */
  public void into(Path directory, ClusterId cluster, int node) throws StartRefused {
    if (cluster.equals(backup.header().cluster())) {
      throw new StartRefused(
          "the backup was made of cluster "
              + cluster
              + ", expected a new id: a restored node must never join the old nodes.",
          "Give --cluster an id that no cluster has had, and restore all nodes with it.");
    }
    // Terms never go down in a log, so elections go on from the term of the snapshot.
    List<Superblock.HardState> terms = new ArrayList<>();
    for (SnapshotHeader source : sources()) {
      targets(source).forEach(target -> terms.add(hardState(target.group(), source)));
    }
    terms.sort(Comparator.comparingLong(Superblock.HardState::group));
    Superblock first = Superblock.restored(cluster, node, groups(), terms);
    first = backup.header().policy() == null ? first.with(Superblock.NEW_CLUSTER) : first;
    first = mayHaveLinks() ? first.raisedTo(Compatibility.PROGRAM_LEVEL) : first;
    DataDirectory.format(
        directory,
        backup.users().isPresent() ? first.withRestoredUsers() : first,
        () -> writeAll(directory, Sectors.ofLog(cluster, node)));
  }

  /** Whether a lease may have keys in several groups, which no program below level 5 would end. */
  private boolean mayHaveLinks() {
    return split != null
        ? split.hasLinks()
        : backup.header().policy() != null && backup.header().groups() > 1;
  }

  /** A partition's clock makes the time since the backup its downtime. */
  private Superblock.HardState hardState(long group, SnapshotHeader source) {
    Superblock.HardState row = new Superblock.HardState(group, source.term(), 0);
    return Config.isPartition(group) && source.logTimeMillis() > 0
        ? row.withClock(source.logTimeMillis() - backup.savedAtMillis(source))
        : row;
  }

  private void writeAll(Path directory, Sectors sectors) throws IOException, StartRefused {
    List<Path> created = new ArrayList<>();
    try {
      for (SnapshotHeader source : sources()) {
        writeTargets(source, directory, sectors, created);
      }
    } catch (IOException | StartRefused failed) {
      for (Path path : created) {
        Files.delete(path);
      }
      throw failed;
    }
  }

  private void writeTargets(
      SnapshotHeader source, Path directory, Sectors sectors, List<Path> created)
      throws IOException, StartRefused {
    List<SnapshotHeader> targets = targets(source);
    int bufferBytes = Math.min(MAX_BUFFER_BYTES, TOTAL_BUFFER_BYTES / targets.size());
    List<RestoredSnapshotFile> files = new ArrayList<>();
    try {
      for (SnapshotHeader target : targets) {
        files.add(new RestoredSnapshotFile(directory, target, sectors, bufferBytes));
        created.add(files.getLast().path());
      }
      copy(source, files);
      for (RestoredSnapshotFile file : files) {
        file.finish();
      }
    } finally {
      for (RestoredSnapshotFile file : files) {
        file.close();
      }
    }
  }

  private void copy(SnapshotHeader source, List<RestoredSnapshotFile> files)
      throws IOException, StartRefused {
    if (source.group() == ClusterMap.GROUP) {
      for (ByteBuffer item : items) {
        files.getFirst().append(item);
      }
    } else if (split != null && Config.isPartition(source.group())) {
      split.route(source, progress, (child, item) -> files.get(child).append(item));
    } else {
      backup.readPayload(
          source,
          piece -> {
            files.getFirst().append(piece);
            progress.accept(piece.limit());
          });
    }
  }
}
