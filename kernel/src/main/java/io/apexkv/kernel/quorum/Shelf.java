package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.map.Keyspace;
import java.nio.ByteBuffer;

/**
 * A summary of what a server stores of one keyspace. It follows from the items alone, so snapshots
 * do not have it.
 *
 * <p>The digest of a leaf is the sum of a hash of each key and its stamp, and that of a partition
 * is the sum of its leaves. So a write changes them at once, and there is no Merkle tree to
 * rebuild.
 */
final class Shelf {
  private static final long DIGEST_SEED = 0x4170_6578_4B56_0003L;

  Note note = Note.NONE;

  /** The version of the map from which the note is. */
  long noteVersion;

  private final long[] leafDigests = new long[StoredKey.LEAVES];
  private final long[] digests = new long[Keyspace.PARTITIONS];

  /** By partition: keys and tombstones; and hints. */
  private final long[] copied = new long[Keyspace.PARTITIONS];

  private final long[] hinted = new long[Keyspace.PARTITIONS];
  private long keys;
  private long tombstones;
  private long hints;

  /** The highest time of any stamp that was counted in. */
  private long newest;

  /** No tombstone is older. Its key may have been written again since. */
  private long oldestTombstone = Long.MAX_VALUE;

  /** The same of those that were added or seen since the last walk began. */
  private long oldestOfWalk = Long.MAX_VALUE;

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
    long digest =
        Mix.mix64(Mix.mix64(Bytes.hash64(buffer, key, keyLength, DIGEST_SEED) + time) + origin);
    leafDigests[StoredKey.leaf(buffer, key)] += sign * digest;
    digests[partition] += sign * digest;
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

  /** A walk over all items begins, which tells each tombstone that stays. */
  void beginWalk() {
    oldestOfWalk = Long.MAX_VALUE;
  }

  void sawTombstone(long time) {
    oldestTombstone = Math.min(oldestTombstone, time);
    oldestOfWalk = Math.min(oldestOfWalk, time);
  }

  /** The walk is complete, and the tombstones that it has not told are gone. */
  void endWalk() {
    oldestTombstone = tombstones == 0 ? Long.MAX_VALUE : oldestOfWalk;
  }

  long leafDigest(int leaf) {
    return leafDigests[leaf];
  }

  long digest(int partition) {
    return digests[partition];
  }

  /** The partitions of which it has keys or tombstones. */
  long copiedPartitions() {
    return partitions(copied);
  }

  /** The partitions of which it has hints. */
  long hintedPartitions() {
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
  long newestTime() {
    return Math.max(newest, note.horizons().sealed());
  }

  long keys() {
    return keys;
  }

  long tombstones() {
    return tombstones;
  }

  long hints() {
    return hints;
  }

  /** A time that no tombstone is older than; {@link Long#MAX_VALUE} if there is none. */
  long oldestTombstone() {
    return oldestTombstone;
  }

  boolean isEmpty() {
    return keys + tombstones + hints == 0 && note.epoch() == 0;
  }
}
