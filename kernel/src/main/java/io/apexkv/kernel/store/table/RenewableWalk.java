package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Cursor;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.ValueRef;
import java.util.Iterator;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Walks through leased keys and locks in the order of expiry. All keys of a lease expire together,
 * so the lists of the tables have them side by side.
 *
 * <p>It collects some heads at a time, from the memtable and the runs of one moment. So it misses
 * no key that leaves memory meanwhile.
 */
final class RenewableWalk implements Cursor, Engine.IndexVisitor {

  /** See {@link DiskTier#renewables}. */
  record Wanted(long lease, long fromMillis, long toMillis) {}

  private static final int KEYS_AHEAD = 128;

  private final Knobs knobs;
  private final TieredEngine engine;
  private final ColdAccess cold;
  private final Readers readers;
  private final LazyTicket ticket;
  private final Wanted wanted;
  private final ValueRef item = new ValueRef();
  private final TreeSet<ValueRef> heads = new TreeSet<>(ValueRef::compareExpiry);

  /** The last head that was taken. */
  private @Nullable ValueRef last;

  /** Whether more heads may follow these. */
  private boolean isCut = true;

  private boolean isReading;

  private int keysAhead;
  private long awaited;

  RenewableWalk(
      TieredEngine engine, ColdAccess cold, Readers readers, Tickets tickets, Wanted wanted) {
    knobs = readers.reads().knobs();
    this.engine = engine;
    this.cold = cold;
    this.readers = readers;
    ticket = tickets.lazy();
    this.wanted = wanted;
  }

  @Override
  public State peek() {
    awaited = pinNext();
    return awaited != Engine.READY ? State.WAIT : heads.isEmpty() ? State.END : State.ITEM;
  }

  private long pinNext() {
    while (!isReading && (isCut || !heads.isEmpty())) {
      if (heads.isEmpty()) {
        collect();
        continue;
      }
      long pinned = cold.pin(heads.first());
      if (pinned != Engine.READY) {
        readAhead();
        return pinned;
      }
      if (cold.get(heads.first(), item) && isPresent(heads.first())) {
        break;
      }
      advance();
    }
    return isReading ? ticket.take() : Engine.READY;
  }

  private boolean isPresent(ValueRef head) {
    return item.compareExpiry(head) == 0 && isOfLease(item) && item.isRenewable();
  }

  private boolean isOfLease(ValueRef of) {
    return wanted.lease() == Items.NO_LEASE || of.lease() == wanted.lease();
  }

  private void readAhead() {
    if (keysAhead < KEYS_AHEAD / 2) {
      keysAhead = 0;
      for (Iterator<ValueRef> next = heads.iterator(); next.hasNext() && keysAhead < KEYS_AHEAD; ) {
        cold.readAhead(next.next());
        keysAhead++;
      }
    }
  }

  @Override
  public ValueRef item() {
    return item;
  }

  @Override
  public long suspend() {
    return awaited;
  }

  @Override
  public void advance() {
    last = heads.removeFirst();
    keysAhead--;
    cold.unpin();
  }

  private void collect() {
    isCut = false;
    MemoryEngine memtable = engine.memtable();
    boolean isLease = wanted.lease() != Items.NO_LEASE;
    boolean hasItem;
    if (isLease || last == null) {
      hasItem =
          isLease ? memtable.firstOfLease(wanted.lease(), item) : memtable.firstRenewable(item);
    } else {
      item.set(last);
      hasItem = memtable.nextRenewable(item);
    }
    while (hasItem && (isLease || place(item) <= 0)) {
      if (place(item) == 0) {
        add(item);
      }
      hasItem = isLease ? memtable.nextOfLease(item) : memtable.nextRenewable(item);
    }
    isReading = true;
    Predicate<TableList> mayHave =
        list -> list.mayHaveRenewables(wanted.fromMillis(), wanted.toMillis());
    new ListsRead(readers, engine.tables().runs(), mayHave, false, this).goOn();
  }

  @Override
  public int place(ValueRef head) {
    if (head.expiresAtMillis() < wanted.fromMillis()
        || (last != null && head.compareExpiry(last) <= 0)) {
      return -1;
    }
    boolean isBehind = isCut && head.compareExpiry(heads.last()) > 0;
    return isBehind || head.expiresAtMillis() > wanted.toMillis() ? 1 : 0;
  }

  @Override
  public void take(ValueRef head) {
    if (TableList.isRenewable(head) && isOfLease(head)) {
      add(head);
    }
  }

  private void add(ValueRef of) {
    GrowingBuffer bytes = new GrowingBuffer();
    bytes.addWithoutValue(of);
    ValueRef head = new ValueRef();
    head.set(bytes.buffer(), 0);
    heads.add(head);
    if (!knobs.allows(Knob.LEASE_BATCH_KEYS, heads.size() - 1L)) {
      heads.removeLast();
      isCut = true;
    }
  }

  /** If a table is damaged, the entry waits until the state is replaced. */
  @Override
  public void end(boolean isWhole) {
    isReading = !isWhole;
    if (!isWhole) {
      cold.block();
    } else {
      ticket.complete();
    }
  }
}
