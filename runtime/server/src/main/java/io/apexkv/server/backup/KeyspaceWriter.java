package io.apexkv.server.backup;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.quorum.storage.LocalItem;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the quorum keyspaces of a backup, one after the other, behind its last group. Their keys
 * are one snapshot of the local group, as a server with a copy of every partition would have it.
 */
public final class KeyspaceWriter {

  private final BackupWriter writer;
  private final ItemSnapshotWriter items;
  private final List<SavedKeyspace> saved = new ArrayList<>();
  private long keys;

  /** Begins the first keyspace. */
  public KeyspaceWriter(BackupWriter writer) throws IOException {
    this.writer = writer;
    items = new ItemSnapshotWriter(writer);
    items.beginGroup();
  }

  /** Adds a key with its write timestamp to the current keyspace. Keys must be unique. */
  public void add(byte[] key, byte[] value, long time, int origin) throws IOException {
    items.add(LocalItem.copy(saved.size() + 1, key, value, time, origin).buffer());
    keys++;
  }

  /** Ends the present keyspace; the next one begins. */
  public void endKeyspace(KeyspaceSettings settings, SavedKeyspace.MissingWrites missing) {
    saved.add(new SavedKeyspace(settings, keys, missing));
    keys = 0;
  }

  /** Marks a saved keyspace as possibly incomplete. Call it before {@link #end}. */
  public void markIncomplete(String name) {
    saved.replaceAll(
        each ->
            each.settings().name().equals(name)
                ? new SavedKeyspace(each.settings(), each.keys(), SavedKeyspace.MissingWrites.KEYS)
                : each);
  }

  /** Finishes the snapshot, after all keyspaces that the backup's header counts. */
  public void end(Instant began) throws IOException {
    long first = SnapshotHeaderBuilder.FIRST;
    items.endGroup(Config.LOCAL_GROUP, first, first, began.toEpochMilli());
    for (SavedKeyspace keyspace : saved) {
      writer.addKeyspace(keyspace);
    }
  }
}
