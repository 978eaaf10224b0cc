package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * An engine that keeps everything in memory: a {@link HashTable} of items in {@link Slabs}, and
 * their {@link OrderedKeys}.
 *
 * <p>Every key is always within reach, so {@link #prefetch} never gives a ticket. A get costs one
 * probe run and one look at the item. Nothing is allocated on the heap but when the table grows
 * beyond its largest size so far. An empty engine holds at most a page of 16 KiB and one of 4 KiB.
 *
 * <p>Where items lie depends on the history of operations, on the hash and on the size of a chunk;
 * what they are does not.
 */
public final class MemoryEngine implements Engine {
  /** The processor fetches the rest of a longer item while it is copied. */
  private static final int MOST_TOUCHED_BYTES = 512;

  private final Slabs slabs;
  private final HashTable table;
  private final KeyNames names;
  private final Sweep sweep;
  private final ExpiryOrder expiring;
  private final KeyPageStock keyPages;
  private final OrderedKeys order;
  private final int maxValueBytes;
  private final KeyHash hash;

  private long size;

  /** The open filters, which record each key that is inserted. */
  final List<ChangeFilter> changeFilters = new ArrayList<>();

  /** Of all items, with the lengths that each begins with. */
  private long storedBytes;

  /** What tombstones leave unused of their slots, about. */
  private long slackBytes;

  /**
   * An empty engine.
   *
   * @param slabs the memory it shares with the node's other engines
   * @param maxValueBytes the longest value; with the longest key (4,096 bytes) it must fit in a
   *     chunk
   * @param secret unknown to clients, who could otherwise choose keys that collide; it need not be
   *     the same on all nodes
   * @throws IllegalArgumentException if an item of the longest key and value doesn't fit in a chunk
   */
  public MemoryEngine(Slabs slabs, int maxValueBytes, long secret) {
    this(slabs, maxValueBytes, SipHash.of(secret), secret);
  }

  /** The same with another hash: for tests, whose keys have to collide. */
  public MemoryEngine(Slabs slabs, int maxValueBytes, KeyHash hash) {
    this(slabs, maxValueBytes, hash, 0);
  }

  private MemoryEngine(Slabs slabs, int maxValueBytes, KeyHash hash, long secret) {
    if (maxValueBytes < 0 || maxValueBytes > slabs.largestBytes() - Items.longestBytes(0)) {
      throw new IllegalArgumentException(
          "values of up to "
              + maxValueBytes
              + " bytes do not fit, with a key of "
              + Items.MAX_KEY_BYTES
              + " bytes, in one chunk of "
              + slabs.largestBytes());
    }
    this.slabs = slabs;
    this.table = new HashTable(slabs);
    this.sweep = new Sweep(table);
    this.expiring = new ExpiryOrder(slabs, secret);
    this.keyPages = new KeyPageStock(slabs);
    this.names = new KeyNames(table);
    this.order = new OrderedKeys(names, keyPages);
    this.maxValueBytes = maxValueBytes;
    this.hash = hash;
  }

  @Override
  public MemoryEngine memtable() {
    return this;
  }

  @Override
  public void onReady(ReadyListener listener) {
    // There is never anything to tell.
  }

  @Override
  public long prefetch(ByteBuffer key, int keyOffset, int keyLength) {
    return READY;
  }

  @Override
  public long hash(ByteBuffer key, int keyOffset, int keyLength) {
    return hash.of(key, keyOffset, keyLength) | KeyNames.HASH_BIT;
  }

  @Override
  public void touch(long[] hashes, int count) {
    names.touch(hashes, count, (int) Math.min(storedBytes / Math.max(1, size), MOST_TOUCHED_BYTES));
  }

  @Override
  public boolean get(long keyHash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    long location = locate(keyHash, key, keyOffset, keyLength);
    if (location < 0) {
      return false;
    }
    long address = addressAt(location);
    value.set(slabs.buffer(address), Blocks.offset(address));
    return true;
  }

  @Override
  public void put(
      long keyHash,
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      ByteBuffer value,
      int valueOffset,
      int valueLength,
      long index) {
    // A transaction's record may take the space of the longest key too.
    boolean isRecord =
        valueLength > maxValueBytes && HiddenKeys.isTxnRecord(key, keyOffset, keyLength);
    int spareBytes = isRecord ? Items.MAX_KEY_BYTES - keyLength : 0;
    checkLengths(keyLength, valueLength, spareBytes);
    int itemBytes = Items.bytes(keyLength, valueLength);
    long location = locate(keyHash, key, keyOffset, keyLength);
    if (location >= 0) {
      sweep.beforeChange(location);
    }
    long oldAddress = location < 0 ? Blocks.NONE : addressAt(location);
    int oldBytes = location < 0 ? 0 : itemBytes(oldAddress);

    long address = oldAddress;
    if (location < 0 || !Slabs.sameSlot(oldBytes, itemBytes)) {
      address = location < 0 ? insert(keyHash, itemBytes) : slabs.allocate(itemBytes);
      long created = location < 0 ? index : created(oldAddress);
      Items.writeKey(
          slabs.buffer(address), Blocks.offset(address), created, key, keyOffset, keyLength);
    }

    if (location >= 0) {
      expiring.remove(oldAddress);
    }
    storedBytes += itemBytes - oldBytes;
    size += location < 0 ? 1 : 0;
    Items.writeValue(
        slabs.buffer(address), Blocks.offset(address), index, value, valueOffset, valueLength);
    if (location < 0) {
      order.add(keyHash, address);
    } else if (address != oldAddress) {
      move(location, address);
      order.moved(address);
      slabs.free(oldAddress);
    }
  }

  @Override
  public boolean delete(long keyHash, ByteBuffer key, int keyOffset, int keyLength) {
    long location = locate(keyHash, key, keyOffset, keyLength);
    if (location < 0) {
      return false;
    }
    sweep.beforeChange(location);
    remove(location);
    return true;
  }

  @Override
  public void store(long keyHash, ByteBuffer buffer, int item) {
    Check.that(!Items.isTruncated(buffer, item), "only a whole item is stored");
    int itemBytes = Items.bytes(buffer, item);
    long location =
        locate(keyHash, buffer, item + Items.HEADER_BYTES, Items.keyLength(buffer, item));
    if (location >= 0 && replaceInPlace(location, buffer, item)) {
      return;
    }
    long slot = slabs.allocate(Items.slotBytes(buffer, item));
    Bytes.copy(buffer, item, slabs.buffer(slot), Blocks.offset(slot), itemBytes);
    storedBytes += itemBytes;
    if (location < 0) {
      beforeInsert(keyHash);
      table.insert(keyHash, sweep.entry(slot));
      order.add(keyHash, slot);
      size++;
    } else {
      sweep.beforeChange(location);
      long oldAddress = addressAt(location);
      storedBytes -= itemBytes(oldAddress);
      expiring.remove(oldAddress);
      move(location, slot);
      order.moved(slot);
      slabs.free(oldAddress);
    }
    expiring.add(slot);
  }

  /**
   * As {@link #put} does; false unless the item never expires, and is about as long as the old one.
   */
  private boolean replaceInPlace(long location, ByteBuffer buffer, int item) {
    int itemBytes = Items.bytes(buffer, item);
    long address = addressAt(location);
    int oldBytes = itemBytes(address);
    if (Items.slotBytes(buffer, item) != itemBytes || !Slabs.sameSlot(oldBytes, itemBytes)) {
      return false;
    }
    sweep.beforeChange(location);
    expiring.remove(address);
    Bytes.copy(buffer, item, slabs.buffer(address), Blocks.offset(address), itemBytes);
    storedBytes += itemBytes - oldBytes;
    return true;
  }

  @Override
  public long firstExpiryMillis() {
    return expiring.firstMillis();
  }

  /** Points {@code value} at the item that expires first; false if none expires. */
  public boolean firstToExpire(ValueRef value) {
    return pointAt(expiring.first(), value);
  }

  /** For checks of the expiry order. */
  boolean nextToExpire(ValueRef value) {
    return pointAt(expiring.after(value.buffer(), value.item()), value);
  }

  /**
   * Points {@code value} at the first item that is in a lease, or may be a lock, from an expiry
   * time on; false if there is none.
   */
  public boolean firstRenewable(long fromMillis, ValueRef value) {
    return pointAt(expiring.firstRenewable(fromMillis), value);
  }

  /** Moves {@code value} on to the next such item, in the order of expiry. */
  public boolean nextRenewable(ValueRef value) {
    return pointAt(expiring.nextRenewable(value.buffer(), value.item()), value);
  }

  @Override
  public void overwrite(long keyHash, ByteBuffer buffer, int item) {
    long location =
        locate(keyHash, buffer, item + Items.HEADER_BYTES, Items.keyLength(buffer, item));
    Check.that(
        location >= 0 && itemBytes(addressAt(location)) == Items.bytes(buffer, item),
        "an item is overwritten by one of its size");
    sweep.beforeChange(location);
    expiring.overwrite(addressAt(location), buffer, item);
  }

  /** Points {@code value} at the first item of a lease; false if no key belongs to it. */
  public boolean firstOfLease(long lease, ValueRef value) {
    return pointAt(expiring.firstOf(lease), value);
  }

  /**
   * Moves {@code value} on to the next item of its lease; false if there is none. Equal contents
   * have the same order, and {@link #replaceExpiry} does not change it.
   */
  public boolean nextOfLease(ValueRef value) {
    return pointAt(expiring.nextOfLease(value.buffer(), value.item()), value);
  }

  /** How many keys belong to a lease. Its time grows with their number. */
  public int keysOfLease(long lease) {
    return expiring.countOf(lease);
  }

  @Override
  public void replaceExpiry(
      long keyHash, ByteBuffer key, int keyOffset, int keyLength, long expiresAtMillis) {
    long location = locate(keyHash, key, keyOffset, keyLength);
    sweep.beforeChange(location);
    expiring.replaceExpiry(addressAt(location), expiresAtMillis);
  }

  /**
   * Points {@code value} at the item with the lowest key that is at least this one; false if there
   * is none. Keys are ordered as {@link io.apexkv.kernel.base.Bytes#compare} orders them.
   */
  public boolean firstFrom(ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    return pointAt(order.firstFrom(key, keyOffset, keyLength), value);
  }

  /**
   * Points {@code value} at the item with the highest key below this one; false if there is none.
   * An empty key stands for the end of all keys.
   */
  public boolean lastBefore(ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    return pointAt(order.lastBefore(key, keyOffset, keyLength), value);
  }

  /**
   * Moves {@code value} on from the item that {@link #firstFrom}, {@link #lastBefore} or this
   * method found last, to the next higher or lower key; false if there is none. The engine must not
   * have changed since.
   */
  public boolean step(boolean backwards, ValueRef value) {
    return pointAt(order.walk(backwards ? -1 : 1), value);
  }

  private boolean pointAt(long address, ValueRef value) {
    if (address != Blocks.NONE) {
      value.set(slabs.buffer(address), Blocks.offset(address));
    }
    return address != Blocks.NONE;
  }

  @Override
  public void giveToSweep(long keyHash, ByteBuffer key, int keyOffset, int keyLength) {
    long location = locate(keyHash, key, keyOffset, keyLength);
    if (location >= 0) {
      sweep.beforeChange(location);
    }
  }

  @Override
  public void beginSweep(ItemSink sink) {
    sweep.begin(sink);
  }

  @Override
  public boolean sweep(int budgetBytes) {
    return sweep.walk(budgetBytes);
  }

  @Override
  public void endSweep() {
    sweep.giveUp();
  }

  @Override
  public boolean isSweeping() {
    return sweep.isWalking();
  }

  @Override
  public void load(ByteBuffer buffer, int offset, int length) {
    int keyOffset = offset + Items.HEADER_BYTES;
    long keyHash = hash(buffer, keyOffset, Items.keyLength(buffer, offset));
    long address = insert(keyHash, Items.slotBytes(buffer, offset));
    Bytes.copy(buffer, offset, slabs.buffer(address), Blocks.offset(address), length);
    order.add(keyHash, address);
    expiring.add(address);
    storedBytes += length;
    size++;
  }

  @Override
  public boolean clear() {
    changeFilters.forEach(ChangeFilter::engineCleared);
    sweep.giveUp();
    int page = table.anyPage();
    int slot = 0;
    // Requests wait for each step. Steps of a large engine are longer, to free its memory soon.
    long keptKeys = size - Math.max(TablePage.SLOTS / 8, size / 1024);
    while (page >= 0 && slot < TablePage.SLOTS && table.pageCount(page) > 0 && size > keptKeys) {
      long location = HashTable.location(page, slot);
      if (addressAt(location) == Blocks.NONE) {
        slot++;
      } else {
        remove(location);
      }
    }
    boolean isEmpty = size == 0 && sweep.walk(Integer.MAX_VALUE);
    if (isEmpty) {
      table.freeLastPage();
      keyPages.free();
      forgetSlack();
    }
    return isEmpty;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public long bytes() {
    return storedBytes - size * Items.bytes(0, 0);
  }

  // As the memtable over tables.

  /** Records that a key would be absent without its item in this memtable, until {@link #mark}. */
  public void setUnflushed(long keyHash, ByteBuffer key, int keyOffset, int keyLength) {
    long location = locate(keyHash, key, keyOffset, keyLength);
    table.setAddressAt(location, table.addressAt(location) | Sweep.UNFLUSHED);
  }

  /** Undoes {@link #setUnflushed} for all keys of a range. */
  public void clearUnflushed(KeySpan span) {
    ValueRef item = new ValueRef();
    boolean hasItem = firstFrom(span.lower(), 0, span.lower().capacity(), item);
    for (; hasItem && !span.endsBefore(item); hasItem = step(false, item)) {
      long location = locate(item);
      table.setAddressAt(location, table.addressAt(location) & ~Sweep.UNFLUSHED);
    }
  }

  /** Removes the item with this hash, if it is a tombstone that shadows nothing; else false. */
  public boolean evictTombstone(long keyHash, ItemSink evicted) {
    long location = table.find(keyHash);
    if (location >= 0
        && isUnflushed(location)
        && Items.isTombstone(
            slabs.buffer(addressAt(location)), Blocks.offset(addressAt(location)))) {
      ByteBuffer buffer = slabs.buffer(addressAt(location));
      int item = Blocks.offset(addressAt(location));
      evicted.item(buffer, item, Items.bytes(buffer, item));
      sweep.beforeChange(location);
      remove(location);
      return true;
    }
    return false;
  }

  /**
   * Turns a key's item into a tombstone. It moves no item.
   *
   * @return whether the tombstone shadows nothing, so that {@link #evictTombstone} should follow
   */
  public boolean bury(long keyHash, ByteBuffer key, int keyOffset, int keyLength) {
    long location = locate(keyHash, key, keyOffset, keyLength);
    sweep.beforeChange(location);
    long address = addressAt(location);
    int freedBytes = itemBytes(address) - Items.bytes(keyLength, 0);
    expiring.remove(address);
    Items.putTombstone(slabs.buffer(address), Blocks.offset(address), key, keyOffset, keyLength);
    storedBytes -= freedBytes;
    slackBytes += isUnflushed(location) ? 0 : freedBytes;
    return isUnflushed(location);
  }

  /** Marks an item until its next change. {@link #step} can go on afterwards. */
  public void mark(ValueRef item) {
    long location = locate(item);
    table.setAddressAt(location, (table.addressAt(location) & ~Sweep.UNFLUSHED) | Sweep.MARK);
  }

  /**
   * Removes some items that still have their marks, from the one that was pointed at last. {@link
   * #step} can go on only if there was none.
   *
   * @param mayLeave is asked before each, which {@code item} shows
   * @return how many
   */
  public int removeMarked(ValueRef item, BooleanSupplier mayLeave) {
    return order.removeWhile(
        address -> {
          pointAt(address, item);
          long location = locate(item);
          boolean leaves = (table.addressAt(location) & Sweep.MARK) != 0 && mayLeave.getAsBoolean();
          if (leaves) {
            sweep.beforeChange(location);
            removeFromTable(location);
          }
          return leaves;
        });
  }

  /** How many items are not {@linkplain ValueRef#isRenewable renewable}. */
  public long plainItems() {
    return size - expiring.renewables();
  }

  /** Their bytes. */
  public long plainBytes() {
    return storedBytes - expiring.renewableBytes();
  }

  /** The memory that tombstones hold beyond their bytes, since {@link #forgetSlack}. */
  public long slackBytes() {
    return slackBytes;
  }

  /** The tombstones will leave, or have left. */
  public void forgetSlack() {
    slackBytes = 0;
  }

  private long locate(ValueRef item) {
    long keyHash = hash(item.buffer(), item.keyOffset(), item.keyLength());
    return locate(keyHash, item.buffer(), item.keyOffset(), item.keyLength());
  }

  private void checkLengths(int keyLength, int valueLength, int spareBytes) {
    Check.that(keyLength >= 0 && keyLength <= Items.MAX_KEY_BYTES, "a key fits", keyLength);
    Check.that(
        valueLength >= 0 && valueLength <= maxValueBytes + spareBytes, "a value fits", valueLength);
  }

  /** Where the table has the key, or -1. */
  private long locate(long keyHash, ByteBuffer key, int keyOffset, int keyLength) {
    long location = table.find(keyHash);
    while (location >= 0) {
      long address = addressAt(location);
      if (Items.hasKey(slabs.buffer(address), Blocks.offset(address), key, keyOffset, keyLength)) {
        return location;
      }
      location = table.findNext(keyHash, location);
    }
    return location;
  }

  private void move(long location, long address) {
    table.setAddressAt(
        location, sweep.entry(address) | (table.addressAt(location) & Sweep.UNFLUSHED));
  }

  private boolean isUnflushed(long location) {
    return (table.addressAt(location) & Sweep.UNFLUSHED) != 0;
  }

  private long addressAt(long location) {
    return Sweep.address(table.addressAt(location));
  }

  /** Makes a slot for a new item, and enters it in the table. The order gets it with its key. */
  private long insert(long keyHash, int itemBytes) {
    beforeInsert(keyHash);
    long address = slabs.allocate(itemBytes);
    table.insert(keyHash, sweep.entry(address));
    return address;
  }

  private void beforeInsert(long keyHash) {
    order.beforeAdd(keyHash);
    for (int i = 0; i < changeFilters.size(); i++) {
      changeFilters.get(i).add(keyHash);
    }
  }

  private void remove(long location) {
    order.remove(addressAt(location));
    removeFromTable(location);
  }

  private void removeFromTable(long location) {
    long address = addressAt(location);
    storedBytes -= itemBytes(address);
    size--;
    expiring.remove(address);
    table.remove(location);
    slabs.free(address);
  }

  private long created(long address) {
    return Items.created(slabs.buffer(address), Blocks.offset(address));
  }

  private int itemBytes(long address) {
    return Items.bytes(slabs.buffer(address), Blocks.offset(address));
  }

  /** Checks the hash table, the expiry and lease indexes and the totals against the key order. */
  @Override
  public void audit(Consumer<ValueRef> visitor) {
    ValueRef each = new ValueRef();
    ValueRef found = new ValueRef();
    LongLongMap leaseKeys = new LongLongMap(0);
    long items = 0;
    long itemBytes = 0;
    long renewableBytes = 0;
    long renewables = 0;
    long expiringItems = 0;
    for (boolean has = firstFrom(KeySpan.OPEN, 0, 0, each); has; has = step(false, each)) {
      Check.that(locate(each) >= 0, "the hash table has each ordered key");
      Check.that(
          items++ == 0 || found.compareKey(each.buffer(), each.keyOffset(), each.keyLength()) < 0,
          "keys ascend");
      found.set(each);
      visitor.accept(each);
      itemBytes += each.itemBytes();
      renewableBytes += each.isRenewable() ? each.itemBytes() : 0;
      renewables += each.isRenewable() ? 1 : 0;
      expiringItems += each.expiresAtMillis() == Items.NEVER ? 0 : 1;
      if (each.lease() != Items.NO_LEASE) {
        leaseKeys.put(each.lease(), leaseKeys.get(each.lease()) + 1);
      }
    }
    Check.that(items == size && itemBytes == storedBytes, "a memtable's items add up", items);
    Check.that(
        renewableBytes == expiring.renewableBytes() && renewables == expiring.renewables(),
        "renewable items add up");
    Check.that(table.audit(sweep::audit) == size, "the hash table has only ordered keys", size);
    long dueMillis = firstExpiryMillis();
    for (boolean has = firstToExpire(each); has; has = nextToExpire(each)) {
      Check.that(each.expiresAtMillis() >= dueMillis, "expiry times ascend", dueMillis);
      dueMillis = each.expiresAtMillis();
      expiringItems--;
    }
    Check.that(expiringItems == 0, "the expiry index has each item with a TTL", expiringItems);
    for (long lease : leaseKeys.keysAscending()) {
      Check.that(keysOfLease(lease) == leaseKeys.get(lease), "the lease index has each leased key");
    }
  }

  /** For tests of the table's invariants. */
  HashTable table() {
    return table;
  }

  /** For tests of the tree's invariants. */
  OrderedKeys order() {
    return order;
  }

  /** For tests of the tree's memory. */
  KeyPageStock keyPages() {
    return keyPages;
  }
}
