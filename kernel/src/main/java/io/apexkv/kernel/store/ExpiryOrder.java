package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Mix;
import java.nio.ByteBuffer;

/**
 * The items that have an expiry time, ordered by that time, then by version and key. So the order
 * is the same on all replicas, wherever the items lie.
 *
 * <p>It is a treap (Seidel and Aragon, <i>Randomized Search Trees</i>, 1996). The addresses of an
 * item's two children lie behind it in its slot, so adding an item needs no further memory. Its
 * priority is a secret hash of its address, so no client can make the tree deep.
 */
final class ExpiryOrder {

  /** What an item needs behind itself. */
  static final int LINK_BYTES = 16;

  private static final int LEFT = 0;
  private static final int RIGHT = 1;

  private final Slabs slabs;
  private final long secret;
  private long root = Blocks.NONE;
  private long first = Blocks.NONE;
  private long firstMillis = Items.NEVER;

  ExpiryOrder(Slabs slabs, long secret) {
    this.slabs = slabs;
    this.secret = secret;
  }

  /** The address of the item that expires first, or {@link Blocks#NONE}. */
  long first() {
    return first;
  }

  /** When that is; {@link Items#NEVER} if there is none. */
  long firstMillis() {
    return firstMillis;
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

  /** Takes up an item that is whole, if it has an expiry time. */
  void add(long address) {
    if (Items.expires(slabs.buffer(address), Blocks.offset(address))) {
      setChild(address, LEFT, Blocks.NONE);
      setChild(address, RIGHT, Blocks.NONE);
      setRoot(insert(root, address));
    }
  }

  /** Forgets an item before it changes or is freed, if it has an expiry time. */
  void remove(long address) {
    if (root != Blocks.NONE && Items.expires(slabs.buffer(address), Blocks.offset(address))) {
      setRoot(without(root, address));
    }
  }

  private void setRoot(long node) {
    root = node;
    first = node;
    while (first != Blocks.NONE && child(first, LEFT) != Blocks.NONE) {
      first = child(first, LEFT);
    }
    firstMillis =
        first == Blocks.NONE
            ? Items.NEVER
            : Items.expiresAtMillis(slabs.buffer(first), Blocks.offset(first));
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
    Check.that(tree != Blocks.NONE, "an item with an expiry time is in the order");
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

  private int side(long tree, long address) {
    return compare(slabs.buffer(address), Blocks.offset(address), tree) < 0 ? LEFT : RIGHT;
  }

  private int compare(ByteBuffer buffer, int item, long address) {
    ByteBuffer others = slabs.buffer(address);
    int other = Blocks.offset(address);
    int order =
        Long.compare(Items.expiresAtMillis(buffer, item), Items.expiresAtMillis(others, other));
    if (order == 0) {
      order = Long.compare(Items.changed(buffer, item), Items.changed(others, other));
    }
    int keyLength = Items.keyLength(buffer, item);
    if (order == 0) {
      order = Integer.compare(keyLength, Items.keyLength(others, other));
    }
    for (int at = Items.HEADER_BYTES; order == 0 && at < Items.HEADER_BYTES + keyLength; at++) {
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
    return item + Items.bytes(slabs.buffer(address), item) + side * Long.BYTES;
  }
}
