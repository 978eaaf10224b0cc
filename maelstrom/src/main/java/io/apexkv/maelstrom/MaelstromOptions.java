package io.apexkv.maelstrom;

import java.nio.file.Path;

/**
 * The options of a node.
 *
 * @param electionTimeoutMillis see {@link io.apexkv.kernel.Timing}
 * @param groups the number of partitions; several enable cross-partition transactions
 * @param directory where the node makes its data directory, removed when it ends
 */
record MaelstromOptions(int electionTimeoutMillis, int groups, Path directory) {

  static final int ELECTION_TIMEOUT_MILLIS = 500;

  static final MaelstromOptions DEFAULT =
      new MaelstromOptions(
          ELECTION_TIMEOUT_MILLIS, 1, Path.of(System.getProperty("java.io.tmpdir")));
}
