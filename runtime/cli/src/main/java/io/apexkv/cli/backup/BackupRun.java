package io.apexkv.cli.backup;

import io.apexkv.admin.PermissionErrors;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.backup.client.Backup;
import io.apexkv.kernel.backup.client.BackupStorage;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.replica.RestoredPolicy;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.server.backup.BackupHeader;
import io.apexkv.server.backup.BackupWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Runs a {@link Backup} on real nodes and a real file, and shows its progress. */
final class BackupRun {

  private static final int PIECE_BYTES = Sectors.payloadCapacity(256 << 10);

  private final BackupSources sources;
  private final BackupWriter writer;
  private final ProgressLine progress;

  BackupRun(BackupSources sources, BackupWriter writer, ProgressLine progress) {
    this.sources = sources;
    this.writer = writer;
    this.progress = progress;
  }

  /**
   * Writes the header and all groups. So many quorum keyspaces and bytes of users must follow.
   *
   * @param maxPauseMillis 0 to save each group at its own moment
   */
  Backup.Saved run(Instant began, int keyspaces, int usersBytes, ClusterMap map, int maxPauseMillis)
      throws IOException {
    ClusterDescription cluster = sources.retry("reach the cluster", sources::describe);
    int groups = cluster.placement().partitions();
    if (!cluster.placement().equals(Placement.dealt(groups))) {
      throw new UserMistake(
          "the cluster has other groups than 1 to " + groups + ", which this version can't save.",
          "Run the version of ApexKV that the nodes run.");
    }
    ClusterId id = new ClusterId(cluster.clusterHigh(), cluster.clusterLow());
    writer.begin(
        new BackupHeader(id, began, groups, keyspaces, usersBytes, RestoredPolicy.savedOf(map)));
    long timeoutNanos = sources.timeout.toNanos();
    var options =
        new Backup.Options(
            groups,
            maxPauseMillis,
            timeoutNanos,
            PIECE_BYTES,
            map.allows(FeatureGate.SMALL_GROUPS));
    return switch (run(options, new FileBackupStorage(writer, began))) {
      case Backup.Saved saved -> saved;
      case Backup.Failed(String problem, String remedy, String lastReason) -> {
        PermissionErrors.throwIfDenied(lastReason);
        throw new UserMistake(ExitCodes.FAILED, problem, remedy);
      }
    };
  }

  private Backup.Result run(Backup.Options options, BackupStorage storage) throws IOException {
    SocketBackupNetwork network = new SocketBackupNetwork(sources.cluster);
    List<Backup.Result> results = new ArrayList<>();
    try (Backup backup = new Backup(network, storage, options, results::add)) {
      while (results.isEmpty()) {
        show(backup.progress(), options.groups());
        network.runNext();
      }
      return results.getFirst();
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  private void show(Backup.Progress now, int groups) {
    String group = "group " + now.group() + " of " + groups;
    switch (now.state()) {
      case READING_INDEX -> progress.showBar(0, 1, "asking the leader of group " + now.group());
      case COPYING -> {
        String bytes = Amounts.bytes(now.copiedBytes() + now.fetchedBytes());
        progress.showBar(
            100L * (now.group() - 1) + Amounts.percent(now.fetchedBytes(), now.totalBytes()),
            100L * groups,
            group + ", " + (now.totalBytes() == 0 ? "the node saves it" : bytes));
      }
      case FINDING_CUT -> progress.showBar(1, 1, "finding a consistent cut");
      case ROLLING_FORWARD -> progress.showBar(now.group() - 1, groups, "writing " + group);
      case CAPTURING, CATCHING_UP, ENDED -> {}
    }
  }
}
