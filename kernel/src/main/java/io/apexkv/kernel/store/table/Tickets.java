package io.apexkv.kernel.store.table;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.LazyTicket;
import java.util.function.Consumer;

/** The tickets of one engine; see {@link Engine#prefetch}. */
final class Tickets {
  /** An engine that stands before this one may count its own from 1. */
  private long last = 1L << 62;

  private Engine.ReadyListener listener = ticket -> {};

  void onReady(Engine.ReadyListener newListener) {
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

  /** A ticket that completes when the queue runs what it is given here. */
  long after(Consumer<Runnable> queue) {
    long ticket = next();
    queue.accept(() -> complete(ticket));
    return ticket;
  }
}
