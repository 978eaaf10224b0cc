package io.apexkv.kernel.map;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A quorum keyspace in the cluster's map: see {@code docs/guides/keyspaces.md}.
 *
 * @param id from 1 to 65,535; never given to another keyspace
 * @param epoch grows with each change of {@code copies} or {@code next}; 0 until it is placed
 * @param copies by partition: the servers that hold it. Empty until the keyspace is placed
 * @param next the same for the end of a move; equal to {@code copies} while nothing moves
 */
public record Keyspace(
    int id,
    KeyspaceSettings settings,
    int epoch,
    List<List<Integer>> copies,
    List<List<Integer>> next,
    Horizons horizons) {
  /** Partitions of each keyspace. So a set of them fits into a long. */
  public static final int PARTITIONS = 64;

  /** Copies compare a partition in so many parts, its leaves. */
  public static final int LEAVES_OF_PARTITION = 256;

  /** Part of the disk format. */
  private static final long LEAF_SEED = 0x4170_6578_4B56_0002L;

  public Keyspace {
    copies = copyOf(copies);
    next = copyOf(next);
  }

  /** A new keyspace, which has no copies yet. */
  public static Keyspace unplaced(int id, KeyspaceSettings settings) {
    return new Keyspace(id, settings, 0, List.of(), List.of(), Horizons.NONE);
  }

  /** The leaf of a key, among those of all partitions. Hash tags do not count. */
  public static int leafOf(ByteBuffer buffer, int offset, int length) {
    return (int) Bytes.hash64(buffer, offset, length, LEAF_SEED)
        & (PARTITIONS * LEAVES_OF_PARTITION - 1);
  }

  /** The partition of a key, from 0. */
  public static int partitionOf(ByteBuffer buffer, int offset, int length) {
    return leafOf(buffer, offset, length) / LEAVES_OF_PARTITION;
  }

  private static List<List<Integer>> copyOf(List<List<Integer>> table) {
    List<List<Integer>> rows = new ArrayList<>();
    for (List<Integer> row : table) {
      rows.add(List.copyOf(row));
    }
    return List.copyOf(rows);
  }

  public String name() {
    return settings.name();
  }

  /** Whether it has copies, so that it can serve. */
  public boolean isPlaced() {
    return epoch > 0;
  }

  /** Whether requests need a quorum of the old copies and one of the new ones. */
  public boolean isMoving() {
    return !copies.equals(next);
  }

  /** The partitions that a server holds or is to get, one bit for each. */
  public long partitionsOn(int server) {
    return partitionsOn(copies, server) | partitionsOn(next, server);
  }

  /** The partitions of which a server has an old copy, one bit for each. */
  public long partitionsHeldBy(int server) {
    return partitionsOn(copies, server);
  }

  /** The partitions that a server gets by the present move, one bit for each. */
  public long partitionsComingTo(int server) {
    return partitionsOn(next, server) & ~partitionsOn(copies, server);
  }

  private static long partitionsOn(List<List<Integer>> table, int server) {
    long partitions = 0;
    for (int partition = 0; partition < table.size(); partition++) {
      partitions |= table.get(partition).contains(server) ? 1L << partition : 0;
    }
    return partitions;
  }

  /** The same in the next epoch, with other servers. */
  public Keyspace placed(List<List<Integer>> newCopies, List<List<Integer>> newNext) {
    return new Keyspace(id, settings, epoch + 1, newCopies, newNext, horizons);
  }

  public Keyspace with(Horizons newHorizons) {
    return new Keyspace(id, settings, epoch, copies, next, newHorizons);
  }
}
