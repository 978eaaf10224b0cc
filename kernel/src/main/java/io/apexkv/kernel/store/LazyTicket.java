package io.apexkv.kernel.store;

import java.util.function.LongSupplier;

/** A completion ticket that is issued only if a caller has to wait; see {@link Engine#prefetch}. */
public final class LazyTicket {

  private final LongSupplier next;
  private final Keys.ReadyListener listener;
  private long ticket = Engine.READY;

  public LazyTicket(LongSupplier next, Keys.ReadyListener listener) {
    this.next = next;
    this.listener = listener;
  }

  /** Returns the same ticket until {@link #complete}. */
  public long take() {
    ticket = ticket == Engine.READY ? next.getAsLong() : ticket;
    return ticket;
  }

  /** Ends the wait, if there is one. */
  public void complete() {
    long taken = ticket;
    ticket = Engine.READY;
    if (taken != Engine.READY) {
      listener.ready(taken);
    }
  }
}
