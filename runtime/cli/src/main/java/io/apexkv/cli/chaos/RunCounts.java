package io.apexkv.cli.chaos;

/**
 * What happened in a run.
 *
 * @param leaderKills leaders that were killed, with or without others
 * @param pauses nodes that stood still for {@link ChaosMinimum#LEAST_PAUSE_MILLIS} or more
 * @param otherKills kills of nodes that did not lead
 * @param acknowledged operations with the outcome OK
 * @param writes those of them that were writes
 * @param failed operations with the outcome FAILED
 * @param unknown operations without a definite outcome, left open in the history
 * @param keysRead keys that were read at the end
 */
record RunCounts(
    int leaderKills,
    int pauses,
    int otherKills,
    long acknowledged,
    long writes,
    long failed,
    long unknown,
    int keysRead) {

  /** Of a run without a nemesis. */
  static RunCounts of(HistoryRecorder recorder, long acknowledged, int read) {
    return new RunCounts(
        0, 0, 0, acknowledged, recorder.writes(), recorder.failed(), recorder.unknown(), read);
  }

  RunCounts withKeysRead(int read) {
    return new RunCounts(
        leaderKills, pauses, otherKills, acknowledged, writes, failed, unknown, read);
  }
}
