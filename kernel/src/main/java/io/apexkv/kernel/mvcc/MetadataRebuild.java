package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Recreates the metadata of keyspaces that have lost it in a corrupt snapshot, so that their keys
 * survive. The name is lost with the metadata, so such a keyspace is named {@code salvaged-ID}. Its
 * state is lost too, so an unfinished import or a dropped keyspace returns as an open keyspace.
 */
public final class MetadataRebuild {

  private static final long GRACE_MILLIS = 10_000;

  private final Engine engine;
  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final int partBytes;
  private final ChangeId change = new ChangeId();

  /** By keyspace: the highest revision of a head, or of an item in the memtable. */
  private final LongLongMap revisions = new LongLongMap(0);

  /**
   * @param maxValueBytes the node's limit, at which every keyspace splits its values
   */
  public MetadataRebuild(Engine engine, Knobs knobs, int maxValueBytes) {
    this.engine = engine;
    context = new ApplyContext(engine, knobs);
    metadata = new KeyspaceMetadata(engine);
    partBytes = Math.max(1, maxValueBytes);
  }

  /**
   * Must see every item of the group. Changes and values in SSTables are ignored: they have no
   * version, so a recovered table may have them from writes that the log will replay.
   */
  public void add(ValueRef item) {
    int area = MvccItems.area(item);
    if (area == MvccKey.HEADS
        || ((area == MvccKey.CHANGES || area == MvccKey.VALUES) && isInMemtable(item))) {
      change.read(
          item.buffer(),
          area == MvccKey.HEADS ? item.offset() : item.keyOffset() + MvccKey.REST_AT);
      int keyspace = item.buffer().getInt(item.keyOffset() + MvccKey.KEYSPACE_AT);
      revisions.put(keyspace, Math.max(revisions.get(keyspace), change.revision));
    }
  }

  private boolean isInMemtable(ValueRef item) {
    return !engine.mayWait(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength());
  }

  /**
   * Stores the missing metadata. {@link KeyspaceSalvage} corrects its counts later.
   *
   * @param mayBeOutdated whether readable metadata may be older than the items
   */
  public void finish(boolean mayBeOutdated) {
    for (long id : revisions.keysAscending()) {
      if (!metadata.load((int) id)) {
        byte[] name = RevisionKeys.salvagedName((int) id).getBytes(StandardCharsets.US_ASCII);
        metadata.create(
            (int) id,
            new ByteRange().set(ByteBuffer.wrap(name), 0, name.length),
            partBytes,
            GRACE_MILLIS);
      } else if (!mayBeOutdated) {
        continue;
      }
      metadata.revision = Math.max(metadata.revision, revisions.get(id));
      metadata.save(context); // a resident item needs no pin
    }
  }
}
