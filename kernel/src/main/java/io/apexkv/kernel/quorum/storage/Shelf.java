package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A summary of what a server stores of one keyspace. It follows from the items alone, unless it
 * {@link #hasLosses}. Only a snapshot that names tables has it, as rows: one for the counts, and
 * some for the leaves.
 *
 * <p>The digest of a leaf is the sum of a hash of each key and its stamp, and that of a partition
 * is the sum of its leaves. So a write changes them at once, and there is no Merkle tree to
 * rebuild.
 */
public final class Shelf {
  private static final long DIGEST_SEED = 0x4170_6578_4B56_0003L;

  // Kinds of rows.
  private static final int COUNTS = 0;
  private static final int LEAVES = 1;
  private static final int STALE_COUNTS = 2;
  private static final int DAMAGED_LEAF = 3;
  private static final int LOST_WRITE = 4;

  private static final int COUNTS_BYTES = (4 + Keyspace.PARTITIONS) * Long.BYTES;
  private static final int LEAF_BYTES = Character.BYTES + Long.BYTES;
  private static final int LEAVES_IN_ROW = 256;

  Note note = Note.NONE;

  /** The version of the map from which the note is. */
  long noteVersion;

  public final DamagedLeaves damaged = new DamagedLeaves();
  public final LostWrites lostWrites = new LostWrites();

  /** Whether the counts still include lost items. */
  private boolean hasStaleCounts;

  private final long[] leafDigests = new long[StoredKey.LEAVES];
  private final long[] digests = new long[Keyspace.PARTITIONS];

  /** By partition: keys and tombstones; and hints. */
  private final long[] copied = new long[Keyspace.PARTITIONS];

  private final long[] hinted = new long[Keyspace.PARTITIONS];

  /** Those whose digest is not 0. */
  private int usedLeaves;

  private long keys;
  private long tombstones;
  private long hints;

  /** The highest time of any stamp that was counted in. */
  private long newest;

  /** No tombstone is older. Its key may have been written again since. */
  private long oldestTombstone = Long.MAX_VALUE;

  /** The same of those that were added or seen since the last walk began. */
  private long oldestOfWalk = Long.MAX_VALUE;

  public Note note() {
    return note;
  }

  public long noteVersion() {
    return noteVersion;
  }

  /**
   * Counts an item in or out.
   *
   * @param sign 1 or -1
   */
  void count(int sign, ByteBuffer buffer, int key, int keyLength, long time, int origin) {
    newest = Math.max(newest, time);
    int partition = StoredKey.partition(buffer, key);
    if (StoredKey.area(buffer, key) == StoredKey.HINT) {
      hinted[partition] += sign;
      hints += sign;
      return;
    }
    long digest = digestOf(buffer, key, keyLength, time, origin);
    addToLeaf(StoredKey.leaf(buffer, key), sign * digest);
    copied[partition] += sign;
    if (!Stamp.isTombstone(origin)) {
      keys += sign;
      return;
    }
    tombstones += sign;
    if (sign > 0) {
      sawTombstone(time);
    } else if (tombstones == 0) {
      oldestTombstone = Long.MAX_VALUE;
    }
  }

  /** A write's summand in the digest of its leaf. */
  static long digestOf(ByteBuffer buffer, int key, int keyLength, long time, int origin) {
    return Mix.mix64(Mix.mix64(Bytes.hash64(buffer, key, keyLength, DIGEST_SEED) + time) + origin);
  }

  private void addToLeaf(int leaf, long digest) {
    usedLeaves -= leafDigests[leaf] == 0 ? 0 : 1;
    leafDigests[leaf] += digest;
    usedLeaves += leafDigests[leaf] == 0 ? 0 : 1;
    digests[leaf / StoredKey.LEAVES_OF_PARTITION] += digest;
  }

  /** A walk over all items begins, which tells each tombstone that stays. */
  public void beginWalk() {
    oldestOfWalk = Long.MAX_VALUE;
  }

  public void sawTombstone(long time) {
    oldestTombstone = Math.min(oldestTombstone, time);
    oldestOfWalk = Math.min(oldestOfWalk, time);
  }

  /** The walk is complete, and the tombstones that it has not told are gone. */
  public void endWalk() {
    oldestTombstone = tombstones == 0 ? Long.MAX_VALUE : oldestOfWalk;
  }

  public long leafDigest(int leaf) {
    return leafDigests[leaf];
  }

  public long digest(int partition) {
    return digests[partition];
  }

  /** The partitions of which it has keys or tombstones. */
  public long copiedPartitions() {
    return partitions(copied);
  }

  /** The partitions of which it has hints. */
  public long hintedPartitions() {
    return partitions(hinted);
  }

  private static long partitions(long[] counts) {
    long partitions = 0;
    for (int partition = 0; partition < counts.length; partition++) {
      partitions |= counts[partition] > 0 ? 1L << partition : 0;
    }
    return partitions;
  }

  /** The time that a new write must exceed, to win against all that is here or was sealed. */
  public long newestTime() {
    return Math.max(newest, note.horizons().sealed());
  }

  public long keys() {
    return keys;
  }

  public long tombstones() {
    return tombstones;
  }

  public long hints() {
    return hints;
  }

  /** A time that no tombstone is older than; {@link Long#MAX_VALUE} if there is none. */
  public long oldestTombstone() {
    return oldestTombstone;
  }

  boolean isEmpty() {
    return keys + tombstones + hints == 0 && note.epoch() == 0 && !hasLosses();
  }

  /** Checks this summary against a new one of the items in memory. */
  void audit(Shelf resident, boolean hasAllCopies) {
    long uncounted = keys + tombstones;
    for (long count : copied) {
      uncounted -= count;
    }
    Check.that(uncounted == 0, "partitions add up", uncounted);
    Check.that(Arrays.equals(hinted, resident.hinted) && hints == resident.hints, "hints add up");
    if (hasAllCopies && !hasLosses()) {
      Check.that(keys == resident.keys && tombstones == resident.tombstones, "copies add up");
      Check.that(Arrays.equals(leafDigests, resident.leafDigests), "Merkle leaves match the items");
    }
  }

  // After a loss of writes.

  boolean hasLosses() {
    return hasStaleCounts || !damaged.isEmpty();
  }

  public boolean hasStaleCounts() {
    return hasStaleCounts;
  }

  /** Whether the note's epoch began after all losses. Anti-entropy waits for that. */
  public boolean isFenced() {
    return damaged.isFenced(note.epoch());
  }

  /**
   * Whether a lost tombstone, which the other copies may still forget, could be newer than a write.
   */
  boolean mayResurrect(int leaf, long time) {
    return !isFenced() && damaged.mayPrecedeLoss(leaf, time);
  }

  /** Takes a stored key of a damaged leaf. The key fills its buffer. */
  void recordLostWrite(ByteBuffer key, long time) {
    if (lostWrites.isFull()) {
      damaged.losesUnknownKeys(StoredKey.leaf(key, 0));
    } else {
      lostWrites.add(key, time);
    }
  }

  /** Sets the digest of a damaged leaf to the digest of its remaining items. */
  public void correctLeaf(int leaf, long digest) {
    long lostDigest = leafDigests[leaf] - digest;
    addToLeaf(leaf, -lostDigest);
    hasStaleCounts |= lostDigest != 0;
    damaged.measured(leaf, lostDigest);
  }

  void correctCounts(CopyCount.Counts counts) {
    tombstones = counts.tombstones;
    keys = -tombstones;
    for (int partition = 0; partition < copied.length; partition++) {
      copied[partition] = counts.byPartition[partition];
      keys += copied[partition];
    }
    oldestTombstone = tombstones == 0 ? Long.MAX_VALUE : oldestTombstone;
    hasStaleCounts = false;
  }

  // In snapshots. Hints and the note stay in memory, and are counted when they are loaded.

  int rows() {
    return damaged.size() + lostWrites.rows() + summaryRows();
  }

  private int summaryRows() {
    return keys + tombstones == 0 ? 0 : 1 + Math.ceilDiv(usedLeaves, LEAVES_IN_ROW);
  }

  int rowsBytes() {
    int summaryBytes = summaryRows() == 0 ? 0 : COUNTS_BYTES + usedLeaves * LEAF_BYTES;
    return lostWrites.rowsBytes()
        + (damaged.size() + summaryRows()) * Items.HEADER_BYTES
        + damaged.size() * DamagedLeaves.LEAF_BYTES
        + summaryBytes;
  }

  void putRows(ByteBuffer rows, int keyspace) {
    for (int leaf : damaged.leaves()) {
      beginRow(rows, keyspace, DAMAGED_LEAF, DamagedLeaves.LEAF_BYTES);
      damaged.encode(leaf, rows);
    }
    lostWrites.forEach(
        (key, time) -> {
          beginRow(rows, keyspace, LOST_WRITE, Long.BYTES + key.capacity());
          rows.putLong(time).put(key.duplicate().clear());
        });
    if (summaryRows() == 0) {
      return;
    }
    beginRow(rows, keyspace, hasStaleCounts ? STALE_COUNTS : COUNTS, COUNTS_BYTES);
    rows.putLong(keys).putLong(tombstones).putLong(newest).putLong(oldestTombstone);
    for (long count : copied) {
      rows.putLong(count);
    }
    for (int leaf = 0, done = 0; done < usedLeaves; leaf++) {
      if (leafDigests[leaf] != 0) {
        if (done % LEAVES_IN_ROW == 0) {
          beginRow(rows, keyspace, LEAVES, Math.min(LEAVES_IN_ROW, usedLeaves - done) * LEAF_BYTES);
        }
        rows.putChar((char) leaf).putLong(leafDigests[leaf]);
        done++;
      }
    }
  }

  private static void beginRow(ByteBuffer rows, int keyspace, int kind, int valueBytes) {
    Items.beginRow(rows, rows.position(), KeySpan.OPEN, valueBytes);
    Items.setHistory(rows, rows.position(), keyspace, kind);
    rows.position(rows.position() + Items.HEADER_BYTES);
  }

  void loadRow(ByteBuffer buffer, int row) {
    ByteBuffer value = buffer.slice(Items.valueOffset(buffer, row), Items.valueLength(buffer, row));
    long kind = Items.changed(buffer, row);
    if (kind == LOST_WRITE) {
      lostWrites.add(
          KeySpan.copyOf(value, Long.BYTES, value.capacity() - Long.BYTES), value.getLong(0));
      return;
    }
    if (kind == DAMAGED_LEAF) {
      damaged.decode(value);
    } else if (kind != LEAVES) {
      hasStaleCounts = kind == STALE_COUNTS;
      keys = value.getLong();
      tombstones = value.getLong();
      newest = value.getLong();
      oldestTombstone = value.getLong();
      for (int partition = 0; partition < copied.length; partition++) {
        copied[partition] = value.getLong();
      }
    }
    while (value.hasRemaining()) {
      addToLeaf(value.getChar(), value.getLong());
    }
  }
}
