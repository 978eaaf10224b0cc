package io.apexkv.client.core;

import static io.apexkv.client.core.ToldIdentity.SETTLING_NANOS;

/**
 * Detects that a client's nodes have reported only unconfirmed cluster identities for a while.
 * Those nodes may have left the cluster before it got its first incarnation, and will never report
 * it.
 */
final class UnconfirmedIdentityTimer {

  /** Longer than the interval between probes of an unreachable node. */
  private static final long MEMORY_NANOS = 10_000_000_000L;

  private boolean isOn;
  private long firstNanos;
  private long lastNanos;

  void observe(ToldIdentity reported, long nowNanos) {
    if (!isOn || nowNanos - lastNanos >= MEMORY_NANOS) {
      firstNanos = nowNanos;
    }
    lastNanos = nowNanos;
    isOn = !reported.isSure();
  }

  boolean lasts(long nowNanos) {
    return isOn && nowNanos - firstNanos >= SETTLING_NANOS && nowNanos - lastNanos < MEMORY_NANOS;
  }
}
