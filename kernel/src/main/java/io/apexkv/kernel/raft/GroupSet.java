package io.apexkv.kernel.raft;

import java.util.Arrays;

/**
 * A set of a node's groups, by their places from 0: one bit for each. A loop over it costs as much
 * as there are groups in it, and visits them in ascending order:
 *
 * <pre>{@code
 * for (int place = set.first(); place >= 0; place = set.next(place)) { ... }
 * }</pre>
 *
 * <p>Groups may be added and removed during a loop; one that is added behind it is not visited.
 */
public final class GroupSet {

  private long[] bits = new long[1];

  /** An empty set. */
  public GroupSet() {}

  /** Adds a group. */
  public void add(int place) {
    int word = place >>> 6;
    if (word >= bits.length) {
      bits = Arrays.copyOf(bits, Math.max(word + 1, 2 * bits.length));
    }
    bits[word] |= 1L << place;
  }

  /** Adds all groups of another set. */
  void addAll(GroupSet other) {
    for (int place = other.first(); place >= 0; place = other.next(place)) {
      add(place);
    }
  }

  boolean contains(int place) {
    return place >>> 6 < bits.length && (bits[place >>> 6] & 1L << place) != 0;
  }

  /** Removes a group. */
  public void remove(int place) {
    if (place >>> 6 < bits.length) {
      bits[place >>> 6] &= ~(1L << place);
    }
  }

  /** Empties the set. */
  public void clear() {
    for (int word = 0; word < bits.length; word++) {
      bits[word] = 0;
    }
  }

  /** Whether no group is in it. */
  public boolean isEmpty() {
    return first() < 0;
  }

  /** How many groups are in it. */
  public int size() {
    int size = 0;
    for (long word : bits) {
      size += Long.bitCount(word);
    }
    return size;
  }

  /** The first place that is not in the set. */
  int firstAbsent() {
    int word = 0;
    while (word < bits.length && bits[word] == -1L) {
      word++;
    }
    return (word << 6) + (word < bits.length ? Long.numberOfTrailingZeros(~bits[word]) : 0);
  }

  /** The first group, or -1 if there is none. */
  public int first() {
    return next(-1);
  }

  /** The next group behind a place, or -1 if there is none. */
  public int next(int place) {
    int from = place + 1;
    int word = from >>> 6;
    if (word >= bits.length) {
      return -1;
    }
    long left = bits[word] & -1L << from;
    while (left == 0) {
      if (++word == bits.length) {
        return -1;
      }
      left = bits[word];
    }
    return (word << 6) + Long.numberOfTrailingZeros(left);
  }

  /** The first group of a loop that begins at a place and goes round, or -1 if there is none. */
  public int firstFrom(int begin) {
    int place = next(begin - 1);
    return place >= 0 ? place : first();
  }

  /** The next group of a loop that began at {@link #firstFrom}, or -1 at its end. */
  public int nextFrom(int begin, int place) {
    int next = next(place);
    if (place < begin) {
      return next < begin ? next : -1;
    }
    if (next >= 0) {
      return next;
    }
    int first = first();
    return first < begin ? first : -1;
  }
}
