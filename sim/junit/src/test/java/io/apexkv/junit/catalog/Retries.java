package io.apexkv.junit.catalog;

import io.apexkv.client.ApexException;
import java.util.function.Supplier;

/** The retry loop that applications put around a request. */
public final class Retries {
  private Retries() {}

  public static <T> T get(Supplier<T> request) {
    while (true) {
      try {
        return request.get();
      } catch (ApexException unavailable) {
        // try again
      }
    }
  }

  public static void run(Runnable request) {
    boolean _ =
        get(
            () -> {
              request.run();
              return true;
            });
  }
}
