package io.apexkv.server.backup;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import java.nio.ByteBuffer;
import java.time.Instant;

/** Computes the header of a synthetic snapshot, which has items but no sessions. */
final class SnapshotHeaderBuilder {

  /** The index and the term of a synthetic snapshot. */
  static final long FIRST = 1;

  private final Crc crc = new Crc().begin();
  private long items;
  private long bytes;
  private long digest;

  /** Counts the next item, which fills a buffer. */
  void add(ByteBuffer item) {
    crc.add(item, 0, item.capacity());
    items++;
    bytes += item.capacity();
    digest += Items.digest(item, 0);
  }

  SnapshotHeader header(long group, Instant logTime) {
    return header(group, FIRST, FIRST, logTime.toEpochMilli());
  }

  SnapshotHeader header(long group, long index, long term, long logTimeMillis) {
    return SnapshotHeader.empty(group, index, term, logTimeMillis)
        .withItems(items, bytes, digest, crc.value());
  }
}
