package io.apexkv.kernel.store;

import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/**
 * The pages of {@link OrderedKeys}. A page is known by its address, and has its entries in the
 * order of their keys:
 *
 * <pre>
 *   count u16 · prefixLength u16 · level u8 · 3 unused · the prefix, if it has at most 56 bytes
 *   entries: head u64 · target u64
 * </pre>
 *
 * <p>In a leaf (level 0), a <i>target</i> is the {@linkplain KeyNames name} of an item. In other
 * pages it is a page of the next lower level, and the entry's key is the first key below that page.
 * So no key is stored twice, however long it is.
 *
 * <p>All keys of a page begin with its <i>prefix</i>. A <i>head</i> is the next 8 bytes of a key,
 * filled up with zeros. A search reads an item only where heads are equal (Bayer and Unterauer,
 * <i>Prefix B-Trees</i>, 1977; Graefe and Larson, <i>B-Tree Indexes and CPU Caches</i>, 2001).
 */
final class KeyPages {

  static final int PAGE_BYTES = MemoryPools.KEY_PAGE_BYTES;

  private static final int PREFIX_LENGTH = 2;
  private static final int LEVEL = 4;
  private static final int PREFIX = 8;
  private static final int ENTRIES = 64;
  private static final int ENTRY_BYTES = 16;

  /** The entries that fit in a page. */
  static final int FULL = (PAGE_BYTES - ENTRIES) / ENTRY_BYTES;

  /** A prefix grows in such steps, because each change reads all keys of the page. */
  private static final int PREFIX_STEP = 4;

  /** The header of an item and a usual key. */
  private static final int TOUCHED_BYTES = 96;

  private final KeyNames names;
  private final long[] touching = new long[Ahead.KEYS];

  KeyPages(KeyNames names) {
    this.names = names;
  }

  /** Makes a page empty. */
  void clear(long page, int level) {
    names.buffer(page).putInt(Blocks.offset(page), 0);
    names.buffer(page).put(Blocks.offset(page) + LEVEL, (byte) level);
  }

  int count(long page) {
    return names.buffer(page).getShort(Blocks.offset(page));
  }

  void setCount(long page, int count) {
    names.buffer(page).putShort(Blocks.offset(page), (short) count);
  }

  int level(long page) {
    return names.buffer(page).get(Blocks.offset(page) + LEVEL);
  }

  int prefixLength(long page) {
    return names.buffer(page).getShort(Blocks.offset(page) + PREFIX_LENGTH);
  }

  long head(long page, int index) {
    return names.buffer(page).getLong(entry(page, index));
  }

  void setHead(long page, int index, long head) {
    names.buffer(page).putLong(entry(page, index), head);
  }

  long target(long page, int index) {
    return names.buffer(page).getLong(entry(page, index) + Long.BYTES);
  }

  void setTarget(long page, int index, long target) {
    names.buffer(page).putLong(entry(page, index) + Long.BYTES, target);
  }

  /** The address of the item that has an entry's key. */
  long item(long page, int index) {
    long target = target(page, index);
    for (int level = level(page); level > 0; level--) {
      target = target(target, 0);
    }
    return names.address(target);
  }

  /** Lets the items of {@link Ahead#KEYS} entries of a leaf wait for memory together. */
  void touch(long page, int from) {
    int count = Math.min(Ahead.KEYS, count(page) - from);
    for (int i = 0; i < count; i++) {
      touching[i] = target(page, from + i);
    }
    names.touch(touching, count, TOUCHED_BYTES);
  }

  /**
   * Replaces some entries by a number of undefined ones, which need {@link #setTarget} and then
   * {@link #keysChanged}.
   */
  void splice(long page, int index, int removed, int added) {
    ByteBuffer buffer = names.buffer(page);
    int count = count(page);
    int bytes = (count - index - removed) * ENTRY_BYTES;
    Bytes.copy(buffer, entry(page, index + removed), buffer, entry(page, index + added), bytes);
    setCount(page, count - removed + added);
  }

  /** The entries in [from, to) have new keys: gives them heads, and keeps the prefix true. */
  void keysChanged(long page, int from, int to) {
    int count = count(page);
    boolean isAtAnEnd = from == 0 || to == count;
    if (isAtAnEnd && prefixLength(page) > 0 && (to - from == count || !prefixHolds(page))) {
      choosePrefix(page);
      readHeads(page, 0, count);
    } else {
      readHeads(page, from, to);
    }
  }

  /** Some key has the prefix for sure. So all have it if the first and the last agree so far. */
  private boolean prefixHolds(long page) {
    return commonBytes(page) >= prefixLength(page);
  }

  private int commonBytes(long page) {
    return names.commonBytes(item(page, 0), item(page, count(page) - 1));
  }

  /** Sets the longest prefix that the keys allow. If its length changes, the heads are void. */
  void choosePrefix(long page) {
    setPrefix(page, commonBytes(page) / PREFIX_STEP * PREFIX_STEP);
  }

  /** The same, but it takes a length for which heads are at hand, if that is nearly as good. */
  void choosePrefix(long page, int known) {
    int common = commonBytes(page);
    setPrefix(page, common - known == PREFIX_STEP ? known : common / PREFIX_STEP * PREFIX_STEP);
  }

  private void setPrefix(long page, int length) {
    ByteBuffer buffer = names.buffer(page);
    buffer.putShort(Blocks.offset(page) + PREFIX_LENGTH, (short) length);
    if (length <= ENTRIES - PREFIX) {
      long first = item(page, 0);
      int prefix = Blocks.offset(page) + PREFIX;
      Bytes.copy(names.buffer(first), KeyNames.keyOffset(first), buffer, prefix, length);
    }
  }

  /** Takes the heads of the entries in [from, to) from their items. */
  void readHeads(long page, int from, int to) {
    int skipped = prefixLength(page);
    for (int index = from; index < to; index++) {
      if ((index - from) % Ahead.KEYS == 0 && to - index > 2 && level(page) == 0) {
        touch(page, index);
      }
      long item = item(page, index);
      int offset = KeyNames.keyOffset(item) + skipped;
      setHead(page, index, headOf(names.buffer(item), offset, names.keyLength(item) - skipped));
    }
  }

  /**
   * Finds a key by bisection.
   *
   * @return its index; or, if it is absent, the complement (~) of the index that it would get
   */
  int search(long page, ByteBuffer key, int offset, int length) {
    int skipped = prefixLength(page);
    int side = skipped == 0 ? 0 : compareWithPrefix(page, key, offset, Math.min(length, skipped));
    if (side != 0) {
      return side < 0 ? ~0 : ~count(page);
    }
    long head = headOf(key, offset + skipped, length - skipped);
    int low = 0;
    int high = count(page);
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = compare(page, middle, head, key, offset, length);
      if (order == 0) {
        return middle;
      }
      low = order > 0 ? middle + 1 : low;
      high = order > 0 ? high : middle;
    }
    return ~low;
  }

  /** Whether an item's key lies between an entry and the next one of this page. */
  boolean belongsBehind(long page, int index, long item) {
    ByteBuffer key = names.buffer(item);
    int offset = KeyNames.keyOffset(item);
    int length = names.keyLength(item);
    int skipped = prefixLength(page);
    if (index + 1 >= count(page)
        || (skipped > 0 && compareWithPrefix(page, key, offset, Math.min(length, skipped)) != 0)) {
      return false;
    }
    long head = headOf(key, offset + skipped, length - skipped);
    return compare(page, index, head, key, offset, length) > 0
        && compare(page, index + 1, head, key, offset, length) < 0;
  }

  private int compare(long page, int index, long head, ByteBuffer key, int offset, int length) {
    int order = Long.compareUnsigned(head, head(page, index));
    return order != 0
        ? order
        : compareRest(item(page, index), prefixLength(page), key, offset, length);
  }

  private int compareWithPrefix(long page, ByteBuffer key, int offset, int length) {
    int prefixLength = prefixLength(page);
    boolean isHere = prefixLength <= ENTRIES - PREFIX;
    long holder = isHere ? page : item(page, 0);
    int prefix = isHere ? Blocks.offset(page) + PREFIX : KeyNames.keyOffset(holder);
    return Bytes.compare(key, offset, length, names.buffer(holder), prefix, prefixLength);
  }

  private int compareRest(long item, int skipped, ByteBuffer key, int offset, int length) {
    return Bytes.compare(
        key,
        offset + skipped,
        length - skipped,
        names.buffer(item),
        KeyNames.keyOffset(item) + skipped,
        names.keyLength(item) - skipped);
  }

  private static long headOf(ByteBuffer buffer, int offset, int length) {
    long head = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      head = head << 8 | (i < length ? buffer.get(offset + i) & 0xFF : 0);
    }
    return head;
  }

  private static int entry(long page, int index) {
    return Blocks.offset(page) + ENTRIES + index * ENTRY_BYTES;
  }
}
