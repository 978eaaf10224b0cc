package io.apexkv.server.backup;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.quorum.LocalItem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the quorum keyspaces of a backup, one after the other, behind its last group. Their keys
 * are one snapshot of the local group, as a server with a copy of every partition would have it.
 */
public final class KeyspaceWriter {

  /** Fits the largest item. */
  private static final int BUFFER_BYTES = 2 << 20;

  private final BackupWriter writer;
  private final SnapshotHeaderBuilder sums = new SnapshotHeaderBuilder();
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private final List<SavedKeyspace> saved = new ArrayList<>();
  private long keys;

  /** Begins the first keyspace. */
  public KeyspaceWriter(BackupWriter writer) throws IOException {
    this.writer = writer;
    writer.beginGroup();
  }

  /** Adds a key with its write timestamp to the current keyspace. Keys must be unique. */
  public void add(byte[] key, byte[] value, long time, int origin) throws IOException {
    ByteBuffer item = LocalItem.copy(saved.size() + 1, key, value, time, origin).buffer();
    sums.add(item);
    keys++;
    if (buffer.remaining() < item.capacity()) {
      flush();
    }
    buffer.put(item);
  }

  /** Ends the present keyspace; the next one begins. */
  public void endKeyspace(KeyspaceSettings settings, SavedKeyspace.MissingWrites missing) {
    saved.add(new SavedKeyspace(settings, keys, missing));
    keys = 0;
  }

  /** Finishes the snapshot, after all keyspaces that the backup's header counts. */
  public void end(Instant began) throws IOException {
    flush();
    boolean isSame = writer.endGroup(sums.header(Config.LOCAL_GROUP, began));
    Check.that(isSame, "the writer got the items that were counted");
    for (SavedKeyspace keyspace : saved) {
      writer.addKeyspace(keyspace);
    }
  }

  private void flush() throws IOException {
    writer.add(buffer.flip());
    buffer.clear();
  }
}
