package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/**
 * Which Raft group has a key. A fixed hash of the key, modulo the number of partitions, gives its
 * partition, and a table gives the partition's group. Servers and clients compute it alike; the
 * hash is part of the protocol and of every data directory.
 *
 * <p>If a key has a part in braces, as {@code order:{42}:items} does, only that part is hashed. So
 * keys that belong together can be in one partition. The rule is Redis Cluster's: the part is
 * between the first opening brace and the first closing one after it. If it is empty, the whole key
 * is hashed.
 *
 * <p>The hash is FNV-1a (Fowler, Noll, Vo) with the finaliser of MurmurHash3 (Appleby), because
 * FNV's low bits alone are not even enough for a modulus.
 */
public final class Placement {

  /** By partition. */
  private final long[] groups;

  private final long incarnation;

  /**
   * A placement as a server described it.
   *
   * @param groups the group of each partition, at least one
   */
  public Placement(long[] groups) {
    this(groups, 0);
  }

  /** The same, in an incarnation of a cluster. */
  public Placement(long[] groups, long incarnation) {
    this.groups = groups.clone();
    this.incarnation = incarnation;
  }

  /** The incarnation whose groups these are, as a server told it. Equality ignores it. */
  public long incarnation() {
    return incarnation;
  }

  /** One partition for each of groups 1 to {@code groups}, as a new cluster has them. */
  public static Placement dealt(int groups) {
    long[] table = new long[groups];
    for (int partition = 0; partition < groups; partition++) {
      table[partition] = 1L + partition;
    }
    return new Placement(table);
  }

  /** How many partitions there are. */
  public int partitions() {
    return groups.length;
  }

  /** The group of a partition, from 0. */
  public long groupAt(int partition) {
    return groups[partition];
  }

  /** The group of the key in this range. */
  public long groupOf(ByteBuffer buffer, int offset, int length) {
    return groupOf(hash(buffer, offset, length));
  }

  /** The group of a key whose {@link #hash} is known. */
  public long groupOf(long hash) {
    return groups[partitionOf(hash, groups.length)];
  }

  /** The partition, 0 to {@code partitions - 1}, of a key with this {@link #hash}. */
  static int partitionOf(long hash, int partitions) {
    return (int) Long.remainderUnsigned(hash, partitions);
  }

  /** The hash of a key, {@code hash64} of the protocol. */
  public static long hash(ByteBuffer buffer, int offset, int length) {
    int end = offset + length;
    int open = indexOf((byte) '{', buffer, offset, end);
    int close = indexOf((byte) '}', buffer, open + 1, end);
    return close < end && close > open + 1
        ? hashAll(buffer, open + 1, close)
        : hashAll(buffer, offset, end);
  }

  /** Whether a key has a hash tag. Then all keys that begin with it have the same hash. */
  public static boolean hasTag(ByteBuffer buffer, int offset, int length) {
    int end = offset + length;
    int open = indexOf((byte) '{', buffer, offset, end);
    int close = indexOf((byte) '}', buffer, open + 1, end);
    return close < end && close > open + 1;
  }

  /** The groups that can have keys with a prefix, ascending. The prefix fills its buffer. */
  public List<Long> groupsOfPrefix(ByteBuffer prefix) {
    if (hasTag(prefix, 0, prefix.limit())) {
      return List.of(groupOf(prefix, 0, prefix.limit()));
    }
    TreeSet<Long> all = new TreeSet<>();
    for (int partition = 0; partition < partitions(); partition++) {
      all.add(groupAt(partition));
    }
    return List.copyOf(all);
  }

  private static int indexOf(byte wanted, ByteBuffer buffer, int from, int end) {
    int at = from;
    while (at < end && buffer.get(at) != wanted) {
      at++;
    }
    return at;
  }

  private static long hashAll(ByteBuffer buffer, int from, int end) {
    long hash = 0xcbf29ce484222325L;
    for (int i = from; i < end; i++) {
      hash = (hash ^ (buffer.get(i) & 0xFF)) * 0x100000001b3L;
    }
    hash ^= hash >>> 33;
    hash *= 0xff51afd7ed558ccdL;
    hash ^= hash >>> 33;
    hash *= 0xc4ceb9fe1a85ec53L;
    hash ^= hash >>> 33;
    return hash;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Placement placement && Arrays.equals(groups, placement.groups);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(groups);
  }

  @Override
  public String toString() {
    return groups.length + " partitions";
  }
}
