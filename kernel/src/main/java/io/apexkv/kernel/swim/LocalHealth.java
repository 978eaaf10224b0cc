package io.apexkv.kernel.swim;

/**
 * How much this node doubts itself (Lifeguard, section IV-A). If nobody answers it, or others
 * suspect it, then its own network or processor is the likely cause. So it waits longer.
 */
final class LocalHealth {

  private int slowdown = 1;

  void worsen() {
    slowdown = Math.min(slowdown + 1, Gossip.MAX_SLOWDOWN);
  }

  void improve() {
    slowdown = Math.max(slowdown - 1, 1);
  }

  /** How long this node waits where a healthy one waits {@code nanos}. */
  long stretch(long nanos) {
    return nanos * slowdown;
  }
}
