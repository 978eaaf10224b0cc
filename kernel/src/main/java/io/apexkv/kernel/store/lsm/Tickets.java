package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Keys;
import io.apexkv.kernel.store.LazyTicket;
import java.util.function.Consumer;

/**
 * Issues and completes the tickets with which callers wait for I/O; see {@link Engine#prefetch}.
 */
final class Tickets {
  /** Starts high, because a wrapping engine may count its own tickets from 1. */
  private long last = 1L << 62;

  private Keys.ReadyListener listener = ticket -> {};

  void onReady(Keys.ReadyListener newListener) {
    listener = newListener;
  }

  private long next() {
    return ++last;
  }

  private void complete(long ticket) {
    listener.ready(ticket);
  }

  LazyTicket lazy() {
    return new LazyTicket(this::next, this::complete);
  }

  /** A ticket that completes when the queue runs its task. */
  long after(Consumer<Runnable> queue) {
    long ticket = next();
    queue.accept(() -> complete(ticket));
    return ticket;
  }
}
