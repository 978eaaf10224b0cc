package io.apexkv.tools.chaos;

/**
 * How much must happen at least in a run of some length: a run in which nothing was killed proves
 * nothing.
 *
 * @param leaderKills 12 a minute
 * @param pauses of {@link #LEAST_PAUSE_MILLIS} or more; 4 a minute
 * @param operations that were acknowledged; 20,000 a minute
 * @param keys that were written, and read at the end
 */
record ChaosMinimum(int leaderKills, int pauses, long operations, int keys) {

  /** Twice the longest election timeout of a node with the usual settings, 150 to 300 ms. */
  static final long LEAST_PAUSE_MILLIS = 600;

  private static final int LEADER_KILLS_A_MINUTE = 12;
  private static final int PAUSES_A_MINUTE = 4;
  private static final long OPERATIONS_A_MINUTE = 20_000;

  /** The floors of a run of so many seconds. */
  static ChaosMinimum of(int seconds, int keys) {
    return new ChaosMinimum(
        Math.max(1, LEADER_KILLS_A_MINUTE * seconds / 60),
        Math.max(1, PAUSES_A_MINUTE * seconds / 60),
        OPERATIONS_A_MINUTE * seconds / 60,
        keys);
  }
}
