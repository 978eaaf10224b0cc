package io.apexkv.sim.mutants;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The probe arrays of instrumented classes. Each {@link MutantLoader} defines its own copy. */
public final class ProbeArrays implements Supplier<Map<String, boolean[]>> {
  private static final Map<String, boolean[]> BY_CLASS = new ConcurrentHashMap<>();

  /** Called by an instrumented class when it first runs, and again after each redefinition. */
  public static boolean[] register(String className, int count) {
    return BY_CLASS.merge(
        className, new boolean[count], (old, created) -> old.length == count ? old : created);
  }

  @Override
  public Map<String, boolean[]> get() {
    return BY_CLASS;
  }
}
