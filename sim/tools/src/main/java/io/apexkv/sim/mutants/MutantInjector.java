package io.apexkv.sim.mutants;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Provides mutated kernels for mutation testing, one mutant at a time. */
public final class MutantInjector {

  private final MutantCompiler compiler;
  private final MutantLoader.Transformer transformer;

  /** Empty if this JVM can't redefine loaded classes. */
  private final Optional<HotSwapKernel> warm;

  public MutantInjector(MutantCompiler compiler) {
    this(compiler, MutantLoader.Transformer.NONE);
  }

  /** An injector that rewrites all classes, mutated or not. */
  public MutantInjector(MutantCompiler compiler, MutantLoader.Transformer transformer) {
    this.compiler = compiler;
    this.transformer = transformer;
    warm =
        RedefinitionAgent.find()
            .map(instrumentation -> new HotSwapKernel(instrumentation, compiler, transformer));
  }

  /**
   * Compiles edits.
   *
   * @return supplies the mutated kernel. It may redefine the previously supplied kernel, which must
   *     no longer be running
   */
  public Supplier<MutantLoader> prepare(List<Edit> edits, boolean withoutAssertions) {
    Map<String, byte[]> classes = compiler.compile(edits, false);
    List<MutantLoader> own = new ArrayList<>();
    return () -> {
      if (own.isEmpty()) {
        if (warm.isPresent() && warm.get().plant(classes, withoutAssertions)) {
          return warm.get().loader();
        }
        own.add(withoutAssertions ? isolated(edits, true) : new MutantLoader(classes, transformer));
      }
      return own.getFirst();
    };
  }

  /** A kernel with edits, in a loader of its own. */
  MutantLoader isolated(List<Edit> edits, boolean withoutAssertions) {
    return new MutantLoader(compiler.compile(edits, withoutAssertions), transformer);
  }

  /** A kernel with these class files, in a loader of its own. */
  public MutantLoader isolated(Map<String, byte[]> classes) {
    return new MutantLoader(classes, transformer);
  }

  /** A kernel with these class files. It may redefine the previously supplied kernel. */
  public MutantLoader load(Map<String, byte[]> classes) {
    return warm.isPresent() && warm.get().plant(classes, false)
        ? warm.get().loader()
        : isolated(classes);
  }
}
