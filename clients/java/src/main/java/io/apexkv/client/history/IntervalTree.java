package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import java.util.Comparator;
import java.util.function.Consumer;

/**
 * Finds the half-open intervals that contain a point, in logarithmic time for each. It is an AVL
 * tree by start, whose nodes know the highest end below them (Cormen and others, "Introduction to
 * Algorithms", interval trees).
 */
final class IntervalTree<K, V> {
  private final class Node {
    final K start;
    final long id;
    final V value;

    // Null means no upper bound.
    final @Nullable K end;
    @Nullable K maxEnd;

    @Nullable Node left;
    @Nullable Node right;
    int height = 1;

    Node(K start, @Nullable K end, long id, V value) {
      this.start = start;
      this.end = end;
      this.id = id;
      this.value = value;
      maxEnd = end;
    }

    Node with(@Nullable Node newLeft, @Nullable Node newRight) {
      left = newLeft;
      right = newRight;
      height = 1 + Math.max(heightOf(left), heightOf(right));
      maxEnd = maxEndOf(left, maxEndOf(right, end));
      return this;
    }
  }

  private final Comparator<K> order;
  private @Nullable Node root;

  IntervalTree(Comparator<K> order) {
    this.order = order;
  }

  /**
   * @param end exclusive; null for no upper bound
   * @param id unique among the intervals with this start
   */
  void add(K start, @Nullable K end, long id, V value) {
    root = insert(root, new Node(start, end, id, value));
  }

  void remove(K start, long id) {
    root = delete(root, start, id);
  }

  /** Visits the values of the intervals that contain a point, ordered by start and id. */
  void forEachAt(K point, Consumer<V> action) {
    visit(root, point, action);
  }

  private void visit(@Nullable Node tree, K point, Consumer<V> action) {
    if (tree != null && isBelow(point, tree.maxEnd)) {
      visit(tree.left, point, action);
      if (order.compare(tree.start, point) <= 0) {
        if (isBelow(point, tree.end)) {
          action.accept(tree.value);
        }
        visit(tree.right, point, action);
      }
    }
  }

  private Node insert(@Nullable Node tree, Node added) {
    if (tree == null) {
      return added;
    }
    return compare(added.start, added.id, tree) < 0
        ? balance(insert(tree.left, added), tree, tree.right)
        : balance(tree.left, tree, insert(tree.right, added));
  }

  private @Nullable Node delete(@Nullable Node tree, K start, long id) {
    if (tree == null) {
      return null;
    }
    int side = compare(start, id, tree);
    if (side != 0) {
      return side < 0
          ? balance(delete(tree.left, start, id), tree, tree.right)
          : balance(tree.left, tree, delete(tree.right, start, id));
    }
    Node next = tree.right;
    while (next != null && next.left != null) {
      next = next.left;
    }
    return next == null
        ? tree.left
        : balance(tree.left, next, delete(tree.right, next.start, next.id));
  }

  /** Joins two subtrees, whose heights differ by at most two, and the node between them. */
  private Node balance(@Nullable Node left, Node middle, @Nullable Node right) {
    if (left != null && left.height > heightOf(right) + 1) {
      Node inner = left.right;
      return inner != null && inner.height > heightOf(left.left)
          ? inner.with(left.with(left.left, inner.left), middle.with(inner.right, right))
          : left.with(left.left, middle.with(inner, right));
    }
    if (right != null && right.height > heightOf(left) + 1) {
      Node inner = right.left;
      return inner != null && inner.height > heightOf(right.right)
          ? inner.with(middle.with(left, inner.left), right.with(inner.right, right.right))
          : right.with(middle.with(left, inner), right.right);
    }
    return middle.with(left, right);
  }

  private int compare(K start, long id, Node node) {
    int byStart = order.compare(start, node.start);
    return byStart != 0 ? byStart : Long.compare(id, node.id);
  }

  private boolean isBelow(K point, @Nullable K end) {
    return end == null || order.compare(point, end) < 0;
  }

  private @Nullable K maxEndOf(@Nullable Node tree, @Nullable K end) {
    return tree != null && end != null && isBelow(end, tree.maxEnd) ? tree.maxEnd : end;
  }

  private int heightOf(@Nullable Node tree) {
    return tree == null ? 0 : tree.height;
  }
}
