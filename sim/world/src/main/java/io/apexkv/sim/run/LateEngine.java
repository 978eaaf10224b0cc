package io.apexkv.sim.run;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ForwardingEngine;
import io.apexkv.sim.world.Lateness;
import java.nio.ByteBuffer;

/**
 * A storage engine that sometimes does not have a key at hand and answers later, in any order, as
 * an engine on a disk would. So no kernel code can rely on immediate answers. The answers come from
 * another engine.
 */
final class LateEngine extends ForwardingEngine {

  private final Lateness lateness;

  /** Tickets and when they are due, in the order of asking. */
  private final LongQueue tickets = new LongQueue();

  private final LongQueue dueNanos = new LongQueue();

  private @Nullable ReadyListener listener;
  private long asked;
  private long nowNanos;

  LateEngine(Engine engine, Lateness lateness) {
    super(engine);
    this.lateness = lateness;
  }

  @Override
  public void onReady(ReadyListener newListener) {
    listener = newListener;
    super.onReady(newListener);
  }

  @Override
  public long prefetch(ByteBuffer key, int keyOffset, int keyLength) {
    asked++;
    long late = lateness.delayNanos(Bytes.hash64(key, keyOffset, keyLength, 0), asked);
    if (late == 0 || mayWait()) { // tables are late by themselves

      return super.prefetch(key, keyOffset, keyLength);
    }
    tickets.addLast(asked);
    dueNanos.addLast(nowNanos + late);
    return asked;
  }

  /** Completes what is due. */
  void time(long now) {
    nowNanos = now;
    for (int left = tickets.size(); left > 0; left--) {
      long ticket = tickets.removeFirst();
      long due = dueNanos.removeFirst();
      ReadyListener to = listener;
      if (due <= now && to != null) {
        to.ready(ticket);
      } else {
        tickets.addLast(ticket);
        dueNanos.addLast(due);
      }
    }
  }

  /** When {@link #time} has something to complete; {@link Long#MAX_VALUE} if never. */
  long nextDeadlineNanos() {
    long next = Long.MAX_VALUE;
    for (int i = 0; i < dueNanos.size(); i++) {
      next = Math.min(next, dueNanos.get(i));
    }
    return next;
  }
}
