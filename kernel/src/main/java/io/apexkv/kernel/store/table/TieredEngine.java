package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.ForwardingEngine;
import io.apexkv.kernel.store.ItemSink;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.RunsSummary;
import io.apexkv.kernel.store.TierRules;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * The engine of a group: a memtable over runs. Until its first spill it only forwards.
 *
 * <p>The memtable decides about every key that it has. A deleted key leaves a tombstone there. An
 * entry pins its keys first, so each change knows the old item.
 */
final class TieredEngine extends ForwardingEngine {
  private final MemoryEngine memtable;
  private final GroupTables tables;
  private final TierRules rules;
  private final Tickets tickets = new Tickets();
  private final ColdAccess cold;
  private final ValueRef item = new ValueRef();
  private final Tombstone tombstone = new Tombstone();

  /** Whether the memtable may differ from the contents. Only then are these counted here. */
  private boolean isTiered;

  private long size;
  private long itemBytes;
  private boolean isSpilling;
  private boolean isDropped;
  private boolean isFrozen;

  /** The rows that a sweep has still to give, from the position on. */
  private ByteBuffer owedRows = KeySpan.OPEN;

  private ItemSink sink = (buffer, offset, length) -> {};

  /** The rows of the snapshot that is loaded; null if it has none. */
  private @Nullable TableRows loadedRows;

  private String problem = "";

  /**
   * @param blocked hears that an entry can't be applied, because a table is damaged
   */
  TieredEngine(
      MemoryEngine memtable,
      TierRules rules,
      GroupTables tables,
      Readers readers,
      Runnable blocked) {
    super(memtable);
    this.memtable = memtable;
    this.tables = tables;
    this.rules = rules;
    cold = new ColdAccess(this, readers, tickets, blocked);
  }

  @Override
  public @Nullable DiskTier diskTier() {
    return isTiered ? cold : null;
  }

  @Override
  public void onReady(ReadyListener listener) {
    tickets.onReady(listener);
  }

  @Override
  public long prefetch(ByteBuffer key, int keyOffset, int keyLength) {
    return isTiered ? cold.pin(key, keyOffset, keyLength) : READY;
  }

  @Override
  public boolean get(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    if (!isTiered) {
      return memtable.get(hash, key, keyOffset, keyLength, value);
    }
    if (!memtable.get(hash, key, keyOffset, keyLength, item)) {
      return cold.mayHave(key, keyOffset, keyLength)
          && cold.pins().get(key, keyOffset, keyLength, value);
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
    if (!isTiered) {
      memtable.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
      return;
    }
    int oldBytes = bytesOf(hash, key, keyOffset, keyLength);
    long created = oldBytes == 0 ? index : item.created();
    memtable.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
    memtable.get(hash, key, keyOffset, keyLength, item);
    Items.setHistory(item.buffer(), item.item(), created, index);
    count(oldBytes, item.itemBytes());
  }

  @Override
  public void store(long hash, ByteBuffer buffer, int at) {
    if (isTiered) {
      int oldBytes = bytesOf(hash, buffer, at + Items.HEADER_BYTES, Items.keyLength(buffer, at));
      count(oldBytes, Items.bytes(buffer, at));
    }
    memtable.store(hash, buffer, at);
  }

  @Override
  public void overwrite(long hash, ByteBuffer buffer, int at) {
    if (isTiered
        && cold.isCold(hash, buffer, at + Items.HEADER_BYTES, Items.keyLength(buffer, at))) {
      memtable.store(hash, buffer, at);
    } else {
      memtable.overwrite(hash, buffer, at);
    }
  }

  @Override
  public void replaceExpiry(
      long hash, ByteBuffer key, int keyOffset, int keyLength, long expiresAtMillis) {
    if (isTiered && cold.isCold(hash, key, keyOffset, keyLength)) {
      cold.pins().get(key, keyOffset, keyLength, item);
      memtable.store(hash, item.buffer(), item.item());
    }
    memtable.replaceExpiry(hash, key, keyOffset, keyLength, expiresAtMillis);
  }

  @Override
  public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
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
    if (cold.isCold(hash, key, keyOffset, keyLength)) {
      memtable.store(hash, tombstone.of(key, keyOffset, keyLength).buffer(), 0);
    } else if (!rules.staysInMemory(key, keyOffset, keyLength)) {
      memtable.bury(hash, key, keyOffset, keyLength);
    } else {
      memtable.delete(hash, key, keyOffset, keyLength);
    }
  }

  /** Bytes of a key's item, at which {@link #item} points then; 0 if it is absent. */
  private int bytesOf(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    return get(hash, key, keyOffset, keyLength, item) ? item.itemBytes() : 0;
  }

  private void count(int oldBytes, int newBytes) {
    size += Integer.signum(newBytes) - Integer.signum(oldBytes);
    itemBytes += newBytes - oldBytes;
  }

  @Override
  public long firstExpiryMillis() {
    long millis = memtable.firstExpiryMillis();
    return isTiered ? Math.min(millis, cold.firstExpiryMillis()) : millis;
  }

  // The order of the keys in memory. All keys are in pages of DiskTier.

  @Override
  public boolean firstFrom(ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    return memtable.firstFrom(key, keyOffset, keyLength, value) && passTombstones(false, value);
  }

  @Override
  public boolean lastBefore(ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    return memtable.lastBefore(key, keyOffset, keyLength, value) && passTombstones(true, value);
  }

  @Override
  public boolean step(boolean backwards, ValueRef value) {
    return memtable.step(backwards, value) && passTombstones(backwards, value);
  }

  private boolean passTombstones(boolean backwards, ValueRef value) {
    boolean hasItem = true;
    while (isTiered && hasItem && value.isTombstone()) {
      hasItem = memtable.step(backwards, value);
    }
    return hasItem;
  }

  // Snapshots.

  @Override
  public void beginSweep(ItemSink newSink) {
    tables.sweeps(isTiered);
    sink = newSink;
    owedRows = isTiered ? cold.rows() : KeySpan.OPEN;
    memtable.beginSweep(newSink);
  }

  @Override
  public boolean sweep(int budgetBytes) {
    if (!owesRows()) {
      return memtable.sweep(budgetBytes);
    }
    for (int left = budgetBytes; left > 0 && owesRows(); ) {
      int bytes = Items.bytes(owedRows, owedRows.position());
      sink.item(owedRows, owedRows.position(), bytes);
      owedRows.position(owedRows.position() + bytes);
      left -= bytes;
    }
    return false;
  }

  @Override
  public void endSweep() {
    owedRows = KeySpan.OPEN;
    memtable.endSweep();
  }

  boolean owesRows() {
    return owedRows.hasRemaining();
  }

  /** A summary has counted all items behind it. Without one, they may still spill meanwhile. */
  @Override
  public void load(ByteBuffer buffer, int offset, int length) {
    if (Items.isRow(buffer, offset)) {
      loadRow(buffer, offset, length);
      return;
    }
    if (loadedRows == null && size() == 0) {
      tables.loads(Runs.none());
    }
    memtable.load(buffer, offset, length);
    if (isTiered && loadedRows == null) {
      count(0, length);
    }
  }

  private void loadRow(ByteBuffer buffer, int offset, int length) {
    if (loadedRows != null && loadedRows.areWhole()) {
      rules.loadOwnRow(buffer, offset);
      return;
    }
    if (loadedRows == null) {
      loadedRows = new TableRows(tables.group(), 0);
      size = RunsSummary.keys(buffer, offset);
      itemBytes = RunsSummary.bytes(buffer, offset) + size * Items.HEADER_BYTES;
    }
    loadedRows.add(buffer, offset, length);
    if (loadedRows.areWhole()) {
      isTiered = true;
      problem = tables.loads(loadedRows.runs());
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

  /** Another engine takes its place, and gets the group's tables. */
  void drop() {
    forgetTables();
    isDropped = true;
  }

  private void forgetTables() {
    cold.unpin();
    tables.clear();
    isTiered = false;
    isSpilling = false;
    owedRows = KeySpan.OPEN;
    loadedRows = null;
    problem = "";
  }

  @Override
  public long size() {
    return isTiered ? size : memtable.size();
  }

  @Override
  public long bytes() {
    return itemBytes() - size() * Items.HEADER_BYTES;
  }

  // For spills and merges.

  MemoryEngine memtable() {
    return memtable;
  }

  TierRules rules() {
    return rules;
  }

  /** See {@link ColdExpiry#flush}. */
  boolean passOutdatedExpiries(long nowNanos) {
    return isTiered && cold.expiry().flush(nowNanos);
  }

  GroupTables tables() {
    return tables;
  }

  /** Of the items of all keys, wherever they are. */
  long itemBytes() {
    return isTiered ? itemBytes : memtableBytes();
  }

  /** Of the items in memory, with tombstones. */
  long memtableBytes() {
    return memtable.bytes() + memtable.size() * Items.HEADER_BYTES;
  }

  void beginSpill() {
    size = size();
    itemBytes = itemBytes();
    isTiered = true;
    isSpilling = true;
    memtable.forgetSlack();
  }

  /** See {@link Engine#isFrozen}. */
  void setFrozen(boolean freezes) {
    isFrozen = freezes;
  }

  @Override
  public boolean isFrozen() {
    return isTiered && isFrozen;
  }

  void endSpill() {
    isSpilling = false;
  }

  /** Only forwards again if all keys are in memory, and no snapshot has counted the rows. */
  void leaveTablesIf(boolean mayChange) {
    if (mayChange
        && isTiered
        && !isSpilling
        && !tables.isVoid()
        && tables.runs().isEmpty()
        && memtable.size() == size) {
      cold.unpin();
      isTiered = false;
    }
  }
}
