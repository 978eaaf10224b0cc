package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/**
 * How {@link OrderedKeys} refers to an item. Its <i>name</i> is the hash of its key, and the {@link
 * HashTable} tells where it lies. So an item can move to another slot without a change of the tree.
 *
 * <p>If two keys have one hash, both are named by their addresses instead. One bit tells the two
 * kinds apart: every hash has it, and no address.
 */
final class KeyNames {

  /** No offset in a chunk has this bit, and a table does not look at it to place a hash. */
  static final long HASH_BIT = 1L << 31;

  private final Slabs slabs;
  private final HashTable table;

  /** What {@link #touch} has read: so that the compiler does not leave the reads out. */
  @SuppressWarnings("UnusedVariable")
  private long touched;

  KeyNames(HashTable table) {
    this.slabs = table.slabs();
    this.table = table;
  }

  static boolean isAddress(long name) {
    return (name & HASH_BIT) == 0;
  }

  /** The address of the item with a name. */
  long address(long name) {
    return isAddress(name) ? name : anyWith(name);
  }

  /** The address of an item with this hash, or {@link Blocks#NONE}. */
  long anyWith(long hash) {
    long location = table.find(hash);
    return location < 0 ? Blocks.NONE : Sweep.address(table.addressAt(location));
  }

  /** The name for an item that the table has. */
  long nameOf(long hash, long address) {
    return table.findNext(hash, table.find(hash)) < 0 ? hash : address;
  }

  /**
   * Lets the items with some names wait for memory together, and forgets the names.
   *
   * @param itemBytes how much of each is wanted
   */
  void touch(long[] names, int count, int itemBytes) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += table.touch(names[i]);
    }
    // The loads get loops of their own. Only few of them would overlap with searches in between.
    int found = 0;
    for (int i = 0; i < count; i++) {
      long address = anyWith(names[i]);
      if (address != Blocks.NONE) {
        names[found++] = address;
      }
    }
    for (int i = 0; i < found; i++) {
      sum += slabs.touch(names[i], found < 2 ? 0 : itemBytes);
    }
    touched = sum;
  }

  /** The buffer that an address points into. */
  ByteBuffer buffer(long address) {
    return slabs.buffer(address);
  }

  /** Where in its buffer the key of an item begins. */
  static int keyOffset(long address) {
    return Blocks.offset(address) + Items.HEADER_BYTES;
  }

  int keyLength(long address) {
    return Items.keyLength(buffer(address), Blocks.offset(address));
  }

  /** How many first bytes the keys of two items have in common. */
  int commonBytes(long one, long two) {
    int most = Math.min(keyLength(one), keyLength(two));
    ByteBuffer ones = buffer(one);
    ByteBuffer twos = buffer(two);
    int common = 0;
    for (int step = Long.BYTES; step > 0; step /= Long.BYTES) {
      while (common + step <= most
          && Bytes.equal(ones, keyOffset(one) + common, twos, keyOffset(two) + common, step)) {
        common += step;
      }
    }
    return common;
  }
}
