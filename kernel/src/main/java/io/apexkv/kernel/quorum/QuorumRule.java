package io.apexkv.kernel.quorum;

import io.apexkv.kernel.map.KeyspaceSettings;

/**
 * When enough servers have answered. A keyspace has {@code R + W > N}, so the copies of a read and
 * those of a write have one in common. That is not so if a stand-in was counted.
 *
 * <p>During a move the rule must hold twice: for the old copies and for the new ones.
 */
final class QuorumRule {
  private QuorumRule() {}

  /**
   * Whether a request is done.
   *
   * @param old the partition's copies
   * @param next its copies after the move, or the same
   * @param answered the servers that have answered as copies
   * @param standIns those that have answered as stand-ins
   * @param needed R or W
   */
  static boolean isMet(long old, long next, long answered, long standIns, int needed) {
    return Long.bitCount((old & answered) | standIns) >= needed
        && Long.bitCount((next & answered) | standIns) >= needed;
  }

  /**
   * From how many old copies a new one must have copied, after they have noted the move's epoch. R
   * of them have each acknowledged write. And the rest must be too few for a read of the old epoch,
   * which would miss the writes after the move.
   */
  static int sourcesOfFill(KeyspaceSettings settings) {
    return Math.max(settings.read(), settings.copies() - settings.read() + 1);
  }

  /**
   * From how many other copies a server must have copied that has lost writes. They must include
   * one of any W that have acknowledged a write, and one of any R to which a read has written back.
   * With R or W of 1, there are not so many.
   */
  static int sourcesOfRefill(KeyspaceSettings settings) {
    return settings.copies() - Math.min(settings.read(), settings.write()) + 1;
  }
}
