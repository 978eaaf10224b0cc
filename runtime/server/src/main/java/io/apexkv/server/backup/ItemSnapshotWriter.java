package io.apexkv.server.backup;

import io.apexkv.kernel.base.Check;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes items into a backup, as snapshots without sessions, one group after the other. */
public final class ItemSnapshotWriter {

  private final BackupWriter writer;

  /** The write buffer, which fits the largest item. */
  private final ByteBuffer buffer = ByteBuffer.allocate(2 << 20);

  private SnapshotHeaderBuilder header = new SnapshotHeaderBuilder();

  public ItemSnapshotWriter(BackupWriter writer) {
    this.writer = writer;
  }

  public void beginGroup() throws IOException {
    writer.beginGroup();
    header = new SnapshotHeaderBuilder();
  }

  /** Adds an item, which fills its buffer. */
  public void add(ByteBuffer item) throws IOException {
    header.add(item);
    if (buffer.remaining() < item.capacity()) {
      flush();
    }
    buffer.put(item);
  }

  public void endGroup(long group, long index, long term, long logTimeMillis) throws IOException {
    flush();
    boolean isSame = writer.endGroup(header.header(group, index, term, logTimeMillis));
    Check.that(isSame, "the writer got the items that were counted");
  }

  private void flush() throws IOException {
    writer.add(buffer.flip());
    buffer.clear();
  }
}
