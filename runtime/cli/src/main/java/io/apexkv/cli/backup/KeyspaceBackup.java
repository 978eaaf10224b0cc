package io.apexkv.cli.backup;

import io.apexkv.admin.NodeConnector;
import io.apexkv.cli.backup.BackupSources.SourceFailed;
import io.apexkv.cli.status.Reachable;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.KeyValue;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.server.backup.BackupWriter;
import io.apexkv.server.backup.KeyspaceWriter;
import io.apexkv.server.backup.SavedKeyspace.MissingWrites;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Scans the quorum keyspaces into a backup. It saves what it can get, and says what is missing: one
 * keyspace without a quorum must not cost the backup of all other data.
 */
final class KeyspaceBackup {

  private static final int KEYS_BETWEEN_REPORTS = 512;

  private final Reachable nodes;
  private final BackupSources sources;
  private final ClusterMap map;
  private final Duration timeout;
  private final ProgressLine progress;
  private final List<String> problems = new ArrayList<>();

  /** Saves the keyspaces of a map. */
  KeyspaceBackup(
      Reachable nodes,
      BackupSources sources,
      ClusterMap map,
      Duration timeout,
      ProgressLine progress) {
    this.nodes = nodes;
    this.sources = sources;
    this.map = map;
    this.timeout = timeout;
    this.progress = progress;
  }

  /** The keyspaces that the backup will contain. */
  List<Keyspace> keyspaces() {
    return map.keyspaces().rows();
  }

  /** A warning for each part that the backup may lack. */
  List<String> problems() {
    return problems;
  }

  /** Writes all {@link #keyspaces}. */
  void run(BackupWriter file, Instant began) throws IOException {
    if (keyspaces().isEmpty()) {
      return;
    }
    KeyspaceWriter writer = new KeyspaceWriter(file);
    try (ApexClient client = NodeConnector.client(nodes.addresses()).timeout(timeout).build()) {
      for (Keyspace keyspace : keyspaces()) {
        writer.endKeyspace(keyspace.settings(), save(keyspace, client, writer));
      }
    }
    if (!map.allows(FeatureGate.SCAN_BY_ID)) {
      checkForDrops(writer);
    }
    writer.end(began);
  }

  private MissingWrites save(Keyspace keyspace, ApexClient client, KeyspaceWriter writer)
      throws IOException {
    String name = keyspace.name();
    String doubt = HintedHandoffBarrier.await(nodes, map, keyspace, timeout, progress);
    long estimatedKeys = HintedHandoffBarrier.stateOf(nodes.view(), keyspace).keys();
    long keys = 0;
    try {
      ResumingScan items =
          new ResumingScan(
              scan -> client.keyspace(name).scan(scan, keyspace.id()).iterator(),
              map.servers().size());
      for (KeyValue item = items.next(); item != null; item = items.next()) {
        writer.add(item.key(), item.value(), item.stamp().time(), item.stamp().origin());
        if (++keys % KEYS_BETWEEN_REPORTS == 0) {
          String text = "keyspace " + name + ", " + Amounts.count(keys, "key");
          progress.showBar(keys, Math.max(keys, estimatedKeys), text);
        }
      }
    } catch (ApexException failed) {
      problems.add(
          "The scan of keyspace %s failed after %s: %s."
              .formatted(name, Amounts.count(keys, "key"), failed.getMessage()));
      return MissingWrites.KEYS;
    }
    if (doubt != null) {
      problems.add("Keyspace " + name + " may lack sloppy writes: " + doubt + ".");
    }
    return doubt == null ? MissingWrites.NOTHING : MissingWrites.SLOPPY_WRITES;
  }

  /**
   * Marks the keyspaces that were dropped during the backup. A node of 0.3.0 scans a keyspace by
   * name, and so would continue in a new keyspace of that name. One check serves all keyspaces,
   * because reading the map waits for silent nodes.
   */
  private void checkForDrops(KeyspaceWriter writer) throws IOException {
    progress.showTimed("checking for dropped keyspaces");
    KeyspaceTable newest = newestKeyspaces();
    if (newest == null) {
      problems.add(
          "After the scans, the cluster did not confirm that the keyspaces still exist. If a"
              + " keyspace was dropped and created again, the file may also have keys of the new"
              + " keyspace.");
      keyspaces().forEach(keyspace -> writer.markIncomplete(keyspace.name()));
      return;
    }
    for (Keyspace keyspace : keyspaces()) {
      if (newest.isDropped(keyspace.id())) {
        problems.add(
            "Keyspace "
                + keyspace.name()
                + " was dropped during the backup. If it was created again, the file may also have"
                + " keys of the new keyspace.");
        writer.markIncomplete(keyspace.name());
      }
    }
  }

  /** Null if no node with a Raft quorum answers. An isolated node may have missed a drop. */
  private @Nullable KeyspaceTable newestKeyspaces() throws IOException {
    try {
      return sources.retry(
          "read the cluster map",
          () -> {
            KeyspaceTable newest = sources.map().keyspaces();
            if (newest.highest() < map.keyspaces().highest()) {
              throw new SourceFailed("its map is older than the backup's");
            }
            return newest;
          });
    } catch (UserMistake unconfirmed) {
      return null; // the rest of the backup is still worth having
    }
  }
}
