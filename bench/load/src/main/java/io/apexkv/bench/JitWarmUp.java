package io.apexkv.bench;

import io.apexkv.bench.load.CpuMeter;
import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.Target;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Repeats a load until the servers' JIT compilers are nearly idle. After a fixed time on a slow
 * machine, they would still take the cores from the measurement.
 */
final class JitWarmUp {

  /** Compilers count as idle below this share of one core, all servers together. */
  private static final double IDLE_SHARE = 0.1;

  private static final int IDLE_ROUNDS = 2;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(90);

  /** Runs the load for a few seconds. */
  @FunctionalInterface
  interface Round {
    Measurement run() throws IOException;
  }

  private JitWarmUp() {}

  static void run(Target target, Round round) throws IOException {
    List<Long> pids = target.servers().stream().map(Target.Server::pid).toList();
    run(() -> pids.stream().mapToLong(CpuMeter::compilerNanosOf).sum(), round);
  }

  static void run(LongSupplier compilerNanos, Round round) throws IOException {
    long elapsedNanos = 0;
    int idleRounds = 0;
    while (idleRounds < IDLE_ROUNDS && elapsedNanos < TIMEOUT_NANOS) {
      long beforeNanos = compilerNanos.getAsLong();
      long roundNanos = round.run().nanos();
      long afterNanos = compilerNanos.getAsLong(); // 0 if the system does not report it
      boolean isIdle = afterNanos > 0 && afterNanos - beforeNanos < IDLE_SHARE * roundNanos;
      idleRounds = isIdle ? idleRounds + 1 : 0;
      elapsedNanos += roundNanos;
    }
  }
}
