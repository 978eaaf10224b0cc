package io.apexkv.server.backup;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.replica.RestoredKeyspaces;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.wal.Sectors;
import io.apexkv.kernel.store.wal.Superblock;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.disk.FileWrites;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Makes data directories of a new cluster from a backup. Each looks as if its node had fetched the
 * snapshots from a peer and had then stopped, but each partition's log begins anew: see {@link
 * SnapshotHeader#restored}. Each has all keys, also of quorum keyspaces; see {@link
 * RestoredKeyspaces}.
 */
public final class Restore {

  /** Of boot 0: below that of every snapshot that the node will write. */
  private static final long SEQUENCE = 1;

  private final BackupFile backup;
  private final LongConsumer progress;

  /** Those of group 0: the settings of the quorum keyspaces, and the users, if there are any. */
  private final List<ByteBuffer> items = new ArrayList<>();

  /**
   * @param progress hears the size of each piece that was copied
   */
  public Restore(BackupFile backup, LongConsumer progress) {
    this(backup, backup.keyspaces().stream().map(SavedKeyspace::settings).toList(), progress);
  }

  /** The same with other settings for the backup's quorum keyspaces, in their order. */
  public Restore(BackupFile backup, List<KeyspaceSettings> settings, LongConsumer progress) {
    this.backup = backup;
    this.progress = progress;
    if (!settings.isEmpty()) {
      items.add(RestoredKeyspaces.item(settings, SnapshotHeaderBuilder.FIRST));
    }
    backup
        .users()
        .ifPresent(users -> items.add(UserService.item(users, SnapshotHeaderBuilder.FIRST)));
  }

  /** Those of the new directories, ascending. */
  private List<SnapshotHeader> snapshots() {
    List<SnapshotHeader> snapshots = new ArrayList<>(backup.allSnapshots());
    snapshots.replaceAll(saved -> Config.isPartition(saved.group()) ? saved.restored() : saved);
    if (!items.isEmpty()) {
      SnapshotHeaderBuilder sums = new SnapshotHeaderBuilder();
      items.forEach(sums::add);
      snapshots.addFirst(sums.header(ClusterMap.GROUP, backup.header().began()));
    }
    return snapshots;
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
    List<Superblock.HardState> terms = snapshots().stream().map(this::hardState).toList();
    Superblock first = Superblock.restored(cluster, node, backup.header().groups(), terms);
    DataDirectory.format(
        directory,
        backup.users().isPresent() ? first.withRestoredUsers() : first,
        () -> writeAll(directory, Sectors.ofLog(cluster, node)));
  }

  /** A partition's clock makes the time since the backup its downtime. */
  private Superblock.HardState hardState(SnapshotHeader snapshot) {
    Superblock.HardState row = new Superblock.HardState(snapshot.group(), snapshot.term(), 0);
    return Config.isPartition(snapshot.group()) && snapshot.logTimeMillis() > 0
        ? row.withClock(snapshot.logTimeMillis() - backup.savedAtMillis(snapshot))
        : row;
  }

  private void writeAll(Path directory, Sectors sectors) throws IOException, StartRefused {
    List<Path> made = new ArrayList<>();
    try {
      for (SnapshotHeader snapshot : snapshots()) {
        FileId file = SnapshotFiles.file(snapshot.group(), 0);
        Path path = directory.resolve(FileNames.of(file));
        try (FileChannel channel =
            FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
          made.add(path);
          write(snapshot, new StampedFile(file, channel, sectors));
        }
      }
    } catch (IOException | StartRefused failed) {
      for (Path path : made) {
        Files.delete(path);
      }
      throw failed;
    }
  }

  private void write(SnapshotHeader snapshot, StampedFile file) throws IOException, StartRefused {
    ByteBuffer header = ByteBuffer.allocate(Sectors.PAYLOAD_BYTES);
    snapshot.fetched().encodeSector(header, 0);
    file.append(header);
    if (snapshot.group() == ClusterMap.GROUP) {
      ByteBuffer all = ByteBuffer.allocate((int) snapshot.payloadBytes());
      items.forEach(item -> all.put(item.duplicate()));
      file.append(all.flip());
    } else {
      backup.readPayload(
          snapshot,
          piece -> {
            file.append(piece);
            progress.accept(piece.limit());
          });
    }
    file.end(SnapshotFiles.newFileBytes(snapshot.payloadBytes()));
  }

  private record StampedFile(FileId file, FileChannel channel, Sectors sectors) {

    /** Writes payload as whole blocks. */
    void append(ByteBuffer payload) throws IOException {
      long offset = channel.position();
      ByteBuffer blocks = ByteBuffer.allocate(Sectors.sectoredBytes(payload.limit()));
      Sectors.spread(payload, 0, payload.limit(), blocks, 0, 0);
      int firstNumber = (int) (offset / Sectors.SECTOR_BYTES);
      sectors.stamp(file, offset, blocks, 0, blocks.capacity(), SEQUENCE, firstNumber);
      FileWrites.write(channel, blocks);
    }

    /** Writes zeros up to the size, because the node relies on that space; then syncs. */
    void end(long fileBytes) throws IOException {
      while (channel.position() < fileBytes) {
        long zeros = Math.min(BackupFile.PIECE_BYTES, fileBytes - channel.position());
        FileWrites.write(channel, ByteBuffer.allocate((int) zeros));
      }
      channel.force(true);
    }
  }
}
