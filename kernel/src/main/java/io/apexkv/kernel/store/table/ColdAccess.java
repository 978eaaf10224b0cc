package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.Cursor;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** The way from a {@link TieredEngine} to its tables. */
final class ColdAccess implements DiskTier, Engine.ReadCallback {
  private final TieredEngine engine;
  private final MemoryEngine memtable;
  private final GroupTables tables;
  private final Readers readers;
  private final Tickets tickets;
  private final Runnable blocked;
  private final Pins pins;
  private final ColdExpiry expiry;
  private final ValueRef item = new ValueRef();

  /** Counts the looks without waiting, so that only the present one's answer is taken. */
  private int looks;

  private Presence presence = Presence.UNKNOWN;

  ColdAccess(TieredEngine engine, Readers readers, Tickets tickets, Runnable blocked) {
    this.engine = engine;
    tables = engine.tables();
    this.readers = readers;
    this.tickets = tickets;
    this.blocked = blocked;
    memtable = engine.memtable();
    pins = new Pins(tables, readers, tickets, blocked);
    expiry = new ColdExpiry(engine, this, readers.reads(), tickets);
  }

  ColdExpiry expiry() {
    return expiry;
  }

  Pins pins() {
    return pins;
  }

  @Override
  public boolean isCold(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    return !memtable.get(hash, key, keyOffset, keyLength, item)
        && mayHave(key, keyOffset, keyLength);
  }

  /** Whether a table may have a key, by its form. */
  boolean mayHave(ByteBuffer key, int keyOffset, int keyLength) {
    return !tables.runs().isEmpty() && !engine.rules().staysInMemory(key, keyOffset, keyLength);
  }

  @Override
  public void read(
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      long dueMillis,
      Engine.ReadCallback reader,
      int cookie) {
    readers
        .lookup(key, keyOffset, keyLength)
        .asOf(dueMillis)
        .begin(tables.runs(), Lookup.Effort.DISK, reader, cookie);
  }

  @Override
  public void scanIndex(boolean isBackwards, Engine.IndexVisitor reader) {
    new ListsRead(readers, tables.runs(), list -> true, isBackwards, reader).goOn();
  }

  /** As {@link Engine#get}, for the key of a head. */
  boolean get(ValueRef head, ValueRef value) {
    return engine.get(engine.hash(head), head.buffer(), head.keyOffset(), head.keyLength(), value);
  }

  long pin(ValueRef head) {
    return pin(head.buffer(), head.keyOffset(), head.keyLength());
  }

  /** Begins to fetch the key of a head, unless many reads wait. */
  void readAhead(ValueRef head) {
    peek(engine.hash(head), head.buffer(), head.keyOffset(), head.keyLength(), item);
  }

  @Override
  public Presence peek(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    if (!isCold(hash, key, keyOffset, keyLength)) {
      return engine.get(hash, key, keyOffset, keyLength, value)
          ? Presence.PRESENT
          : Presence.ABSENT;
    }
    presence = Presence.UNKNOWN;
    readers
        .lookup(key, keyOffset, keyLength)
        .begin(tables.runs(), Lookup.Effort.AHEAD, this, looks);
    looks++;
    if (presence == Presence.PRESENT) {
      value.set(item);
    }
    return presence;
  }

  @Override
  public void found(int cookie, @Nullable ValueRef result) {
    if (cookie == looks) {
      presence = result == null ? Presence.ABSENT : Presence.PRESENT;
      item.set(result == null ? item : result);
    }
  }

  @Override
  public void failed(int cookie) {
    // The key stays unknown.
  }

  @Override
  public int maxValueBytes(ByteBuffer key, int keyOffset, int keyLength) {
    int bytes = 0;
    for (SortedRun run : tables.runs().list()) {
      int place = run.floor(key, keyOffset, keyLength, false);
      bytes = place < 0 ? bytes : Math.max(bytes, run.tables().get(place).mostValueBytes());
    }
    return bytes;
  }

  @Override
  public long pin(ByteBuffer key, int keyOffset, int keyLength) {
    return isCold(memtable.hash(key, keyOffset, keyLength), key, keyOffset, keyLength)
        ? pins.pin(key, keyOffset, keyLength)
        : Engine.READY;
  }

  @Override
  public void pinAs(ByteBuffer key, int keyOffset, int keyLength, @Nullable ValueRef known) {
    pins.pinAs(key, keyOffset, keyLength, known);
  }

  @Override
  public void unpin() {
    pins.clear();
  }

  @Override
  public long firstExpiryMillis() {
    return expiry.fronts().firstMillis();
  }

  @Override
  public @Nullable Cursor dueKeys(long dueMillis) {
    return firstExpiryMillis() > dueMillis ? null : expiry.walk(dueMillis);
  }

  @Override
  public @Nullable Cursor renewables(long lease, long fromMillis, long toMillis) {
    if (!tables.runs().mayHaveRenewables(fromMillis, toMillis)) {
      return null;
    }
    RenewableWalk.Wanted wanted = new RenewableWalk.Wanted(lease, fromMillis, toMillis);
    return new RenewableWalk(engine, this, readers, tickets, wanted);
  }

  @Override
  public boolean admitsScan() {
    return readers.takesPage();
  }

  @Override
  public long admitScan() {
    return admitsScan() ? Engine.READY : tickets.after(readers::await);
  }

  @Override
  public void scan(
      KeySpan span,
      int mostKeys,
      int mostBytes,
      long dueMillis,
      boolean withValues,
      Consumer<@Nullable CopiedPage> reader) {
    PageList newest =
        new PageList(span, mostKeys, mostBytes, dueMillis, withValues, readers.reads().knobs());
    boolean hasItem =
        span.isBackwards()
            ? memtable.lastBefore(span.upper(), 0, span.upper().capacity(), item)
            : memtable.firstFrom(span.lower(), 0, span.lower().capacity(), item);
    while (hasItem && (item.isHidden() ? !span.endsBefore(item) : newest.offer(item))) {
      hasItem = item.isHidden() ? passHidden(span) : memtable.step(span.isBackwards(), item);
    }
    readers.read(tables, span, newest, mostKeys, mostBytes, reader);
  }

  private boolean passHidden(KeySpan span) {
    return span.isBackwards()
        ? memtable.lastBefore(HiddenKeys.prefix(), 0, HiddenKeys.PREFIX_BYTES, item)
        : memtable.firstFrom(HiddenKeys.behind(), 0, HiddenKeys.PREFIX_BYTES, item);
  }

  @Override
  public LazyTicket newTicket() {
    return tickets.lazy();
  }

  @Override
  public void block() {
    blocked.run();
  }

  @Override
  public ByteBuffer rows() {
    ByteBuffer rows =
        ByteBuffer.allocate(tables.runs().rowsBytes() + engine.rules().ownRowsBytes());
    TableRows.encode(rows, tables.runs(), engine.size(), engine.bytes(), expiry.fronts()::rest);
    engine.rules().putOwnRows(rows);
    return rows.clear();
  }

  @Override
  public long savedItems() {
    return 1 + tables.runs().tables().size() + engine.rules().ownRows() + memtable.size();
  }

  @Override
  public long savedBytes() {
    return tables.runs().rowsBytes() + engine.rules().ownRowsBytes() + engine.memtableBytes();
  }

  @Override
  public boolean owesRows() {
    return engine.owesRows();
  }

  @Override
  public String problem() {
    return engine.problem();
  }
}
