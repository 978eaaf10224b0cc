package io.apexkv.sim.plan;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.Prng;

/**
 * A cluster with little more than the minimum memory, and clients whose values do not fit. Many
 * values are long, and many requests are under way at once. They would use up the headroom if the
 * kernel accepted them all.
 */
final class FewChunks {

  /** Three fill most of a chunk. */
  private static final int MOST_VALUE_BYTES = 16_000;

  private static final int APPEND_BYTES = 16 << 10;
  private static final int MOST_VALUE_CHUNKS = 6;

  /** An empty history keeps a slab of up to eight size classes, and a simulated chunk has four. */
  private static final int HISTORY_CHUNKS = 2;

  private FewChunks() {}

  /**
   * A variant of a cluster, with long values and little memory.
   *
   * @param hasHistory whether MVCC metadata needs slabs too. At the minimum, they would leave no
   *     block for a value.
   */
  static Cluster cluster(Prng prng, Cluster usual, boolean hasHistory) {
    int tailChunks = 2 << prng.below(4);
    int appendWindowBytes = APPEND_BYTES << prng.below(4);
    int pendingBytes = 1 << (18 + prng.below(3));
    int connectionBytes = 1 << (16 + prng.below(3));
    Limits limits = limits(usual, tailChunks, appendWindowBytes, pendingBytes, connectionBytes);
    int moreChunks = tailChunks - 2 + (int) prng.below(MOST_VALUE_CHUNKS);
    return with(usual, limits, Math.max(moreChunks, hasHistory ? HISTORY_CHUNKS : 0));
  }

  /**
   * The same cluster with long values and memory that is larger than the least by more than leaders
   * leave free.
   */
  static Cluster unevenCluster(Prng prng, Cluster usual) {
    int appendWindowBytes = APPEND_BYTES << prng.below(4);
    Limits limits = limits(usual, 2, appendWindowBytes, usual.chunkBytes(), usual.chunkBytes());
    return with(usual, limits, usual.nodes() + 3 + (int) prng.below(2 * MOST_VALUE_CHUNKS));
  }

  private static Limits limits(
      Cluster usual, int tailChunks, int appendWindowBytes, int pendingBytes, int connectionBytes) {
    return usual
        .limits()
        .but()
        .maxValueBytes(MOST_VALUE_BYTES)
        .tailBytes((long) tailChunks * usual.chunkBytes())
        .appendBytes(APPEND_BYTES)
        .appendWindowBytes(appendWindowBytes)
        .pendingBytes(pendingBytes)
        .connectionBytes(connectionBytes)
        .build();
  }

  private static Cluster with(Cluster usual, Limits limits, int moreChunks) {
    int withGroupZero = usual.groups() + 1;
    int leastChunks =
        MemoryPools.leastChunks(withGroupZero, usual.nodes(), limits, usual.chunkBytes());
    return new Cluster(
        usual.nodes(),
        usual.groups(),
        usual.timing(),
        limits,
        usual.chunkBytes(),
        leastChunks + moreChunks,
        usual.durability(),
        usual.spares());
  }

  /** The same clients, who write more and longer values, and delete some. */
  static Workload workload(Prng prng, Workload usual) {
    return new Workload(
        usual.sessionClients(),
        usual.rawClients(),
        usual.readers(),
        8 + (int) prng.below(9),
        usual.keys() + 32,
        usual.thinkNanos(),
        10 + (int) prng.below(20),
        40 + (int) prng.below(18),
        5 + (int) prng.below(10),
        MOST_VALUE_BYTES / 2 + (int) prng.below(MOST_VALUE_BYTES / 2),
        usual.largePerMillion(),
        usual.forwardPerMillion(),
        KeyShape.UNIFORM, // what a crowd does to one key takes long to judge
        usual.arrival() == Arrival.TOGETHER ? Arrival.TRAINS : usual.arrival(),
        usual.valueShape(),
        usual.transactionClients(),
        usual.keyspaceClients(),
        usual.activities(),
        usual.pace());
  }
}
