package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Shares a costly result for a moment, so that many callers cause no more work than one. */
final class BrieflyKept<T> implements Supplier<T> {

  private static final long KEPT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Supplier<T> maker;
  private @Nullable T made;
  private long madeNanos;

  BrieflyKept(Supplier<T> maker) {
    this.maker = maker;
  }

  @Override
  public synchronized T get() {
    if (made == null || System.nanoTime() - madeNanos > KEPT_NANOS) {
      made = maker.get();
      madeNanos = System.nanoTime();
    }
    return made;
  }
}
