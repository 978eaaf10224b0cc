package io.apexkv.server.protocol.redis;

import io.apexkv.server.protocol.codec.Codec;
import java.util.function.LongSupplier;

/**
 * Prevents a Redis EXEC from running unprotected after a failed WATCH.
 *
 * <p>That matters only for a pipelining client, which has not seen the error. A client that has
 * seen it abandons its transaction, often without UNWATCH, and a pool reuses the connection. So the
 * failure is cleared when the client pauses.
 */
final class WatchFailureTracker {

  /** Commands within this time after a WATCH may belong to its pipeline, even after a pause. */
  private static final long PIPELINE_MILLIS = 100;

  private final LongSupplier wallMillis;
  private boolean hasFailed;
  private boolean hasPaused;
  private long beganMillis;

  WatchFailureTracker(LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
  }

  /**
   * Starts a WATCH, which counts as failed until cleared. Returns whether an earlier WATCH failed.
   */
  boolean begin() {
    boolean hadFailed = hasFailed;
    hasFailed = true;
    hasPaused = false;
    beganMillis = wallMillis.getAsLong();
    return hadFailed;
  }

  /** Whether EXEC must be refused. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Called after a command outside MULTI has completed or was forwarded. */
  void after(Codec.Received in, Codec.RequestSink to) {
    if (hasFailed) {
      to.readMore();
      hasPaused = in.size() == 0;
    }
  }

  /** Called when bytes of the next command arrive. */
  void before() {
    if (hasPaused) {
      hasPaused = false;
      hasFailed &= Math.abs(wallMillis.getAsLong() - beganMillis) < PIPELINE_MILLIS;
    }
  }

  void forget() {
    hasFailed = false;
  }
}
