package io.apexkv.server.backup;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Finds the leases whose keys a {@link PartitionSplit} would put into different groups. A renewal
 * reaches only one group, so the other keys would expire under a live lease.
 *
 * <p>The check sorts pairs of lease id and new group. To bound memory, each pass over the file
 * takes only the leases of one hash bucket.
 */
final class DividedLeaseCheck {

  /** 16 MiB of pairs. A lease has few keys, so the buckets are about equal. */
  static final int KEYS_PER_PASS = 2 << 20;

  /** The low bits of a pair. The lease id fits above them, because versions are below 2^53. */
  private static final int CHILD_BITS =
      Integer.SIZE - Integer.numberOfLeadingZeros(Config.MAX_GROUPS - 1);

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record LeasedKey(byte[] key, long version, long group) {}

  private final PartitionSplit split;
  private final int keysPerPass;
  private long divided;

  /** One key for each new group of the first divided lease. */
  private List<LeasedKey> example = List.of();

  DividedLeaseCheck(PartitionSplit split, int keysPerPass) {
    this.split = split;
    this.keysPerPass = keysPerPass;
  }

  /** An expired lease may still have items, but they count as absent and are never renewed. */
  static boolean isInLiveLease(SnapshotHeader group, ByteBuffer item) {
    return Items.lease(item, 0) != Items.NO_LEASE
        && Items.expiresAtMillis(item, 0) > group.logTimeMillis();
  }

  /** Checks one partition of the backup. Lease ids are unique only within a partition. */
  void check(SnapshotHeader parent, long leasedKeys) throws IOException, StartRefused {
    long buckets = Math.ceilDiv(leasedKeys, keysPerPass);
    for (long bucket = 0; bucket < buckets; bucket++) {
      long[] pairs = sortedPairs(parent, bucket, buckets);
      long counted = Items.NO_LEASE;
      for (int i = 1; i < pairs.length; i++) {
        long lease = pairs[i] >>> CHILD_BITS;
        if (lease != counted && lease == pairs[i - 1] >>> CHILD_BITS && pairs[i] != pairs[i - 1]) {
          counted = lease;
          divided++;
          example = example.isEmpty() ? oldestKeys(parent, lease) : example;
        }
      }
    }
  }

  private long[] sortedPairs(SnapshotHeader parent, long bucket, long buckets)
      throws IOException, StartRefused {
    LongStream.Builder pairs = LongStream.builder();
    split.route(
        parent,
        _ -> {},
        (child, item) -> {
          long lease = Items.lease(item, 0);
          if (isInLiveLease(parent, item) && Math.floorMod(Mix.mix64(lease), buckets) == bucket) {
            pairs.add(lease << CHILD_BITS | child);
          }
        });
    long[] sorted = pairs.build().toArray();
    Arrays.sort(sorted);
    return sorted;
  }

  /** A lease's oldest key in each new group, oldest first. That is usually the lease's name. */
  private List<LeasedKey> oldestKeys(SnapshotHeader parent, long lease)
      throws IOException, StartRefused {
    Map<Integer, LeasedKey> keys = new TreeMap<>();
    split.route(
        parent,
        _ -> {},
        (child, item) -> {
          if (Items.lease(item, 0) == lease) {
            byte[] key = new byte[Items.keyLength(item, 0)];
            item.get(Items.HEADER_BYTES, key);
            long group = split.children(parent).get(child).group();
            keys.merge(
                child,
                new LeasedKey(key, Items.changed(item, 0), group),
                (one, other) -> one.version <= other.version ? one : other);
          }
        });
    return keys.values().stream().sorted(Comparator.comparingLong(LeasedKey::version)).toList();
  }

  /** Refuses the split if any checked partition has a divided lease. */
  void requireNone(Function<byte[], String> quote) throws StartRefused {
    if (divided > 0) {
      LeasedKey first = example.get(0);
      LeasedKey second = example.get(1);
      throw new StartRefused(
          ("--groups %d would divide %s, but a lease must stay in one group: the keys %s and %s"
                  + " share a lease, and would be in groups %d and %d.")
              .formatted(
                  split.groups(),
                  divided == 1 ? "1 lease" : divided + " leases",
                  quote.apply(first.key),
                  quote.apply(second.key),
                  first.group,
                  second.group),
          "Give each lease's name and keys one hash tag, as in {job} and {job}:owner. Revoke the"
              + " old leases or let them expire, and take a new backup. If the old cluster is"
              + " gone, first restore without --groups.");
    }
  }
}
