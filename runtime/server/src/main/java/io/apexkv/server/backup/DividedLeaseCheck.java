package io.apexkv.server.backup;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.server.disk.FileWrites;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds the leases whose keys a {@link PartitionSplit} would put into different groups. A renewal
 * reaches only one group, so the other keys would expire under a live lease.
 *
 * <p>The check reads a partition once, into a hash table of pairs: a lease id, and the new group of
 * its first key. A large table is in a temporary file.
 */
final class DividedLeaseCheck {

  /** For a table of 24 MiB. */
  static final int MAX_KEYS_IN_MEMORY = 2 << 20;

  /** The flag of a pair whose lease was counted as divided. */
  private static final long COUNTED = Long.MIN_VALUE;

  /** The low bits of a pair. The lease id fits above them, because versions are below 2^53. */
  private static final int CHILD_BITS =
      Integer.SIZE - Integer.numberOfLeadingZeros(Config.MAX_GROUPS - 1);

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record LeasedKey(byte[] key, long version, long group) {}

  private final PartitionSplit split;
  private final int maxKeysInMemory;
  private long divided;
  private long lastDividedLease;

  /** One key for each new group of one divided lease. */
  private List<LeasedKey> example = List.of();

  DividedLeaseCheck(PartitionSplit split, int maxKeysInMemory) {
    this.split = split;
    this.maxKeysInMemory = maxKeysInMemory;
  }

  /** An expired lease may still have items, but they count as absent and are never renewed. */
  static boolean isInLiveLease(SnapshotHeader group, ByteBuffer item) {
    return Items.lease(item, 0) != Items.NO_LEASE
        && Items.expiresAtMillis(item, 0) > group.logTimeMillis();
  }

  /** Checks one partition of the backup. Lease ids are unique only within a partition. */
  void check(SnapshotHeader parent, long leasedKeys) throws IOException, StartRefused {
    if (leasedKeys == 0) {
      return;
    }
    long bytes = (leasedKeys + leasedKeys / 2 + 1) * Long.BYTES;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment table =
          leasedKeys <= maxKeysInMemory
              ? arena.allocate(bytes, Long.BYTES)
              : FileWrites.mapTemporary(
                  Path.of(System.getProperty("java.io.tmpdir")), bytes, arena);
      split.route(
          parent,
          _ -> {},
          (child, item) -> {
            if (isInLiveLease(parent, item)) {
              add(table, Items.lease(item, 0), child);
            }
          });
    }
    if (divided > 0 && example.isEmpty()) {
      example = oldestKeys(parent, lastDividedLease);
    }
  }

  /** Linear probing. The table is full only if the file has changed, which fails its checksum. */
  private void add(MemorySegment table, long lease, int child) {
    long slots = table.byteSize() / Long.BYTES;
    long first = Math.floorMod(Mix.mix64(lease), slots);
    long pair = lease << CHILD_BITS | child;
    for (long probe = first; probe < first + slots; probe++) {
      long slot = probe % slots;
      long known = table.getAtIndex(ValueLayout.JAVA_LONG, slot);
      if (known == 0) {
        table.setAtIndex(ValueLayout.JAVA_LONG, slot, pair);
        return;
      }
      if ((known & ~COUNTED) >>> CHILD_BITS == lease) {
        if (known != pair && (known & COUNTED) == 0) {
          table.setAtIndex(ValueLayout.JAVA_LONG, slot, known | COUNTED);
          lastDividedLease = lease;
          divided++;
        }
        return;
      }
    }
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
