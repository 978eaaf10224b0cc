package io.apexkv.kernel;

/** The time of the input being handled. Components read it; only the kernel can set it. */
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
  }

  private long nowNanos;
  private long wallMillis;

  private KernelClock() {}

  /** Monotonic time; only differences mean something. */
  public long nowNanos() {
    return nowNanos;
  }

  /** The wall clock, which may jump. */
  public long wallMillis() {
    return wallMillis;
  }
}
