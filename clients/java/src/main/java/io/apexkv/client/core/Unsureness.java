package io.apexkv.client.core;

import static io.apexkv.client.core.ToldIdentity.SETTLING_NANOS;

/**
 * Whether all that a client has heard from its nodes for a while is unsure. Then they may have left
 * the cluster before it got its first incarnation, and will never tell that.
 */
final class Unsureness {

  /** Longer than the pause between two looks for a node that is out of reach. */
  private static final long MEMORY_NANOS = 10_000_000_000L;

  private boolean isOn;
  private long firstNanos;
  private long lastNanos;

  void heard(ToldIdentity told, long nowNanos) {
    if (!isOn || nowNanos - lastNanos >= MEMORY_NANOS) {
      firstNanos = nowNanos;
    }
    lastNanos = nowNanos;
    isOn = !told.isSure();
  }

  boolean lasts(long nowNanos) {
    return isOn && nowNanos - firstNanos >= SETTLING_NANOS && nowNanos - lastNanos < MEMORY_NANOS;
  }
}
