package io.apexkv.sim.mutants;

/**
 * The result of a seed. Both sides of a {@link MutantLoader} share this class.
 *
 * @param seed which
 * @param failedCheck the name of the check that ended it; empty if all passed
 * @param message what the check saw; empty if all passed
 * @param traceHash of all inputs and effects
 */
public record SeedResult(long seed, String failedCheck, String message, long traceHash) {

  /** Whether no check failed. */
  public boolean passed() {
    return failedCheck.isEmpty();
  }
}
