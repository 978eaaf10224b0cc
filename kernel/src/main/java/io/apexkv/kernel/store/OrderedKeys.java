package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/**
 * The items of a {@link HashTable} in the order of their keys: a B+ tree of {@link KeyPages}. Keys
 * are compared as unsigned bytes, and a key comes before the longer ones that begin with it.
 *
 * <p>Only new and deleted keys change it, because it knows items by {@link KeyNames}. Its memory is
 * a {@link KeyPageStock}, which the owner asks for room first. After that nothing here can fail.
 *
 * <p>It has one <i>cursor</i>: a path from the root to an entry. Every operation moves it.
 */
final class OrderedKeys {

  /** Enough for more than 10^12 keys. */
  private static final int MOST_LEVELS = 6;

  private final KeyNames names;
  private final KeyPages pages;
  private final KeyPageStock stock;
  private final InsertHints recent;

  /** Made when the first page is full: many groups with few keys do without its arrays. */
  private @Nullable KeySpread spread;

  private long root = Blocks.NONE;

  /** Items that are named by their addresses. With a secret hash there is hardly ever one. */
  private long namedByAddress;

  // The cursor, by level:
  private final long[] path = new long[MOST_LEVELS];
  private final int[] indexes = new int[MOST_LEVELS];

  /** No keys, and no memory. */
  OrderedKeys(KeyNames names, KeyPageStock stock) {
    this.names = names;
    this.pages = new KeyPages(names);
    this.stock = stock;
    recent = new InsertHints(pages, MOST_LEVELS);
  }

  /** To be called before the table gets a new key: another key may lose its hash as a name. */
  void beforeAdd(long hash) {
    long twin = names.anyWith(hash);
    if (twin != Blocks.NONE && !KeyNames.isAddress(nameAt(twin))) {
      pages.setTarget(path[0], indexes[0], twin);
      namedByAddress++;
    }
  }

  /** Takes up an item that the table has just got. Its key is written. */
  void add(long hash, long address) {
    stock.keyAdded();
    if (root == Blocks.NONE) {
      root = stock.take();
      pages.clear(root, 0);
    }
    boolean isPresent = !recent.find(address, path, indexes) && find(address);
    Check.that(!isPresent, "a key is added once");
    recent.remember(path, indexes);
    long name = names.nameOf(hash, address);
    namedByAddress += KeyNames.isAddress(name) ? 1 : 0;
    pages.splice(path[0], indexes[0], 0, 1);
    pages.setTarget(path[0], indexes[0], name);
    pages.keysChanged(path[0], indexes[0], indexes[0] + 1);
    repair();
  }

  /** An item is at a new address. Its key is still at the old one, too. */
  void moved(long address) {
    if (namedByAddress > 0 && KeyNames.isAddress(nameAt(address))) {
      pages.setTarget(path[0], indexes[0], address);
    }
  }

  /** Forgets an item that the table still has. */
  void remove(long address) {
    nameAt(address);
    removeAtCursor(1);
  }

  /**
   * Forgets some items from the cursor on, which is much cheaper than one by one. The cursor stays
   * only if there is none.
   *
   * @param leaves gets their addresses in turn, until it refuses one. It may take each from the
   *     table
   * @return how many
   */
  int removeWhile(LongPredicate leaves) {
    int count = pages.count(path[0]);
    int most = Math.min(count - indexes[0], Math.max(1, count - 1)); // a leaf needs a first key
    int removed = 0;
    while (removed < most && leaves.test(pages.item(path[0], indexes[0] + removed))) {
      if (removed++ % Ahead.KEYS == 0) {
        pages.touch(path[0], indexes[0] + removed);
      }
    }
    if (removed > 0) {
      removeAtCursor(removed);
    }
    return removed;
  }

  private void removeAtCursor(int count) {
    for (int i = 0; i < count; i++) {
      namedByAddress -= KeyNames.isAddress(pages.target(path[0], indexes[0] + i)) ? 1 : 0;
    }
    pages.splice(path[0], indexes[0], count, 0);
    repair();
    if (pages.count(root) == 0) {
      stock.give(root);
      root = Blocks.NONE;
      recent.forget();
    }
    for (int i = 0; i < count; i++) {
      stock.keyRemoved();
    }
  }

  /** The address of the first item whose key is at least this one, or {@link Blocks#NONE}. */
  long firstFrom(ByteBuffer key, int offset, int length) {
    if (root == Blocks.NONE) {
      return Blocks.NONE;
    }
    find(key, offset, length);
    indexes[0]--;
    return step(1);
  }

  /**
   * The address of the last item whose key is below this one, or {@link Blocks#NONE}. An empty key
   * stands for the end.
   */
  long lastBefore(ByteBuffer key, int offset, int length) {
    if (root == Blocks.NONE) {
      return Blocks.NONE;
    }
    if (length > 0) {
      find(key, offset, length);
      return step(-1);
    }
    int top = pages.level(root);
    path[top] = root;
    indexes[top] = pages.count(root) - 1;
    return descend(top, -1);
  }

  /**
   * Moves the cursor to the next item (1) or the previous one (-1).
   *
   * @return its address, or {@link Blocks#NONE} if there is none
   */
  long walk(int direction) {
    if (indexes[0] % Ahead.KEYS == 0) {
      int from = direction > 0 ? indexes[0] + 1 : Math.max(0, indexes[0] - Ahead.KEYS);
      pages.touch(path[0], from);
    }
    return step(direction);
  }

  private long step(int direction) {
    for (int level = 0; ; level++) {
      int index = indexes[level] + direction;
      if (index >= 0 && index < pages.count(path[level])) {
        indexes[level] = index;
        return descend(level, direction);
      }
      if (path[level] == root) {
        return Blocks.NONE;
      }
    }
  }

  /** Goes down from the cursor's entry on a level, to the item that comes first in a direction. */
  private long descend(int from, int direction) {
    for (int level = from - 1; level >= 0; level--) {
      path[level] = pages.target(path[level + 1], indexes[level + 1]);
      indexes[level] = direction > 0 ? 0 : pages.count(path[level]) - 1;
    }
    return names.address(pages.target(path[0], indexes[0]));
  }

  /** Moves the cursor to the entry with the key of an item, and returns the name there. */
  private long nameAt(long address) {
    boolean isPresent = find(address);
    Check.that(isPresent, "every key of the table is in the tree");
    return pages.target(path[0], indexes[0]);
  }

  private boolean find(long address) {
    return find(names.buffer(address), KeyNames.keyOffset(address), names.keyLength(address));
  }

  /** Moves the cursor to a key, or to the place that it would get; returns whether it is there. */
  private boolean find(ByteBuffer key, int offset, int length) {
    long page = root;
    for (int level = pages.level(root); ; level--) {
      int found = pages.search(page, key, offset, length);
      path[level] = page;
      if (level == 0) {
        indexes[0] = found >= 0 ? found : ~found;
        return found >= 0;
      }
      indexes[level] = found >= 0 ? found : Math.max(0, ~found - 1);
      page = pages.target(page, indexes[level]);
    }
  }

  /** After a change at the cursor: first the keys of the pages above it, then the shape. */
  private void repair() {
    int top = pages.level(root);
    for (int level = 1; level <= top && indexes[level - 1] == 0; level++) {
      pages.keysChanged(path[level], indexes[level], indexes[level] + 1);
    }
    for (int level = 1; level <= top; level++) {
      if (!KeySpread.isDue(pages.count(path[level - 1]), pages.count(path[level]))) {
        return;
      }
      recent.forget();
      spread().around(path[level], indexes[level]);
    }
    long oldRoot = root;
    if (pages.count(oldRoot) == KeyPages.FULL) {
      recent.forget();
      root = stock.take();
      pages.clear(root, top + 1);
      pages.setCount(root, 1);
      pages.setTarget(root, 0, oldRoot);
      spread().around(root, 0);
      pages.choosePrefix(root);
      pages.readHeads(root, 0, pages.count(root));
    } else if (top > 0 && pages.count(oldRoot) == 1) {
      root = pages.target(oldRoot, 0);
      stock.give(oldRoot);
    }
  }

  private KeySpread spread() {
    KeySpread made = spread;
    if (made == null) {
      made = new KeySpread(pages, stock);
      spread = made;
    }
    return made;
  }

  /** For tests of the tree's invariants. */
  KeyPages pages() {
    return pages;
  }

  /** For the same tests; {@link Blocks#NONE} without keys. */
  long root() {
    return root;
  }
}
