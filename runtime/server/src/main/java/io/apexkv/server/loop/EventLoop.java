package io.apexkv.server.loop;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.disk.AsyncDisk;
import io.apexkv.server.disk.FreeSpaceMonitor;
import io.apexkv.server.meter.StageTimes.Stage;
import io.apexkv.server.net.ServerTransport;
import java.io.IOException;
import java.nio.channels.ClosedSelectorException;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One thread that drives one kernel, batch by batch, by the host's rules of {@code
 * docs/internals/contract.md}: first it reads everything that is ready, then it reads the clock
 * once, then it tells the kernel and flushes it, and only then it writes.
 *
 * <p>It sleeps for one heartbeat interval at most. So a longer time between two batches shows that
 * the node could not listen, and the kernel is told that it has {@linkplain Inputs#missed missed}
 * the rest. Each batch still counts, so that a node that is always busy notices a silent leader.
 */
public final class EventLoop {

  /**
   * How long a drained node goes on refusing requests, so that clients hear of the stop and turn to
   * other nodes. A write that meets the closing connection instead has an unknown outcome, and
   * nobody repeats that in a quorum keyspace.
   */
  private static final long NOTICE_NANOS = 100_000_000;

  private final Inputs kernel;
  private final RuntimeHost host;
  private final ServerTransport transport;
  private final AsyncDisk disk;
  private final Clock clock;
  private final long heartbeatNanos;
  private final long drainNanos;
  private final BooleanSupplier otherWork = this::hasOtherWork;

  /** The time of the last batch. */
  private long batchNanos;

  private volatile boolean stopAsked;
  private final Set<AdminOrder> bootOrders = EnumSet.noneOf(AdminOrder.class);
  private @Nullable FreeSpaceMonitor freeSpace;
  private boolean draining;
  private boolean wasDrained;
  private long drainUntilNanos;

  /**
   * @param drainNanos how long a stop waits for pending requests at most
   */
  public EventLoop(
      Inputs kernel,
      RuntimeHost host,
      ServerTransport transport,
      AsyncDisk disk,
      Clock clock,
      Timing timing,
      long drainNanos) {
    this.kernel = kernel;
    this.host = host;
    this.transport = transport;
    this.disk = disk;
    this.clock = clock;
    heartbeatNanos = timing.heartbeatNanos();
    this.drainNanos = drainNanos;
  }

  /** Before {@link #run}: the kernel gets this order directly after its boot. */
  public void orderAtBoot(AdminOrder order) {
    bootOrders.add(order);
  }

  /** Before {@link #run}: the kernel gets the readings of this watch, which ends with the loop. */
  public void tell(FreeSpaceMonitor watch) {
    freeSpace = watch;
  }

  /** Asks for a clean stop; from any thread. */
  public void stop() {
    stopAsked = true;
    transport.wake();
  }

  /** Runs until a stop or a halt, and then closes disk and connections. Never throws. */
  public Ending run() {
    Ending ending;
    try {
      ending = runBatches();
    } catch (Throwable broken) {
      ending = new Ending.Broken(broken);
    }
    close();
    return ending;
  }

  /** Closes disk and connections. It may be repeated if it has thrown. */
  public void close() {
    try {
      transport.close(); // first, because nobody reads what clients send from now on
    } catch (IOException | ClosedSelectorException alreadyBroken) {
      // The process ends; the system closes what is left.
    }
    disk.close();
    if (freeSpace != null) {
      freeSpace.close();
    }
  }

  private Ending runBatches() throws IOException {
    if (freeSpace != null) {
      freeSpace.start();
    }
    kernel.booted(clock.nowNanos(), clock.wallMillis());
    bootOrders.forEach(order -> kernel.admin(clock.nowNanos(), order));
    flush(clock.nowNanos());
    while (host.halted() == null) {
      long now = runBatch();
      if (draining && !wasDrained && isDrained()) {
        wasDrained = true;
        drainUntilNanos = clock.nowNanos() + NOTICE_NANOS; // the batch may have taken long
      }
      if (draining && now - drainUntilNanos >= 0) {
        return new Ending.Stopped(wasDrained);
      }
    }
    return host.halted();
  }

  /** Returns its time. */
  private long runBatch() throws IOException {
    transport.receive(deadlineNanos(), clock.nowNanos(), otherWork);
    long now = clock.nowNanos(); // not before: leases rest on it
    kernel.time(now, clock.wallMillis());
    long missedNanos = now - batchNanos - heartbeatNanos * 3 / 2;
    if (missedNanos > 0) {
      kernel.missed(now, missedNanos);
    }
    if (stopAsked && !draining) {
      drain(now);
    }
    transport.deliver(kernel, now);
    if (freeSpace != null) {
      freeSpace.report(kernel, now);
    }
    disk.complete(kernel, now);
    flush(now);
    return now;
  }

  private void flush(long now) {
    batchNanos = now;
    long deliveredNanos = endStage(Stage.LOOP_INPUT, now);
    kernel.flush(now);
    long flushedNanos = endStage(Stage.LOOP_FLUSH, deliveredNanos);
    if (host.halted() != null) {
      return;
    }
    disk.begin();
    transport.transmit(kernel);
    endStage(Stage.LOOP_OUTPUT, flushedNanos);
  }

  /** Returns the time at which the next stage begins. */
  private long endStage(Stage stage, long beganNanos) {
    long endedNanos = clock.nowNanos();
    host.stages().record(stage, endedNanos - beganNanos);
    return endedNanos;
  }

  private void drain(long now) throws IOException {
    draining = true;
    drainUntilNanos = now + drainNanos;
    transport.stopAccepting();
    kernel.admin(now, AdminOrder.DRAIN);
  }

  /** Nothing is owed to anybody: while the kernel recovers, nothing can be pending. */
  private boolean isDrained() {
    return (host.isDrained() || kernel.bootId() == 0) && transport.isWritten();
  }

  private long deadlineNanos() {
    long deadline = Math.min(kernel.nextDeadlineNanos(), batchNanos + heartbeatNanos);
    return draining ? Math.min(deadline, drainUntilNanos) : deadline;
  }

  private boolean hasOtherWork() {
    return disk.hasCompletions() || (stopAsked && !draining);
  }
}
