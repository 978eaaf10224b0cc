package io.apexkv.sim.feature.cost;

/**
 * What a request has cost, or may cost. The counts are sums over all nodes.
 *
 * @param reads disk reads of SSTables
 * @param keys keys that were looked up or written, and entries that scans of SSTables merged
 */
record Cost(long reads, long bytes, long keys) {

  static final int BLOCK_BYTES = 4096;

  /** A seek in a sorted run reads a table's top index, an index block, and a data block. */
  static final int READS_PER_SEEK = 3;

  /** The budget of point lookups. Bloom filters spare them the data blocks of all runs but one. */
  static Cost ofLookups(int keys) {
    return ofBlocks(READS_PER_SEEK * ProbeCluster.MAX_RUNS + 2L * keys, keys);
  }

  /** The budget of a range read: a seek in each run, and twice its items, for read-ahead. */
  static Cost ofRange(int keys, int itemBytes) {
    long itemBlocks = Math.ceilDiv((long) keys * itemBytes, BLOCK_BYTES);
    return ofBlocks(READS_PER_SEEK * ProbeCluster.MAX_RUNS + 2 * itemBlocks, keys);
  }

  /** A block may straddle two disk blocks. Cursors fetch up to a step more than they need. */
  private static Cost ofBlocks(long blocks, int keys) {
    return new Cost(blocks, 2 * blocks * BLOCK_BYTES, 4L * keys + 2 * ProbeCluster.STEP_KEYS);
  }

  Cost plus(Cost other) {
    return new Cost(reads + other.reads, bytes + other.bytes, keys + other.keys);
  }

  Cost minus(Cost other) {
    return new Cost(reads - other.reads, bytes - other.bytes, keys - other.keys);
  }

  boolean isWithin(Cost budget) {
    return reads <= budget.reads && bytes <= budget.bytes && keys <= budget.keys;
  }

  @Override
  public String toString() {
    return reads + " reads, " + bytes / 1024 + " KiB and " + keys + " keys";
  }
}
