package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistorySender;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Sends writes of values only as fast as the nodes and the watches take them.
 *
 * <p>A write that waits here too long is refused. One that is sent too late has an unknown outcome.
 * And watches get one page in a round trip, while writers could add any number in that time.
 */
final class ValueQueue {
  static final int MOST_SENT_BYTES = 8 << 20;

  /** A write waits no longer for watches, because other clients may be the cause of their lag. */
  static final int TICKS_FOR_WATCHES = 5;

  static final int MOST_TICKS = 50;

  private record Waiting(
      ClientRequest request,
      Completion completion,
      BooleanSupplier hasCallerLeft,
      long sinceTick) {}

  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private final HistorySender cluster;
  private final BooleanSupplier watchesLag;
  private long sentBytes;
  private long ticks;

  /** The sender must run its completions later, on the thread that calls this. */
  ValueQueue(HistorySender cluster, BooleanSupplier watchesLag) {
    this.cluster = cluster;
    this.watchesLag = watchesLag;
  }

  /**
   * A write is not sent after its caller has left, because it could undo that caller's next one.
   */
  void submit(ClientRequest request, Completion completion, BooleanSupplier hasCallerLeft) {
    waiting.addLast(new Waiting(request, completion, hasCallerLeft, ticks));
    goOn();
  }

  /** Refuses the writes that have waited too long. They were never sent. */
  void tick() {
    ticks++;
    while (!waiting.isEmpty() && ticksOfFirst() >= MOST_TICKS) {
      waiting
          .removeFirst()
          .completion()
          .completed(new Outcome.Failed("BUSY: values come faster than the nodes store them"));
    }
    goOn();
  }

  /** Sends what may go. Call it when the watches have got further. */
  void goOn() {
    while (!waiting.isEmpty()
        && sentBytes < MOST_SENT_BYTES
        && (ticksOfFirst() >= TICKS_FOR_WATCHES || !watchesLag.getAsBoolean())) {
      send(waiting.removeFirst());
    }
  }

  private long ticksOfFirst() {
    return ticks - waiting.getFirst().sinceTick();
  }

  private void send(Waiting write) {
    if (write.hasCallerLeft().getAsBoolean()) {
      return;
    }
    int bytes = write.request().bytes();
    sentBytes += bytes;
    cluster.submit(
        write.request(),
        outcome -> {
          sentBytes -= bytes;
          write.completion().completed(outcome);
          goOn();
        });
  }
}
