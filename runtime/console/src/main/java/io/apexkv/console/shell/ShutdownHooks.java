package io.apexkv.console.shell;

/** Deregisters JVM shutdown hooks, which races with SIGINT and SIGTERM. */
public final class ShutdownHooks {
  private ShutdownHooks() {}

  /** Returns false if the JVM is already exiting, so that the hook runs anyway. */
  public static boolean remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
      return true;
    } catch (IllegalStateException exiting) {
      return false;
    }
  }
}
