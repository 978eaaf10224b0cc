package io.apexkv.kernel;

/**
 * The time of the input being handled, which only the kernel can set. A job that yields also
 * requests its next turn here.
 */
public final class KernelClock {

  /** Write access to a clock. */
  public static final class Setter {
    private final KernelClock clock = new KernelClock();

    public KernelClock clock() {
      return clock;
    }

    /** See {@link Inputs#time}. */
    public void set(long nowNanos, long wallMillis) {
      clock.nowNanos = nowNanos;
      clock.wallMillis = wallMillis;
    }

    /** Starts a flush, which serves all requests so far. */
    public void beginFlush() {
      clock.isFlushRequested = false;
    }

    public boolean isFlushRequested() {
      return clock.isFlushRequested;
    }
  }

  private long nowNanos;
  private long wallMillis;
  private boolean isFlushRequested;

  private KernelClock() {}

  /** Monotonic time; only differences mean something. */
  public long nowNanos() {
    return nowNanos;
  }

  /** The wall clock, which may jump. */
  public long wallMillis() {
    return wallMillis;
  }

  /**
   * Makes the next flush follow at once. A job calls this when it stops with work left that waits
   * for no input. Otherwise it would resume only with the next heartbeat.
   */
  public void requestFlush() {
    isFlushRequested = true;
  }
}
