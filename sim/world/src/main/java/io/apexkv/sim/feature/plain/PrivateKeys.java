package io.apexkv.sim.feature.plain;

import io.apexkv.sim.plan.Workload;

/** Gives out keys that nobody else uses. */
final class PrivateKeys {

  private int next;

  /** Keys behind those that all clients share. */
  PrivateKeys(Workload workload) {
    next = workload.keys();
  }

  /** A key that was never used. */
  int next() {
    return next++;
  }

  /** One more than the greatest key so far. */
  int end() {
    return next;
  }
}
