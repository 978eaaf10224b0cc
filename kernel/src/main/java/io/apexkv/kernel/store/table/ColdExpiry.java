package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Cursor;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.ValueRef;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Finds the key of a group that expires next, in memory or in tables. Between entries it passes
 * outdated heads, so that no entry has to wait for many of them.
 */
final class ColdExpiry implements Engine.ReadCallback {

  /** Nobody tells it when a write outdates the first head. */
  private static final long RECHECK_NANOS = 1_000_000_000;

  private static final long ANY_TIME = Items.NEVER - 1;

  private final Knobs knobs;
  private final TieredEngine engine;
  private final ColdAccess cold;

  private final ListFronts fronts;
  private final ValueRef item = new ValueRef();
  private final Consumer<ValueRef> prefetch;

  /** An entry waits with it for a piece of a list. */
  private final LazyTicket ticket;

  /** The front whose key is being looked for between entries, and where it stood. */
  private @Nullable ListFront checked;

  private int checkedAt;
  private boolean isBehindOutdated;
  private boolean hasNews;
  private long recheckAtNanos = Long.MIN_VALUE;

  ColdExpiry(TieredEngine engine, ColdAccess cold, BlockReads reads, Tickets tickets) {
    knobs = reads.knobs();
    this.engine = engine;
    this.cold = cold;
    prefetch = cold::readAhead;

    ticket = tickets.lazy();
    fronts = new ListFronts(engine.tables(), reads, this::hasRead);
  }

  ListFronts fronts() {
    return fronts;
  }

  /** As {@link DiskTier#dueKeys}. */
  Cursor walk(long dueMillis) {
    return new Cursor() {
      private final ValueRef first = new ValueRef();
      private long awaited;

      @Override
      public State peek() {
        awaited = pinFirstDue(dueMillis);
        return awaited != Engine.READY
            ? State.WAIT
            : firstDue(dueMillis, first) ? State.ITEM : State.END;
      }

      @Override
      public ValueRef item() {
        return first;
      }

      @Override
      public void advance() {
        cold.unpin();
      }

      @Override
      public long suspend() {
        return awaited;
      }
    };
  }

  private long pinFirstDue(long dueMillis) {
    for (ListFront front = fronts.first(dueMillis);
        front != null;
        front = fronts.first(dueMillis)) {
      if (!front.hasHead()) {
        return awaitPiece(front, dueMillis);
      }
      ValueRef head = front.head();
      if (isMemoryFirst(head)) {
        break;
      }
      long pinned = cold.pin(head);
      if (pinned != Engine.READY) {
        fronts.readAhead(dueMillis, prefetch);
        return pinned;
      }
      if (front.standsFor(cold.get(head, item) ? item : null)) {
        break;
      }
      fronts.pass(front);
      cold.unpin();
    }
    return Engine.READY;
  }

  private long awaitPiece(ListFront front, long dueMillis) {
    if (front.hasFailed) {
      cold.block();
    }
    fronts.readAhead(dueMillis, prefetch);
    return ticket.take();
  }

  private void hasRead() {
    hasNews = true;
    ticket.complete();
  }

  private boolean firstDue(long dueMillis, ValueRef first) {
    ListFront front = fronts.first(dueMillis);
    boolean isFound =
        (front != null && !isMemoryFirst(front.head()))
            ? cold.get(front.head(), item)
            : engine.memtable().firstToExpire(item);
    first.set(item);
    return isFound && first.expiresAtMillis() <= dueMillis;
  }

  private boolean isMemoryFirst(ValueRef head) {
    return engine.memtable().firstToExpire(item) && item.compareExpiry(head) <= 0;
  }

  // Between entries.

  /** Passes outdated heads; returns whether it has more to do at once. */
  boolean flush(long nowNanos) {
    if (checked != null || (!hasNews && nowNanos < recheckAtNanos) || engine.tables().isVoid()) {
      return false;
    }
    recheckAtNanos = nowNanos + RECHECK_NANOS;
    hasNews = true;
    for (int i = 0; hasNews && knobs.allows(Knob.EXPIRY_CHECK_KEYS, i); i++) {
      hasNews = false;
      ListFront front = fronts.first(ANY_TIME);
      if (front != null && front.hasHead()) {
        check(front);
      }
    }
    return hasNews;
  }

  private void check(ListFront front) {
    checked = front;
    checkedAt = front.at();
    ValueRef head = front.head();
    if (!cold.isCold(engine.hash(head), head.buffer(), head.keyOffset(), head.keyLength())) {
      found(0, cold.get(head, item) ? item : null);
      return;
    }
    cold.read(head.buffer(), head.keyOffset(), head.keyLength(), Long.MIN_VALUE, this, 0);
    if (checked != null && isBehindOutdated) {
      fronts.readAhead(ANY_TIME, prefetch);
    }
  }

  @Override
  public void found(int cookie, @Nullable ValueRef present) {
    ListFront front = Objects.requireNonNull(checked);
    checked = null;
    isBehindOutdated = front.at() == checkedAt && !front.standsFor(present);
    if (isBehindOutdated) {
      fronts.pass(front);
      hasNews = true;
    }
  }

  @Override
  public void failed(int cookie) {
    checked = null;
  }
}
