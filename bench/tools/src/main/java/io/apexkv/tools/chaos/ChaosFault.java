package io.apexkv.tools.chaos;

/** What the {@link FaultInjector} does to the cluster. */
enum ChaosFault {
  /** {@code kill -9} of the leader; a majority is left. */
  KILL_LEADER("kill -9 of the leader", true),
  /** The leader stands still beyond the election timeout, and then goes on as if it still led. */
  PAUSE_LEADER("pause of the leader", true),
  /** The leader, and its successor once it serves: of three nodes none is left to elect. */
  KILL_TWO_LEADERS("kill -9 of two leaders in a row", false),
  /** Every node at once, as when the power fails. */
  KILL_ALL("kill -9 of all nodes", false),
  KILL_FOLLOWER("kill -9 of a follower", false),
  PAUSE_FOLLOWER("pause of a follower", false),
  /** A follower is away for so long that the others have forgotten what it needs next. */
  ABSENCE("kill -9 of a follower, for long", false);

  private final String words;
  private final boolean needed;

  ChaosFault(String words, boolean needed) {
    this.words = words;
    this.needed = needed;
  }

  /** For people. */
  String words() {
    return words;
  }

  /** Whether floors count on it; the others are left out when there is no time for all. */
  boolean isNeeded() {
    return needed;
  }

  boolean isPause() {
    return this == PAUSE_LEADER || this == PAUSE_FOLLOWER;
  }
}
