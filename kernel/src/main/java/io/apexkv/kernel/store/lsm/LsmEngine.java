package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.ForwardingEngine;
import io.apexkv.kernel.store.ItemSink;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ManifestHeader;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.BloomFilter;
import io.apexkv.kernel.store.lsm.version.ApplyPosition;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.Manifest;
import io.apexkv.kernel.store.lsm.version.RunHistory;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/**
 * One group's LSM tree: a memtable over sorted runs. Until its first flush, it only forwards to the
 * memtable.
 *
 * <p>The memtable shadows the tables, and a deletion leaves a tombstone in it. There are no blind
 * writes: a log entry pins its keys first, so each change knows the old item.
 */
final class LsmEngine extends ForwardingEngine {
  private final MemoryEngine memtable;
  private final VersionSet versions;
  private final KeySchema schema;
  private final Tickets tickets = new Tickets();
  private final LsmDiskTier diskTier;
  private final ValueRef item = new ValueRef();
  private final TombstoneEncoder tombstone = new TombstoneEncoder();
  private final ArrayList<ItemSink> changeSinks = new ArrayList<>();

  /** The hashes of tombstones that shadow nothing. */
  private final LongQueue needlessTombstones = new LongQueue();

  private final Knobs knobs;

  /**
   * Whether the memtable may differ from the contents. Only then are the totals below maintained.
   */
  private boolean isTiered;

  private long size;
  private long itemBytes;
  private boolean isFlushing;
  private boolean isDropped;

  /** The part of the manifest that the snapshot in progress has not written yet. */
  private ByteBuffer pendingManifest = KeySpan.OPEN;

  private ItemSink sink = (buffer, offset, length) -> {};

  /** The manifest of the loaded snapshot; null if it has none. */
  private @Nullable Manifest loadedManifest;

  private String problem = "";

  private final RunHistory history;
  private final ItemSink evictions = (buffer, at, _) -> recordEviction(buffer, at);
  private final GroupRepair repair;

  // See ApplyPosition. The index is unknown while a snapshot loads.
  private long appliedIndex;
  private long changes;
  private boolean isLoading;

  LsmEngine(
      MemoryEngine memtable,
      KeySchema schema,
      VersionSet versions,
      ReadScheduler scheduler,
      RepairScheduler repairs) {
    super(memtable);
    this.memtable = memtable;
    this.versions = versions;
    this.schema = schema;
    knobs = scheduler.reads().knobs();
    diskTier = new LsmDiskTier(this, scheduler, tickets, repairs);
    history = new RunHistory(knobs);
    repair = new GroupRepair(this, diskTier, scheduler, repairs.chunkBytes());
  }

  @Override
  public @Nullable DiskTier diskTier() {
    return isTiered ? diskTier : null;
  }

  @Override
  public void onReady(ReadyListener listener) {
    tickets.onReady(listener);
  }

  @Override
  public long prefetch(ByteBuffer key, int keyOffset, int keyLength) {
    return isTiered ? diskTier.pin(key, keyOffset, keyLength, true) : READY;
  }

  @Override
  public boolean get(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    if (!isTiered) {
      return memtable.get(hash, key, keyOffset, keyLength, value);
    }
    if (!memtable.get(hash, key, keyOffset, keyLength, item)) {
      return diskTier.mayHave(key, keyOffset, keyLength)
          && diskTier.pins().get(key, keyOffset, keyLength, value);
    }
    if (!item.isTombstone()) {
      value.set(item);
    }
    return !item.isTombstone();
  }

  // Changes.

  @Override
  public void put(
      long hash,
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      ByteBuffer value,
      int valueOffset,
      int valueLength,
      long index) {
    changes++;
    if (!isTiered) {
      memtable.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
      captureStored(hash, key, keyOffset, keyLength);
      return;
    }
    int oldBytes = bytesOf(hash, key, keyOffset, keyLength);
    long created = oldBytes == 0 ? index : item.created();
    long memtableKeys = memtable.size();
    memtable.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
    memtable.get(hash, key, keyOffset, keyLength, item);
    Items.setHistory(item.buffer(), item.item(), created, index);
    count(oldBytes, item.itemBytes());
    capture(item.buffer(), item.item());
    if (isNewKey(oldBytes, memtableKeys)) {
      memtable.setUnflushed(hash, key, keyOffset, keyLength);
    }
  }

  @Override
  public void store(long hash, ByteBuffer buffer, int at) {
    changes++;
    capture(buffer, at);
    if (!isTiered) {
      memtable.store(hash, buffer, at);
      return;
    }
    int keyLength = Items.keyLength(buffer, at);
    int oldBytes = bytesOf(hash, buffer, at + Items.HEADER_BYTES, keyLength);
    long memtableKeys = memtable.size();
    count(oldBytes, Items.bytes(buffer, at));
    memtable.store(hash, buffer, at);
    if (isNewKey(oldBytes, memtableKeys)) {
      memtable.setUnflushed(hash, buffer, at + Items.HEADER_BYTES, keyLength);
    }
  }

  /**
   * Whether a write replaced neither a live item nor a memtable tombstone, which may shadow one.
   */
  private boolean isNewKey(int oldBytes, long oldMemtableKeys) {
    return oldBytes == 0 && memtable.size() > oldMemtableKeys;
  }

  @Override
  public void overwrite(long hash, ByteBuffer buffer, int at) {
    changes++;
    capture(buffer, at);
    if (isTiered
        && diskTier.isCold(hash, buffer, at + Items.HEADER_BYTES, Items.keyLength(buffer, at))) {
      memtable.store(hash, buffer, at);
    } else {
      memtable.overwrite(hash, buffer, at);
    }
  }

  @Override
  public void replaceExpiry(
      long hash, ByteBuffer key, int keyOffset, int keyLength, long expiresAtMillis) {
    changes++;
    if (isTiered && diskTier.isCold(hash, key, keyOffset, keyLength)) {
      diskTier.pins().get(key, keyOffset, keyLength, item);
      Check.that(!item.isTruncated(), "an item that is rewritten is pinned with its value");
      memtable.store(hash, item.buffer(), item.item());
    }
    memtable.replaceExpiry(hash, key, keyOffset, keyLength, expiresAtMillis);
    captureStored(hash, key, keyOffset, keyLength);
  }

  @Override
  public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    changes++;
    if (!changeSinks.isEmpty()) {
      capture(tombstone.of(key, keyOffset, keyLength).buffer(), 0);
    }
    if (!isTiered) {
      return memtable.delete(hash, key, keyOffset, keyLength);
    }
    int oldBytes = bytesOf(hash, key, keyOffset, keyLength);
    if (oldBytes > 0) {
      count(oldBytes, 0);
      remove(hash, key, keyOffset, keyLength);
    }
    return oldBytes > 0;
  }

  private void remove(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    if (diskTier.isCold(hash, key, keyOffset, keyLength)) {
      memtable.store(hash, tombstone.of(key, keyOffset, keyLength).buffer(), 0);
    } else if (!schema.staysInMemory(key, keyOffset, keyLength)) {
      if (memtable.bury(hash, key, keyOffset, keyLength)
          && knobs.allows(Knob.TOMBSTONE_EVICTION_QUEUE, needlessTombstones.size())) {
        needlessTombstones.addLast(hash);
      }
    } else {
      memtable.delete(hash, key, keyOffset, keyLength);
    }
  }

  /** Bytes of a key's item, at which {@link #item} points then; 0 if it is absent. */
  private int bytesOf(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    return get(hash, key, keyOffset, keyLength, item) ? item.fullItemBytes() : 0;
  }

  private void count(int oldBytes, int newBytes) {
    size += Integer.signum(newBytes) - Integer.signum(oldBytes);
    itemBytes += newBytes - oldBytes;
  }

  @Override
  public long firstExpiryMillis() {
    long millis = memtable.firstExpiryMillis();
    return isTiered ? Math.min(millis, diskTier.firstExpiryMillis()) : millis;
  }

  // Change capture.

  @Override
  public void addChangeSink(ItemSink added) {
    changeSinks.add(added);
  }

  @Override
  public void removeChangeSink(ItemSink removed) {
    changeSinks.remove(removed);
  }

  private void captureStored(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    if (!changeSinks.isEmpty() && memtable.get(hash, key, keyOffset, keyLength, item)) {
      capture(item.buffer(), item.item());
    }
  }

  private void capture(ByteBuffer buffer, int at) {
    for (int i = 0; i < changeSinks.size(); i++) {
      changeSinks.get(i).item(buffer, at, Items.bytes(buffer, at));
    }
  }

  // Snapshots.

  @Override
  public void beginSweep(ItemSink newSink) {
    versions.beginSnapshot(isTiered);
    sink = newSink;
    pendingManifest = isTiered ? diskTier.manifest() : KeySpan.OPEN;
    memtable.beginSweep(newSink);
  }

  @Override
  public boolean sweep(int budgetBytes) {
    if (!isWritingManifest()) {
      return memtable.sweep(budgetBytes);
    }
    for (int left = budgetBytes; left > 0 && isWritingManifest(); ) {
      int bytes = Items.bytes(pendingManifest, pendingManifest.position());
      sink.item(pendingManifest, pendingManifest.position(), bytes);
      pendingManifest.position(pendingManifest.position() + bytes);
      left -= bytes;
    }
    return false;
  }

  @Override
  public void endSweep() {
    pendingManifest = KeySpan.OPEN;
    memtable.endSweep();
  }

  boolean isWritingManifest() {
    return pendingManifest.hasRemaining();
  }

  /** A manifest has the totals of all items. Without one they are counted, as a flush may start. */
  @Override
  public void load(ByteBuffer buffer, int offset, int length) {
    isLoading = true;
    if (Items.isRow(buffer, offset)) {
      loadRow(buffer, offset, length);
      return;
    }
    if (loadedManifest == null && size() == 0) {
      versions.load(LsmVersion.none());
    }
    memtable.load(buffer, offset, length);
    if (isTiered && loadedManifest == null) {
      count(0, length);
    }
  }

  private void loadRow(ByteBuffer buffer, int offset, int length) {
    if (loadedManifest != null && loadedManifest.isComplete()) {
      if (Items.keyLength(buffer, offset) > 0) {
        history.loadRow(buffer, offset);
      } else {
        schema.loadOwnRow(buffer, offset);
      }
      return;
    }
    if (loadedManifest == null) {
      loadedManifest = new Manifest(versions.group(), 0);
      size = ManifestHeader.keys(buffer, offset);
      itemBytes = ManifestHeader.bytes(buffer, offset) + size * Items.HEADER_BYTES;
    }
    loadedManifest.add(buffer, offset, length);
    if (loadedManifest.isComplete()) {
      isTiered = true;
      problem = versions.load(loadedManifest.runs());
    }
  }

  String problem() {
    return problem;
  }

  @Override
  public boolean clear() {
    if (!isDropped) {
      forgetTables();
    }
    return memtable.clear();
  }

  /** Retires this engine. Its successor takes over the group's files. */
  void drop() {
    forgetTables();
    isDropped = true;
  }

  private void forgetTables() {
    diskTier.unpin();
    versions.clear();
    history.clear();
    appliedIndex = 0;
    isLoading = true;
    isTiered = false;
    isFlushing = false;
    pendingManifest = KeySpan.OPEN;
    loadedManifest = null;
    problem = "";
  }

  @Override
  public void setTotals(long keys, long newItemBytes, long newDigest) {
    size = keys;
    itemBytes = newItemBytes;
  }

  @Override
  public long size() {
    return isTiered ? size : memtable.size();
  }

  @Override
  public long bytes() {
    return itemBytes() - size() * Items.HEADER_BYTES;
  }

  // For flushes and compactions.

  Knobs knobs() {
    return knobs;
  }

  KeySchema schema() {
    return schema;
  }

  /** See {@link ExpiryScanner#poll}. */
  boolean skipStaleExpiries(long nowNanos) {
    return isTiered && diskTier.expiry().poll(nowNanos);
  }

  boolean hasNeedlessTombstones() {
    return !needlessTombstones.isEmpty();
  }

  /** Call it between entries: an entry may read a key that it has deleted, without a new pin. */
  void evictNeedlessTombstone() {
    memtable.evictTombstone(needlessTombstones.removeFirst(), evictions);
  }

  private void recordEviction(ByteBuffer buffer, int at) {
    item.set(buffer, at);
    history.evicted(fingerprint(item), position());
  }

  /**
   * Identifies an item's key. The memtable's hash alone may collide, and the filter's is public.
   */
  long fingerprint(ValueRef of) {
    return hash(of) + BloomFilter.hash(of.buffer(), of.keyOffset(), of.keyLength());
  }

  VersionSet versions() {
    return versions;
  }

  /** The size of all live items, in memory and on disk. */
  long itemBytes() {
    return isTiered ? itemBytes : memtableBytes();
  }

  /** The size of the memtable's items, including tombstones. */
  long memtableBytes() {
    return memtable.bytes() + memtable.size() * Items.HEADER_BYTES;
  }

  void beginFlush() {
    size = size();
    itemBytes = itemBytes();
    isTiered = true;
    isFlushing = true;
  }

  void endFlush() {
    isFlushing = false;
  }

  /** Returns to plain forwarding if all keys are in memory, and no snapshot expects a manifest. */
  void leaveTablesIf(boolean mayChange) {
    if (mayChange
        && isTiered
        && !isFlushing
        && !repair.hasGivenUp()
        && !versions.isInvalid()
        && versions.current().isEmpty()
        && !schema.hasLosses()
        && memtable.size() == size) {
      diskTier.unpin();
      isTiered = false;
    }
  }

  // For repairs.

  @Override
  public void applied(long index) {
    if (isLoading) {
      isLoading = false;
      history.loaded(index);
    }
    appliedIndex = index;
    changes = 0;
  }

  ApplyPosition position() {
    return new ApplyPosition(appliedIndex, changes);
  }

  /** See {@link MergedExpiryIndex#rewind}. */
  void rewindExpiryIndexes() {
    diskTier.expiry().index().rewind();
  }

  RunHistory history() {
    return history;
  }

  GroupRepair repair() {
    return repair;
  }

  boolean isDropped() {
    return isDropped;
  }

  /** Whether a run has all its tables, and its history is known. */
  boolean isSettled(SortedRun run) {
    return !isLoading && !(isFlushing && run.number() == history.lastFlushedRun());
  }

  /** Checks the totals and history against the memtable and tables. Returns the pinned bytes. */
  long auditTotals() {
    if (!isLoading && !repair.hasGivenUp() && !versions.isInvalid() && !schema.hasLosses()) {
      ValueRef each = new ValueRef();
      long liveKeys = 0;
      long liveBytes = 0;
      for (boolean has = memtable.firstFrom(KeySpan.OPEN, 0, 0, each);
          has;
          has = memtable.step(false, each)) {
        liveKeys += each.isTombstone() ? 0 : 1;
        liveBytes += each.isTombstone() ? 0 : each.itemBytes();
      }
      Check.that(isTiered || versions.current().isEmpty(), "reads consult the tables");
      long coldKeys = size() - liveKeys;
      long coldBytes = itemBytes() - liveBytes;
      Check.that(
          coldKeys >= 0 && coldBytes >= coldKeys * Items.HEADER_BYTES, "keys add up", coldKeys);
      Check.that(coldBytes <= versions.current().itemBytes(), "the tables have all other keys");
      history.audit(versions.current(), appliedIndex + 1);
    }
    diskTier.expiry().index().audit();
    return diskTier.pins().bytes();
  }
}
