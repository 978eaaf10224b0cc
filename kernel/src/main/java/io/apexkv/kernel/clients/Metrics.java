package io.apexkv.kernel.clients;

import io.apexkv.kernel.KernelClock;

/**
 * Counts and latencies of the requests that this node served as leader, for METRICS and DESCRIBE.
 */
public final class Metrics {
  private final Histogram gets = new Histogram();
  private final Histogram puts = new Histogram();

  private final KernelClock clock;

  Metrics(KernelClock clock) {
    this.clock = clock;
  }

  public void got(Request read) {
    gets.record(clock.nowNanos() - read.startedNanos);
  }

  /** A PUT, DEL or CAS was answered, with or without a session. */
  public void put(Request write) {
    puts.record(clock.nowNanos() - write.startedNanos);
  }

  public long gets() {
    return gets.total();
  }

  public long puts() {
    return puts.total();
  }

  public long p99GetMicros() {
    return gets.percentileMicros(990);
  }

  public long p99PutMicros() {
    return puts.percentileMicros(990);
  }

  void audit() {
    gets.audit();
    puts.audit();
  }
}
