package io.apexkv.kernel.map;

import java.util.List;

/**
 * What one server has of a quorum keyspace. All of it is on that server's disk.
 *
 * @param keyspace its id
 * @param epoch the only one whose requests this server takes
 * @param steps what it has done for a move, and for forgetting
 * @param keys in its copies, without tombstones
 * @param oldestTombstone the time of a stamp; no tombstone here is older. 0 if there is none
 * @param hints writes that it keeps for copies that were away
 * @param differing its copies that may lack writes: another copy is away, or the last comparison
 *     has found writes missing here
 * @param digests by partition: equal on all its copies if they are equal. Servers do not tell each
 *     other these, and then the list is empty
 */
public record Holding(
    int keyspace,
    int epoch,
    Steps steps,
    long keys,
    long tombstones,
    long oldestTombstone,
    long hints,
    int differing,
    List<Long> digests) {
  /**
   * What the leader of group 0 waits for, before it changes a keyspace's row.
   *
   * @param isFilled it has copied the partitions that come to it in this epoch
   * @param isRetired it leaves the cluster, has no hint, and takes none
   * @param lacksMemory it has no room for writes that other copies have
   * @param drained it has no hint up to this time, and takes none
   * @param caughtUp in this epoch, it has all writes up to this time that any other copy has
   */
  public record Steps(
      boolean isFilled, boolean isRetired, boolean lacksMemory, long drained, long caughtUp) {}

  public Holding {
    digests = List.copyOf(digests);
  }
}
