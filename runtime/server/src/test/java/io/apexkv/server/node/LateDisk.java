package io.apexkv.server.node;

import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.contract.DiskUnderTest.Completion;
import io.apexkv.server.disk.AsyncDisk;
import io.apexkv.server.disk.DiskBench;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A disk that does its work and keeps the completions of durable writes back while told to. */
final class LateDisk extends ForwardingDisk {

  private final Queue<Completion> kept = new ArrayDeque<>();
  private final Semaphore keptCompletions = new Semaphore(0);
  private volatile boolean late;

  LateDisk(AsyncDisk disk) {
    super(disk);
  }

  void late(boolean keepBack) {
    late = keepBack;
  }

  /** Waits until something was done and its completion kept back. */
  void awaitKept() throws InterruptedException {
    if (!keptCompletions.tryAcquire(30, TimeUnit.SECONDS)) {
      throw new AssertionError("the disk was not written");
    }
  }

  @Override
  public boolean hasCompletions() {
    return super.hasCompletions() || (!late && !kept.isEmpty());
  }

  @Override
  public void complete(Inputs kernel, long nowNanos) {
    Consumer<Completion> tell =
        one -> kernel.diskDone(nowNanos, one.ticket(), one.status(), one.buffer(), one.length());
    super.complete(
        DiskBench.taking(
            one -> {
              if (late) {
                kept.add(one);
                keptCompletions.release();
              } else {
                tell.accept(one);
              }
            }),
        nowNanos);
    while (!late && !kept.isEmpty()) {
      tell.accept(kept.remove());
    }
  }

  /** One that is late at the stop says so as one that hangs. */
  @Override
  public boolean mayStillWrite() {
    return late || super.mayStillWrite();
  }
}
