package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.base.Prng;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Keeps one uniformly sampled message of each kind (reservoir sampling). */
final class Reservoir<T> {
  private final Prng prng;
  private final Map<Integer, T> samples = new TreeMap<>();
  private final Map<Integer, Long> seen = new TreeMap<>();

  Reservoir(Prng prng) {
    this.prng = prng;
  }

  void offer(int kind, Supplier<T> message) {
    if (prng.below(seen.merge(kind, 1L, Long::sum)) == 0) {
      samples.put(kind, message.get());
    }
  }

  List<T> samples() {
    return List.copyOf(samples.values());
  }
}
