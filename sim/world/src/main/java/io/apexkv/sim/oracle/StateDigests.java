package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.world.AlteredItem;

/** Replicas that have applied the same index have the same digest of their state. */
public final class StateDigests extends Oracle {

  private static final int INDEX_BITS = 44;

  private final LongLongMap digests = new LongLongMap(0);
  private long compared;

  /** The item that the simulator has altered on one node, until that is repaired. */
  private @Nullable AlteredItem altered;

  private int alteredNode;

  public StateDigests() {
    super("state-digest");
  }

  /** How many comparisons were made. */
  public long compared() {
    return compared;
  }

  /** What {@link #known} answers if no state of an index was seen. */
  static final long UNKNOWN = 0;

  /** What stands for the state of a partition: the digest of its contents, and its log time. */
  public static long of(long contents, long logTimeMillis) {
    return contents + (logTimeMillis << 1);
  }

  /** What stands for the state of group 0. {@link EqualMaps} compares the maps of a version. */
  public static long ofMap(long version) {
    return version << 1;
  }

  /** What is known of a digest: all but its last bit. */
  static long stored(long digest) {
    return digest | 1;
  }

  /** The {@link #stored} digest of the state after an entry, as the first replica showed it. */
  long known(int group, long applied) {
    return digests.get((long) group << INDEX_BITS | applied);
  }

  /** A state that nobody judges, but others may ask for. */
  void learns(int node, int group, long applied, long digest) {
    if (known(group, applied) == UNKNOWN && shift(node, group) == 0) {
      digests.put((long) group << INDEX_BITS | applied, stored(digest));
    }
  }

  /** The entry at an index is lost, and another one will take its place. */
  void forget(int group, long index) {
    digests.remove((long) group << INDEX_BITS | index);
  }

  /** From now on, only this node may differ, and only by this item; null: none may. */
  void expect(int node, @Nullable AlteredItem item) {
    alteredNode = node;
    altered = item;
  }

  /** Whether the state of a replica is one that is {@link #known}. */
  boolean isSame(int node, int group, long digest, long known) {
    return stored(digest) == known || stored(digest - shift(node, group)) == known;
  }

  private long shift(int node, int group) {
    return altered != null && node == alteredNode && group == altered.group()
        ? altered.digestDelta()
        : 0;
  }

  /** A node has this digest after applying this index. */
  public void shows(int node, int group, long applied, long digest) {
    long known = known(group, applied);
    if (known == UNKNOWN) {
      learns(node, group, applied, digest);
      return;
    }
    compared++;
    if (!isSame(node, group, digest, known)) {
      throw violation(
          "node "
              + node
              + " in group "
              + group
              + " has applied up to "
              + applied
              + " like another replica, but its state differs");
    }
  }
}
