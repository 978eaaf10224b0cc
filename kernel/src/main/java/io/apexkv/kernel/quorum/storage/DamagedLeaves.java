package io.apexkv.kernel.quorum.storage;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The Merkle leaves of one keyspace from which a corrupt table block may have removed writes. In a
 * damaged leaf, an absent key may be a lost key. {@code LeafRepair} describes the repair.
 */
public final class DamagedLeaves {

  /** The encoded size of one leaf. */
  static final int LEAF_BYTES = Character.BYTES + 5 * Long.BYTES + 3;

  /** The time of an absent key, for {@link #untrustedUpTo}. */
  public static final long ABSENT = -1;

  private static final int NO_FENCE = Integer.MAX_VALUE;

  private static final class Loss {
    /** No lost write is newer. */
    long newestTime;

    /** Whether the leaf's digest may still include lost writes. */
    boolean isUnmeasured;

    /** Whether the leaf has taken a write that may be older than a lost write of its key. */
    boolean mayBeStale;

    /** Whether {@link LostWrites} may lack some of the lost writes. */
    boolean hasUnknownKeys;

    /** The time of the newest restored value, until a salvage has listed it; else 0. */
    long restoredTime;

    /** Whether an operator has accepted the loss. It is not persisted. */
    boolean isGivenUp;

    // Sums of the digests of writes.
    long lost;
    long skipped;
    long restored;

    /** A crash during a repair makes the replay skip exactly the lost writes. */
    boolean isRestored() {
      return !isUnmeasured && restored == (skipped == lost ? lost : lost + skipped);
    }
  }

  private final TreeMap<Integer, Loss> losses = new TreeMap<>();

  /** An epoch that began after the last loss. It is not persisted. */
  private int fenceEpoch = NO_FENCE;

  public boolean isEmpty() {
    return losses.isEmpty();
  }

  int size() {
    return losses.size();
  }

  boolean contains(int leaf) {
    return !isEmpty() && losses.containsKey(leaf);
  }

  /** A view in ascending order. Removing a leaf ends its repair. */
  public Set<Integer> leaves() {
    return losses.keySet();
  }

  public BitSet toBitSet() {
    BitSet bits = new BitSet();
    leaves().forEach(bits::set);
    return bits;
  }

  /** Records that a leaf may be about to lose writes up to a time. */
  void add(int leaf, long newestTime) {
    Loss loss = losses.computeIfAbsent(leaf, _ -> new Loss());
    loss.newestTime = Math.max(loss.newestTime, newestTime);
    loss.isUnmeasured = true;
    loss.isGivenUp = false;
    fenceEpoch = NO_FENCE;
  }

  /** The first leaf that awaits {@link #measured}; -1 if there is none. */
  public int firstUnmeasured() {
    for (Map.Entry<Integer, Loss> each : losses.entrySet()) {
      if (each.getValue().isUnmeasured) {
        return each.getKey();
      }
    }
    return -1;
  }

  /** Records by how much a leaf's digest exceeded the digest of its remaining items. */
  void measured(int leaf, long lostDigest) {
    Loss loss = get(leaf);
    loss.isUnmeasured = false;
    loss.lost += lostDigest;
    loss.restored = lostDigest == 0 ? loss.restored : 0; // restored writes may be lost again
    endIfRestored(leaf);
  }

  public void giveUp(int leaf) {
    get(leaf).isGivenUp = true;
  }

  public boolean isGivenUp(int leaf) {
    return get(leaf).isGivenUp;
  }

  void losesUnknownKeys(int leaf) {
    get(leaf).hasUnknownKeys = true;
  }

  void restoringValue(int leaf, long time) {
    get(leaf).restoredTime = Math.max(get(leaf).restoredTime, time);
  }

  /**
   * A salvage must hide the leaf's values up to this time, because an unknown lost write may have
   * overwritten any of them. Returns 0 if there are no such values.
   */
  public long suspectUpTo(int leaf) {
    return isGivenUp(leaf) && get(leaf).hasUnknownKeys ? get(leaf).restoredTime : 0;
  }

  /** Records that {@link LostWrites} has a write of this time for each suspect value. */
  public void listedSuspects(int leaf, long time) {
    Loss loss = get(leaf);
    loss.newestTime = Math.max(loss.newestTime, time);
    loss.restoredTime = 0;
  }

  public boolean needsFence() {
    return !isEmpty() && fenceEpoch == NO_FENCE;
  }

  public void fence(int epoch) {
    fenceEpoch = epoch;
  }

  /** Whether an epoch began after all losses. */
  boolean isFenced(int epoch) {
    return isEmpty() || epoch >= fenceEpoch;
  }

  /** Whether a write could be older than a lost write, or be a lost write. */
  boolean mayPrecedeLoss(int leaf, long time) {
    return contains(leaf) && time <= get(leaf).newestTime;
  }

  /** Records that a logged write was not stored, so that it counts as lost. */
  void skipped(int leaf, long digest) {
    get(leaf).skipped += digest;
  }

  /** Records how a write that {@link #mayPrecedeLoss} has changed the leaf's digest. */
  void restored(int leaf, long digestChange) {
    get(leaf).restored += digestChange;
    get(leaf).mayBeStale = true;
    endIfRestored(leaf);
  }

  /** A read in this leaf must fail if its result has this time or a lower time. */
  long untrustedUpTo(int leaf) {
    if (!contains(leaf)) {
      return Long.MIN_VALUE;
    }
    return get(leaf).mayBeStale ? get(leaf).newestTime : ABSENT;
  }

  private void endIfRestored(int leaf) {
    if (get(leaf).isRestored()) {
      losses.remove(leaf);
    }
  }

  private Loss get(int leaf) {
    return Objects.requireNonNull(losses.get(leaf));
  }

  void encode(int leaf, ByteBuffer out) {
    Loss loss = get(leaf);
    out.putChar((char) leaf).putLong(loss.newestTime);
    out.putLong(loss.lost).putLong(loss.skipped).putLong(loss.restored);
    out.put((byte) (loss.isUnmeasured ? 1 : 0)).put((byte) (loss.mayBeStale ? 1 : 0));
    out.put((byte) (loss.hasUnknownKeys ? 1 : 0)).putLong(loss.restoredTime);
  }

  void decode(ByteBuffer in) {
    Loss loss = new Loss();
    losses.put((int) in.getChar(), loss);
    loss.newestTime = in.getLong();
    loss.lost = in.getLong();
    loss.skipped = in.getLong();
    loss.restored = in.getLong();
    loss.isUnmeasured = in.get() != 0;
    loss.mayBeStale = in.get() != 0;
    loss.hasUnknownKeys = in.get() != 0;
    loss.restoredTime = in.getLong();
  }
}
