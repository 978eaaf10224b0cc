package io.apexkv.sim.mutants.random;

import java.util.function.Consumer;

/**
 * Counts the loop iterations of instrumented classes, and calls a listener at intervals. Each class
 * loader defines its own copy, so the listener is set through an interface of the JDK.
 */
public final class LoopCounter implements Consumer<Runnable> {
  static final int INTERVAL = 1 << 14;

  private static Runnable listener = () -> {};
  private static int iterations;

  /** Called before each backward jump. */
  public static void count() {
    if (++iterations == INTERVAL) {
      iterations = 0;
      listener.run();
    }
  }

  @Override
  public void accept(Runnable newListener) {
    listener = newListener;
    iterations = 0;
  }
}
