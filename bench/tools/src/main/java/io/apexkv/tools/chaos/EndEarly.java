package io.apexkv.tools.chaos;

import io.apexkv.kernel.base.Nullable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jline.utils.Signals;

/**
 * Lets Ctrl-C (or SIGTERM) end a run early instead of the process, so that there is still a
 * verdict. Another one a second later ends the process.
 */
final class EndEarly implements AutoCloseable {

  private static final int INTERRUPTED = 130; // what shells say of SIGINT

  /** The program {@code timeout} sends each signal twice: to the process and to its group. */
  private static final long ONE_SIGNAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Object interrupt;
  private final Object terminate;

  /**
   * @param early called at the first signal
   * @param atOnce called before a later one ends the process
   */
  EndEarly(Runnable early, Runnable atOnce) {
    AtomicReference<@Nullable Long> firstNanos = new AtomicReference<>();
    Runnable handler =
        () -> {
          long now = System.nanoTime();
          Long first = firstNanos.compareAndExchange(null, now);
          if (first == null) {
            early.run();
          } else if (now - first > ONE_SIGNAL_NANOS) {
            atOnce.run();
            Runtime.getRuntime().halt(INTERRUPTED);
          }
        };
    interrupt = Signals.register("INT", handler);
    terminate = Signals.register("TERM", handler);
  }

  @Override
  public void close() {
    Signals.unregister("INT", interrupt);
    Signals.unregister("TERM", terminate);
  }
}
