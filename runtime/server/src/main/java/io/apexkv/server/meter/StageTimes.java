package io.apexkv.server.meter;

import java.util.Arrays;

/** Histograms of the stages between a batch's arrival and its answers. The event loop records. */
public final class StageTimes {

  /** Stages overlap: the WAL and replication run beside the event loop. */
  public enum Stage {
    /** The loop decodes a batch's inputs, and delivers them to the kernel. */
    LOOP_INPUT,
    /** The kernel's flush: it applies entries, builds the log batch, and sends to peers. */
    LOOP_FLUSH,
    /** The loop writes the queued output to its sockets. */
    LOOP_OUTPUT,
    /** A WAL write waits for the disk's thread. */
    WAL_QUEUE,
    /** The disk's thread writes and syncs. */
    WAL_SYNC,
    /** A finished WAL write waits for the loop. */
    WAL_COMPLETION,
    /** On a leader: from sending entries to a follower's acknowledgement. */
    REPLICATION,
    /** On a follower: from receiving entries to sending their acknowledgement. */
    FOLLOWER_APPEND
  }

  private final DurationCounts[] times = new DurationCounts[Stage.values().length];

  public StageTimes() {
    Arrays.setAll(times, _ -> new DurationCounts());
  }

  public DurationCounts of(Stage stage) {
    return times[stage.ordinal()];
  }

  public void record(Stage stage, long nanos) {
    of(stage).record(nanos);
  }
}
