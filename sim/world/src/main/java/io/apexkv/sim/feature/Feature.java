package io.apexkv.sim.feature;

/**
 * The workload and checks for one product feature in a simulation run. Its constructor {@linkplain
 * RunContext#add adds its clients} to the run, and its observers to the world.
 *
 * <p>A run calls the methods in declaration order, each on all features before the next. Any method
 * may advance simulated time, and may throw a violation.
 */
public interface Feature {

  /** The feature's name in reports, which is its package name. */
  default String name() {
    String inPackage = getClass().getPackageName();
    return inPackage.substring(inPackage.lastIndexOf('.') + 1);
  }

  /** Called before the clients start. */
  default void prepare() {}

  /** Called after the faults. When it returns, the core (the healed nodes) must serve clients. */
  default void recover() {}

  /** Called after the clients stop. When it returns, they read their keys for the last time. */
  default void steady() {}

  /** Waits, with a timeout, for the state that the healed cluster must eventually reach. */
  default void settle() {}

  /** Checks the responses that clients received. */
  default void verify() {}

  /** How many reads, or else writes, were acknowledged; for the report. */
  default long acknowledged(boolean areReads) {
    return 0;
  }
}
