package io.apexkv.client;

import io.apexkv.kernel.base.Nullable;
import java.lang.System.Logger.Level;

/**
 * The client's logger. It is looked up on use, because logging is slow to initialize, and a static
 * initializer that has run out of heap fails permanently.
 */
final class ClientLog {
  private ClientLog() {}

  static void debug(String message) {
    log(Level.DEBUG, message, null);
  }

  static void warn(String message, @Nullable Throwable cause) {
    log(Level.WARNING, message, cause);
  }

  private static void log(Level level, String message, @Nullable Throwable cause) {
    try {
      System.getLogger("io.apexkv.client").log(level, message, cause);
    } catch (RuntimeException | Error ignored) {
      // The application's broken logging must not stop the client.
    }
  }
}
