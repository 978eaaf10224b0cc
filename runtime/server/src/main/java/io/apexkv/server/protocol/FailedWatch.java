package io.apexkv.server.protocol;

import java.util.function.LongSupplier;

/**
 * Keeps an EXEC from running unguarded behind a WATCH that has failed.
 *
 * <p>That matters only while the client can't know of the failure, because it sends on without
 * reading. A client that has waited for the error gives its transaction up, often without UNWATCH,
 * and a pool lends the connection to others. So the failure is forgotten when the client pauses.
 */
final class FailedWatch {

  /** Commands that come so soon behind a WATCH may be of its pipeline, whatever came between. */
  private static final long PIPELINE_MILLIS = 100;

  private final LongSupplier wallMillis;
  private boolean counts;
  private boolean hasPaused;
  private long beganMillis;

  FailedWatch(LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
  }

  /** A WATCH begins, and counts as failed until further notice; returns whether one did so far. */
  boolean begin() {
    boolean counted = counts;
    counts = true;
    hasPaused = false;
    beganMillis = wallMillis.getAsLong();
    return counted;
  }

  /** Whether EXEC must be refused. */
  boolean counts() {
    return counts;
  }

  /** A command has ended or was sent on, outside of MULTI. */
  void after(Codec.Received in, Codec.RequestSink to) {
    if (counts) {
      to.readMore();
      hasPaused = in.size() == 0;
    }
  }

  /** Bytes of the next command have come. */
  void before() {
    if (hasPaused) {
      hasPaused = false;
      counts &= Math.abs(wallMillis.getAsLong() - beganMillis) < PIPELINE_MILLIS;
    }
  }

  void forget() {
    counts = false;
  }
}
