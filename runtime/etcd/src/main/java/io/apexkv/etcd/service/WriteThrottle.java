package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistorySender;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Backpressure for writes that store data: sends them only as fast as nodes and watches keep up.
 *
 * <p>A write that times out here is safely rejected, whereas a sent write that times out has an
 * unknown outcome. And watches get one page per round trip, while writers could add any amount.
 */
final class WriteThrottle {
  static final int MAX_IN_FLIGHT_BYTES = 8 << 20;

  /** The longest delay for lagging watches, because other clients may be the cause of the lag. */
  static final int TICKS_FOR_WATCHES = 5;

  static final int MAX_TICKS = 50;

  private static final Outcome REFUSAL =
      new Outcome.Failed("BUSY: values come faster than the nodes store them");

  private record QueuedWrite(
      ClientRequest request, Completion completion, LongSupplier millisLeft, long sinceTick) {}

  private final ArrayDeque<QueuedWrite> waiting = new ArrayDeque<>();
  private final HistorySender cluster;
  private final BooleanSupplier watchesLag;
  private long inFlightBytes;
  private long ticks;

  /** The sender must run its completions later, on the thread that calls this. */
  WriteThrottle(HistorySender cluster, BooleanSupplier watchesLag) {
    this.cluster = cluster;
    this.watchesLag = watchesLag;
  }

  /**
   * Queues a write. A cancelled write is not sent: it could overwrite its caller's next write. Nor
   * is one that has waited for three quarters of its time: under overload, every write would be
   * sent just before its deadline, and none would succeed.
   *
   * @param millisLeft until the caller's deadline; 0 once it has cancelled
   */
  void submit(ClientRequest request, Completion completion, LongSupplier millisLeft) {
    waiting.addLast(new QueuedWrite(request, completion, millisLeft, ticks));
    drain();
  }

  /** Refuses the writes that have waited too long. They were never sent. */
  void tick() {
    ticks++;
    while (!waiting.isEmpty() && ticksOfFirst() >= MAX_TICKS) {
      waiting.removeFirst().completion().completed(REFUSAL);
    }
    drain();
  }

  /** Sends queued writes up to the limits. Call it when the watches have advanced. */
  void drain() {
    while (!waiting.isEmpty()
        && inFlightBytes < MAX_IN_FLIGHT_BYTES
        && (ticksOfFirst() >= TICKS_FOR_WATCHES || !watchesLag.getAsBoolean())) {
      send(waiting.removeFirst());
    }
  }

  private long ticksOfFirst() {
    return ticks - waiting.getFirst().sinceTick();
  }

  private void send(QueuedWrite write) {
    long millisLeft = write.millisLeft().getAsLong();
    if (millisLeft <= 0) {
      return;
    }
    if (millisLeft < (ticks - write.sinceTick()) * ServiceContext.TICK_MILLIS / 3) {
      write.completion().completed(REFUSAL);
      return;
    }
    int bytes = write.request().bytes();
    inFlightBytes += bytes;
    cluster.submit(
        write.request(),
        outcome -> {
          inFlightBytes -= bytes;
          write.completion().completed(outcome);
          drain();
        });
  }
}
