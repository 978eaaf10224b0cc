package io.apexkv.sim.mutants.random;

import com.sun.management.OperatingSystemMXBean;
import io.apexkv.sim.mutants.MutantLoader;
import io.apexkv.sim.mutants.SeedResult;
import io.apexkv.sim.world.Violation;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One simulation run that returns even if the kernel loops forever or exhausts the heap. */
final class BoundedRun {
  /** The failed check of a run that exceeded its loop iterations. */
  static final String TIMEOUT = "timeout";

  /** The failed check of a run that threw an {@link Error}, such as {@link OutOfMemoryError}. */
  static final String JVM_ERROR = "jvm-error";

  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  /** An error, so that the simulator does not report it as an exception of the kernel. */
  private static final class Abort extends Error {}

  private final long maxIterations;
  private final long deadlineCpuNanos;
  private long iterations;

  BoundedRun(long maxIterations, long deadlineCpuNanos) {
    this.maxIterations = maxIterations;
    this.deadlineCpuNanos = deadlineCpuNanos;
  }

  /** The CPU time of the process, including JIT compilation and garbage collection. */
  static long cpuNanos() {
    return SYSTEM.getProcessCpuTime();
  }

  /**
   * @param loader its classes must have passed the {@link LoopInstrumenter}
   * @return empty if the CPU deadline came first
   */
  Optional<SeedResult> run(MutantLoader loader, TestPlan plan) {
    @SuppressWarnings("unchecked") // the loader has its own LoopCounter class
    Consumer<Runnable> counter =
        (Consumer<Runnable>) loader.newInstance(LoopCounter.class.getName());
    counter.accept(this::checkBounds);
    try {
      return Optional.of(loader.runner().runScenario(plan.name(), plan.text(), Set.of()));
    } catch (Abort abort) {
      return iterations > maxIterations
          ? failure(TIMEOUT, "more than " + maxIterations + " loop iterations")
          : Optional.empty();
    } catch (VirtualMachineError
        | ExceptionInInitializerError
        | NoClassDefFoundError
        | AssertionError error) {
      return failure(JVM_ERROR, error.toString());
    } catch (RuntimeException duringSetup) {
      return failure(Violation.of(duringSetup).check(), duringSetup.toString());
    } finally {
      counter.accept(() -> {});
    }
  }

  /** Loop iterations so far: a measure of work that does not depend on the machine. */
  long iterations() {
    return iterations;
  }

  private void checkBounds() {
    iterations += LoopCounter.INTERVAL;
    if (iterations > maxIterations || cpuNanos() >= deadlineCpuNanos) {
      throw new Abort();
    }
  }

  private static Optional<SeedResult> failure(String check, String message) {
    return Optional.of(new SeedResult(0, check, message, 0));
  }
}
