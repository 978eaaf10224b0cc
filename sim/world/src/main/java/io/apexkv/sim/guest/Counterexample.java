package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;

/**
 * A run of a {@link Simulation} has failed. The message is the whole report. If your code threw
 * something, that is the cause.
 */
public final class Counterexample extends AssertionError {

  private static final long serialVersionUID = 1;

  private final long seed;
  private final String check;
  private final String plan;
  private final transient Path page;

  Counterexample(
      String report, @Nullable Throwable cause, long seed, String check, String plan, Path page) {
    super(report, cause);
    this.seed = seed;
    this.check = check;
    this.plan = plan;
    this.page = page;
  }

  /** The seed that failed. */
  public long seed() {
    return seed;
  }

  /** The name of the check that failed. */
  public String check() {
    return check;
  }

  /** The smallest plan that fails this check, for {@link Simulation#replay}. */
  public String plan() {
    return plan;
  }

  /** The HTML page of the run of that plan. */
  public Path page() {
    return page;
  }
}
