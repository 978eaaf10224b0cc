package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.load.Target;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a system needs before a load: all keys, and before the first load requests of both kinds for
 * its JIT compilers.
 */
public final class Preparation {

  private static final int ATTEMPTS = 3;

  /**
   * From the first failure on. A node that just started refuses writes until its log is applied.
   */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The load whose keys the system has; null before the first one. */
  private @Nullable Load last;

  /**
   * Writes the keys of a load, unless the load before it had the same.
   *
   * @param target the system; asked for anew if something failed, since its leader may change
   * @return null, or what went wrong again and again for 15 s
   */
  public @Nullable String before(Load load, Supplier<Target> target, Consumer<String> progress)
      throws IOException {
    if (last != null && last.keys() == load.keys() && last.valueBytes() == load.valueBytes()) {
      return null;
    }
    long end = 0;
    for (int attempt = 1; true; attempt++) {
      String failed =
          last == null
              ? LoadRun.warmUp(target.get(), load, progress)
              : LoadRun.fill(target.get(), load.filling(0), progress);
      if (failed == null) {
        last = load;
        return null;
      }
      long now = System.nanoTime();
      end = attempt == 1 ? now + PATIENCE_NANOS : end;
      if (attempt >= ATTEMPTS && now - end > 0) {
        return failed;
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }
}
