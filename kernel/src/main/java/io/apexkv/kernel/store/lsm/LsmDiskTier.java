package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.Cursor;
import io.apexkv.kernel.store.DamagedRange;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.TableSnapshot;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.Manifest;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The read path from an {@link LsmEngine} into its SSTables: lookups, pins, scans and cursors. */
final class LsmDiskTier implements DiskTier, Engine.ReadCallback {
  private final LsmEngine engine;
  private final MemoryEngine memtable;
  private final VersionSet versions;
  private final ReadScheduler scheduler;
  private final Tickets tickets;
  private final RepairScheduler repairs;
  private final PinnedItems pins;
  private final ExpiryScanner expiry;
  private final ValueRef item = new ValueRef();

  /** Identifies the current peek, so that the late result of an earlier one is ignored. */
  private int peekId;

  private Presence presence = Presence.UNKNOWN;

  LsmDiskTier(LsmEngine engine, ReadScheduler scheduler, Tickets tickets, RepairScheduler repairs) {
    this.engine = engine;
    versions = engine.versions();
    this.scheduler = scheduler;
    this.tickets = tickets;
    this.repairs = repairs;
    memtable = engine.memtable();
    pins = new PinnedItems(versions, scheduler, tickets, this::awaitRepair);
    expiry = new ExpiryScanner(engine, this, scheduler.reads(), tickets);
  }

  ExpiryScanner expiry() {
    return expiry;
  }

  PinnedItems pins() {
    return pins;
  }

  @Override
  public boolean isCold(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    return !memtable.get(hash, key, keyOffset, keyLength, item)
        && mayHave(key, keyOffset, keyLength);
  }

  /** False if there are no tables, or if the key is never flushed. */
  boolean mayHave(ByteBuffer key, int keyOffset, int keyLength) {
    return !versions.current().isEmpty()
        && !engine.schema().staysInMemory(key, keyOffset, keyLength);
  }

  @Override
  public void read(
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      long dueMillis,
      boolean needsValue,
      Engine.ReadCallback reader,
      int cookie) {
    scheduler
        .lookup(key, keyOffset, keyLength)
        .asOf(dueMillis)
        .withValue(needsValue)
        .begin(versions.current(), PointLookup.Mode.REQUIRED, reader, cookie);
  }

  @Override
  public void scanIndex(boolean isBackwards, Engine.IndexVisitor reader) {
    new SecondaryIndexScan(scheduler, versions.current(), index -> true, isBackwards, reader)
        .resume();
  }

  /** As {@link Engine#get}, for the key of an index entry. */
  boolean get(ValueRef entry, ValueRef value) {
    return engine.get(
        engine.hash(entry), entry.buffer(), entry.keyOffset(), entry.keyLength(), value);
  }

  long pin(ValueRef entry, boolean needsValue) {
    return pin(entry.buffer(), entry.keyOffset(), entry.keyLength(), needsValue);
  }

  /** Prefetches the key of an index entry, unless the disk is saturated. */
  void readAhead(ValueRef entry, boolean needsValue) {
    peek(
        engine.hash(entry), entry.buffer(), entry.keyOffset(), entry.keyLength(), needsValue, item);
  }

  @Override
  public Presence peek(
      long hash, ByteBuffer key, int keyOffset, int keyLength, boolean needsValue, ValueRef value) {
    if (!isCold(hash, key, keyOffset, keyLength)) {
      return engine.get(hash, key, keyOffset, keyLength, value)
          ? Presence.PRESENT
          : Presence.ABSENT;
    }
    presence = Presence.UNKNOWN;
    scheduler
        .lookup(key, keyOffset, keyLength)
        .withValue(needsValue)
        .begin(versions.current(), PointLookup.Mode.PREFETCH, this, peekId);
    peekId++;
    if (presence == Presence.PRESENT) {
      value.set(item);
    }
    return presence;
  }

  @Override
  public void found(int cookie, @Nullable ValueRef result) {
    if (cookie == peekId) {
      presence = result == null ? Presence.ABSENT : Presence.PRESENT;
      item.set(result == null ? item : result);
    }
  }

  @Override
  public void failed(int cookie) {
    // The key stays unknown.
  }

  @Override
  public Object tablesIdentity() {
    return versions.current().identity;
  }

  @Override
  public int maxValueBytes(ByteBuffer key, int keyOffset, int keyLength) {
    int bytes = 0;
    for (SortedRun run : versions.current().runs()) {
      int position = run.floor(key, keyOffset, keyLength, false);
      bytes = position < 0 ? bytes : Math.max(bytes, run.tables().get(position).maxValueBytes());
    }
    return bytes;
  }

  @Override
  public long pin(ByteBuffer key, int keyOffset, int keyLength, boolean needsValue) {
    return isCold(memtable.hash(key, keyOffset, keyLength), key, keyOffset, keyLength)
        ? pins.pin(key, keyOffset, keyLength, needsValue)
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
    return expiry.index().firstMillis();
  }

  @Override
  public @Nullable Cursor dueKeys(long dueMillis, BooleanSupplier needsValues) {
    return firstExpiryMillis() > dueMillis ? null : expiry.cursor(dueMillis, needsValues);
  }

  @Override
  public @Nullable Cursor renewables(
      long lease, long fromMillis, long toMillis, BooleanSupplier needsValues) {
    if (!versions.current().mayHaveRenewables(fromMillis, toMillis)) {
      return null;
    }
    LeaseCursor.Filter wanted = new LeaseCursor.Filter(lease, fromMillis, toMillis, needsValues);
    return new LeaseCursor(engine, this, scheduler, tickets, wanted);
  }

  @Override
  public boolean admitsScan() {
    return scheduler.admitsScan();
  }

  @Override
  public long admitScan() {
    return admitsScan() ? Engine.READY : tickets.after(scheduler::await);
  }

  @Override
  public void scan(
      KeySpan span,
      int maxKeys,
      int maxBytes,
      long dueMillis,
      boolean withValues,
      Consumer<@Nullable CopiedPage> reader) {
    PageBuilder newest =
        new PageBuilder(span, maxKeys, maxBytes, dueMillis, withValues, scheduler.reads().knobs());
    scan(versions.current(), newest, reader);
  }

  /**
   * Merges the memtable and these runs into a page with the range and limits of an empty builder.
   */
  void scan(LsmVersion runs, PageBuilder newest, Consumer<@Nullable CopiedPage> reader) {
    KeySpan span = newest.span();
    boolean hasItem =
        span.isBackwards()
            ? memtable.lastBefore(span.upper(), 0, span.upper().capacity(), item)
            : memtable.firstFrom(span.lower(), 0, span.lower().capacity(), item);
    while (hasItem && (item.isHidden() ? !span.endsBefore(item) : newest.offer(item))) {
      hasItem = item.isHidden() ? passHidden(span) : memtable.step(span.isBackwards(), item);
    }
    scheduler.read(runs, versions.scans(), span, newest, reader);
  }

  @Override
  public long visitedEntries() {
    return versions.scans().visitedEntries();
  }

  private boolean passHidden(KeySpan span) {
    return span.isBackwards()
        ? memtable.lastBefore(HiddenKeys.prefix(), 0, HiddenKeys.PREFIX_BYTES, item)
        : memtable.firstFrom(HiddenKeys.prefixEnd(), 0, HiddenKeys.PREFIX_BYTES, item);
  }

  @Override
  public TableSnapshot tableSnapshot() {
    LsmVersion runs = versions.current();
    runs.retain();
    return new TableSnapshot() {
      @Override
      public void read(
          ByteBuffer key,
          int keyOffset,
          int keyLength,
          boolean needsValue,
          Engine.ReadCallback callback,
          int cookie) {
        scheduler
            .lookup(key, keyOffset, keyLength)
            .withValue(needsValue)
            .begin(runs, PointLookup.Mode.REQUIRED, callback, cookie);
      }

      @Override
      public void close() {
        runs.release();
      }
    };
  }

  @Override
  public LazyTicket newTicket() {
    return tickets.lazy();
  }

  @Override
  public void awaitRepair(Runnable retry) {
    engine.repair().await(retry);
    repairs.activate(engine.repair());
  }

  @Override
  public List<DamagedRange> damagedRanges() {
    return engine.repair().isActive() ? engine.repair().damagedRanges() : List.of();
  }

  @Override
  public void giveUp(KeySpan span, long index) {
    engine.repair().giveUp(span, index);
  }

  @Override
  public void giveUpAll(long index, SalvagePolicy policy) {
    engine.repair().giveUpAll(index, policy);
  }

  @Override
  public boolean isSalvagingSnapshot() {
    return engine.repair().isSalvagingSnapshot();
  }

  @Override
  public boolean hasGivenUp() {
    return engine.repair().hasGivenUp();
  }

  @Override
  public boolean isBlocked() {
    return engine.repair().isBlocked();
  }

  @Override
  public boolean isDamaged(ByteBuffer key, int keyOffset, int keyLength) {
    return engine.repair().isInGap(key, keyOffset, keyLength)
        && isCold(memtable.hash(key, keyOffset, keyLength), key, keyOffset, keyLength);
  }

  @Override
  public boolean isRepairing() {
    return engine.repair().isActive() && !engine.repair().isStuck() && !versions.isInvalid();
  }

  @Override
  public ByteBuffer manifest() {
    ByteBuffer manifest = ByteBuffer.allocate(rowsBytes());
    Manifest.encode(
        manifest, versions.current(), engine.size(), engine.bytes(), expiry.index()::rest);
    engine.history().putRow(manifest, versions.current());
    engine.schema().putOwnRows(manifest);
    return manifest.clear();
  }

  private int rowsBytes() {
    return versions.current().manifestBytes()
        + engine.history().rowBytes(versions.current())
        + engine.schema().ownRowsBytes();
  }

  @Override
  public long savedItems() {
    int historyRows = Integer.signum(engine.history().rowBytes(versions.current()));
    return 1
        + versions.current().tables().size()
        + historyRows
        + engine.schema().ownRows()
        + memtable.size();
  }

  @Override
  public long savedBytes() {
    return rowsBytes() + engine.memtableBytes();
  }

  @Override
  public boolean isWritingManifest() {
    return engine.isWritingManifest();
  }

  @Override
  public String problem() {
    return engine.problem();
  }
}
