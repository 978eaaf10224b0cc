package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Mix;
import java.nio.ByteBuffer;

/**
 * Some items, ordered by a number that each has, then by version and key. So the order is the same
 * on all replicas, wherever the items lie.
 *
 * <p>It is a treap (Seidel and Aragon, <i>Randomized Search Trees</i>, 1996). The addresses of an
 * item's two children lie behind it in its slot, so adding an item needs no further memory. Its
 * priority is a secret hash of its address, so no client can make the tree deep.
 */
final class ItemTreap {

  /** What an item needs behind itself. */
  static final int LINK_BYTES = 16;

  private static final int LEFT = 0;
  private static final int RIGHT = 1;

  /** The number by which items are ordered. */
  interface Rank {
    long of(ByteBuffer buffer, int item);
  }

  private final Slabs slabs;
  private final long secret;
  private final Rank rank;
  private final int linksAt;
  private long root = Blocks.NONE;

  /**
   * @param linksAt bytes between the end of an item and its links
   */
  ItemTreap(Slabs slabs, long secret, Rank rank, int linksAt) {
    this.slabs = slabs;
    this.secret = secret;
    this.rank = rank;
    this.linksAt = linksAt;
  }

  /** The address of the first item whose rank is at least this, or {@link Blocks#NONE}. */
  long firstFrom(long least) {
    long found = Blocks.NONE;
    for (long node = root; node != Blocks.NONE; ) {
      boolean fits = rankOf(node) >= least;
      found = fits ? node : found;
      node = child(node, fits ? LEFT : RIGHT);
    }
    return found;
  }

  /** The address of the item that comes after this one, or {@link Blocks#NONE}. */
  long after(ByteBuffer buffer, int item) {
    long found = Blocks.NONE;
    for (long node = root; node != Blocks.NONE; ) {
      boolean isLater = compare(buffer, item, node) < 0;
      found = isLater ? node : found;
      node = child(node, isLater ? LEFT : RIGHT);
    }
    return found;
  }

  /** How many items have this rank. It looks at each of them. */
  int count(long wanted) {
    return count(root, wanted);
  }

  private int count(long tree, long wanted) {
    if (tree == Blocks.NONE) {
      return 0;
    }
    long own = rankOf(tree);
    int before = own >= wanted ? count(child(tree, LEFT), wanted) : 0;
    int behind = own <= wanted ? count(child(tree, RIGHT), wanted) : 0;
    return before + (own == wanted ? 1 : 0) + behind;
  }

  long rankOf(long address) {
    return rank.of(slabs.buffer(address), Blocks.offset(address));
  }

  /** Takes up an item that is whole. */
  void add(long address) {
    setChild(address, LEFT, Blocks.NONE);
    setChild(address, RIGHT, Blocks.NONE);
    root = insert(root, address);
  }

  /** Forgets an item before it changes or is freed. */
  void remove(long address) {
    root = without(root, address);
  }

  private long insert(long tree, long address) {
    if (tree == Blocks.NONE) {
      return address;
    }
    int side = side(tree, address);
    long below = insert(child(tree, side), address);
    if (priority(below) < priority(tree)) {
      setChild(tree, side, below);
      return tree;
    }
    setChild(tree, side, child(below, 1 - side));
    setChild(below, 1 - side, tree);
    return below;
  }

  private long without(long tree, long address) {
    Check.that(tree != Blocks.NONE, "an item that is removed from an order is in it");
    if (tree == address) {
      return joined(child(tree, LEFT), child(tree, RIGHT));
    }
    int side = side(tree, address);
    setChild(tree, side, without(child(tree, side), address));
    return tree;
  }

  private long joined(long left, long right) {
    if (left == Blocks.NONE || right == Blocks.NONE) {
      return left == Blocks.NONE ? right : left;
    }
    if (priority(left) > priority(right)) {
      setChild(left, RIGHT, joined(child(left, RIGHT), right));
      return left;
    }
    setChild(right, LEFT, joined(left, child(right, LEFT)));
    return right;
  }

  /** Of two items, the one that comes first in this order; either may be {@link Blocks#NONE}. */
  long earlier(long one, long other) {
    if (one == Blocks.NONE || other == Blocks.NONE) {
      return one == Blocks.NONE ? other : one;
    }
    return side(other, one) == LEFT ? one : other;
  }

  private int side(long tree, long address) {
    return compare(slabs.buffer(address), Blocks.offset(address), tree) < 0 ? LEFT : RIGHT;
  }

  private int compare(ByteBuffer buffer, int item, long address) {
    ByteBuffer others = slabs.buffer(address);
    int other = Blocks.offset(address);
    int order = Long.compare(rank.of(buffer, item), rank.of(others, other));
    return order != 0 ? order : breakTie(buffer, item, others, other);
  }

  /** The order of two items of equal rank. */
  static int breakTie(ByteBuffer buffer, int item, ByteBuffer others, int other) {
    int order = Long.compare(Items.changed(buffer, item), Items.changed(others, other));
    int keyLength = Items.keyLength(buffer, item);
    if (order == 0) {
      order = Integer.compare(keyLength, Items.keyLength(others, other));
    }
    int at = Items.HEADER_BYTES;
    int end = at + keyLength;
    while (order == 0
        && at + Long.BYTES <= end
        && buffer.getLong(item + at) == others.getLong(other + at)) {
      at += Long.BYTES;
    }
    for (; order == 0 && at < end; at++) {
      order = Byte.compare(buffer.get(item + at), others.get(other + at));
    }
    return order;
  }

  private long priority(long address) {
    return Mix.mix64(address ^ secret);
  }

  private long child(long address, int side) {
    return slabs.buffer(address).getLong(linkAt(address, side));
  }

  private void setChild(long address, int side, long child) {
    slabs.buffer(address).putLong(linkAt(address, side), child);
  }

  private int linkAt(long address, int side) {
    int item = Blocks.offset(address);
    return item + Items.bytes(slabs.buffer(address), item) + linksAt + side * Long.BYTES;
  }
}
