package io.apexkv.junit;

/**
 * One fault of {@link Faults#ALL}, as data that another run can replay.
 *
 * @param group the group whose leader a fault of servers strikes
 * @param delayNanos from the trigger to the start of a fault of servers
 * @param nanos how long it lasts
 */
record SeededFault(Trigger trigger, Kind kind, int group, long delayNanos, long nanos) {

  /**
   * A moment such as "before the third PUT of client 0". Unlike a time, it keeps its meaning when
   * earlier faults are removed.
   */
  record Trigger(int client, String moment, int occurrence) {}

  /** A seed draws among the first eight by position. */
  enum Kind {
    LOSE_ANSWER,
    KILL_LEADER,
    PAUSE_LEADER,
    PARTITION_LEADER,
    PARTITION_LEADER_AND_CLIENTS,
    LOSE_POWER,
    PAUSE_TWO,
    KILL_TWO,
    UNKNOWN_OUTCOME,
    PAUSE_CLIENT,
    ISOLATE_CLIENT
  }

  static SeededFault ofClient(Trigger trigger, Kind kind, long nanos) {
    return new SeededFault(trigger, kind, 0, 0, nanos);
  }
}
