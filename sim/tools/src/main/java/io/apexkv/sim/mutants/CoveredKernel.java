package io.apexkv.sim.mutants;

import java.util.BitSet;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A simulator whose kernel records its code coverage, in a class loader of its own. Probes are
 * static, so concurrent runs need one instance each.
 */
public final class CoveredKernel {
  private final KernelProbes probes = KernelProbes.get();
  private final MutantLoader loader;
  private final Map<String, boolean[]> arrays;

  /** Static initializers run only once, so their probes count for every run. */
  private final BitSet initializers = new BitSet();

  /** Loads the unmodified kernel. */
  public CoveredKernel() {
    this(new MutantLoader(Map.of(), KernelProbes.get()::instrumentBranches));
  }

  /** Uses a loader whose transformer applies {@link KernelProbes#instrument}. */
  @SuppressWarnings("unchecked") // the loader has its own ProbeArrays class
  public CoveredKernel(MutantLoader loader) {
    this.loader = loader;
    arrays =
        ((Supplier<Map<String, boolean[]>>) loader.newInstance(ProbeArrays.class.getName())).get();
    for (String name : probes.classNames()) {
      try {
        Class.forName(name, true, loader);
      } catch (ClassNotFoundException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
    initializers.or(takeProbes());
  }

  /** Provides the runners whose coverage is recorded. */
  public MutantLoader loader() {
    return loader;
  }

  /** The {@linkplain KernelProbes probes} that were hit since the last call. */
  public BitSet takeProbes() {
    BitSet hit = (BitSet) initializers.clone();
    arrays.forEach((name, hits) -> probes.drain(name, hits, hit));
    return hit;
  }
}
