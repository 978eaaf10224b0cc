package io.apexkv.kernel.watch;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The topics of a group, in a compressed trie (Morrison, <i>PATRICIA</i>, JACM 15(4), 1968). To
 * find those of a key takes at most one step for each of its bytes, however many topics there are.
 * Each node but the root has a topic or several children, so there are at most two nodes for a
 * topic.
 */
final class Topics {
  /** A key matches one prefix of each length at most. So this bounds the work of one change. */
  static final int MOST_PREFIX_LENGTHS = 128;

  /** It stands for the first {@code depth} bytes of {@code text}. */
  private static final class Node {
    final ByteBuffer text;
    final int depth;

    /** In the order of their bytes at this node's depth. */
    final ArrayList<Node> children = new ArrayList<>();

    @Nullable Node parent;
    @Nullable Topic key;
    @Nullable Topic prefix;

    Node(ByteBuffer text, int depth) {
      this.text = text;
      this.depth = depth;
    }

    /** The place of the child that goes on with a byte; if there is none, -1 - its place. */
    int placeOf(byte next) {
      int low = 0;
      int high = children.size() - 1;
      while (low <= high) {
        int middle = (low + high) >>> 1;
        int difference = children.get(middle).text.get(depth) - next;
        if (difference == 0) {
          return middle;
        } else if (difference < 0) {
          low = middle + 1;
        } else {
          high = middle - 1;
        }
      }
      return -1 - low;
    }

    /** Adds a child, or replaces the one that begins like it. */
    Node adopt(Node child) {
      int place = placeOf(child.text.get(depth));
      if (place < 0) {
        children.add(-1 - place, child);
      } else {
        children.set(place, child);
      }
      child.parent = this;
      return child;
    }

    /** The child with which a key goes on, in all of the child's bytes; else null. */
    @Nullable
    Node below(ByteBuffer key, int offset, int length) {
      int place = depth < length ? placeOf(key.get(offset + depth)) : -1;
      Node child = place < 0 ? null : children.get(place);
      return child != null
              && child.depth <= length
              && Bytes.equal(child.text, depth, key, offset + depth, child.depth - depth)
          ? child
          : null;
    }
  }

  private final Node root = new Node(ByteBuffer.allocate(0), 0);

  /** By length: how many prefixes have it. */
  private final TreeMap<Integer, Integer> prefixLengths = new TreeMap<>();

  boolean takesPrefix(int length) {
    return prefixLengths.size() < MOST_PREFIX_LENGTHS || prefixLengths.containsKey(length);
  }

  /** Adds the topics that match a key to a list. */
  void find(ByteBuffer key, int offset, int length, List<Topic> found) {
    for (Node node = root; node != null; node = node.below(key, offset, length)) {
      if (node.prefix != null) {
        found.add(node.prefix);
      }
      if (node.key != null && node.depth == length) {
        found.add(node.key);
      }
    }
  }

  /** The topic of a key or prefix, for one more watch. */
  Topic join(ByteBuffer buffer, int offset, int length, boolean isPrefix) {
    ByteBuffer text = ByteBuffer.allocate(length).put(0, buffer, offset, length);
    Node node = nodeFor(text);
    Topic topic = isPrefix ? node.prefix : node.key;
    if (topic == null) {
      topic = new Topic(text, isPrefix);
      set(node, isPrefix, topic);
    }
    topic.watches++;
    return topic;
  }

  /** A watch has ended. The topic goes with its last one. */
  void leave(Topic topic) {
    if (--topic.watches > 0) {
      return;
    }
    Node node = deepest(topic.text);
    set(node, topic.isPrefix, null);
    while (node.parent != null
        && node.key == null
        && node.prefix == null
        && node.children.size() < 2) {
      Node parent = node.parent;
      if (node.children.isEmpty()) {
        parent.children.remove(parent.placeOf(node.text.get(parent.depth)));
        parent.children.trimToSize();
      } else {
        parent.adopt(node.children.getFirst());
      }
      node = parent;
    }
  }

  private void set(Node node, boolean isPrefix, @Nullable Topic topic) {
    if (isPrefix) {
      node.prefix = topic;
      prefixLengths.merge(node.depth, topic == null ? -1 : 1, Integer::sum);
      prefixLengths.remove(node.depth, 0);
    } else {
      node.key = topic;
    }
  }

  /** The last node on the way to a text. */
  private Node deepest(ByteBuffer text) {
    Node node = root;
    for (Node next = root; next != null; next = node.below(text, 0, text.capacity())) {
      node = next;
    }
    return node;
  }

  /** The node of a text, which is made if there is none. */
  private Node nodeFor(ByteBuffer text) {
    int length = text.capacity();
    Node node = deepest(text);
    int place = node.depth < length ? node.placeOf(text.get(node.depth)) : -1;
    if (place >= 0) { // the text ends or turns off on the way to this child
      Node child = node.children.get(place);
      int depth = node.depth;
      while (depth < length && text.get(depth) == child.text.get(depth)) {
        depth++;
      }
      node = node.adopt(fork(text, depth));
      node.adopt(child);
    }
    return node.depth == length ? node : node.adopt(new Node(text, length));
  }

  /** It has its own bytes: it may live longer than the topic, whose key may be long. */
  private static Node fork(ByteBuffer text, int depth) {
    return new Node(ByteBuffer.allocate(depth).put(0, text, 0, depth), depth);
  }

  /** For tests: the nodes without the root. */
  int nodes() {
    return allNodes().size() - 1;
  }

  private List<Node> allNodes() {
    List<Node> all = new ArrayList<>(List.of(root));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).children);
    }
    return all;
  }

  boolean has(Topic topic) {
    List<Topic> found = new ArrayList<>();
    find(topic.text, 0, topic.text.capacity(), found);
    return found.contains(topic);
  }

  /** Checks the trie and the lengths of its prefixes. Returns the number of watches. */
  int audit() {
    TreeMap<Integer, Integer> lengths = new TreeMap<>();
    int watches = 0;
    for (Node node : allNodes()) {
      int own =
          (node.key == null ? 0 : node.key.watches)
              + (node.prefix == null ? 0 : node.prefix.watches);
      Check.that(own > 0 || node.children.size() > 1 || node.depth == 0, "the trie is compressed");
      watches += own;
      if (node.prefix != null) {
        lengths.merge(node.depth, 1, Integer::sum);
      }
    }
    Check.that(lengths.equals(prefixLengths), "the prefixes of each length add up");
    return watches;
  }
}
