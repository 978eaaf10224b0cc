package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/**
 * Caches how many live keys lie in segments of the heads. Counts add up whole segments, and lists
 * skip those that have only deleted keys. Range reads add segments, and writes keep them exact.
 *
 * <p>The cache is local to a replica, so no log entry may depend on it.
 */
final class KeyCountCache {

  /** About what a segment takes on the heap, besides its two keys. */
  private static final int SEGMENT_BYTES = 192;

  private static final int RECENT_KEYS = Knob.MVCC_COUNT_RECENT_KEYS.defaultValue();

  /** The heads in {@code [from, to)}. */
  static final class Segment {
    final ByteBuffer from;
    final ByteBuffer to;
    int liveKeys;

    /** No key was created or deleted after this revision. */
    private long revision;

    private int creations;

    Segment(ByteBuffer from, ByteBuffer to, int liveKeys, long revision) {
      this.from = from;
      this.to = to;
      this.liveKeys = liveKeys;
      this.revision = revision;
    }

    /** Whether the count is right for a read that sees the changes before a bound. */
    boolean isValidAt(ChangeId bound) {
      return revision <= bound.lastWholeRevision();
    }

    private boolean contains(ByteBuffer key, int length) {
      return Bytes.compare(key, 0, length, from, 0, from.capacity()) >= 0
          && Bytes.compare(key, 0, length, to, 0, to.capacity()) < 0;
    }

    private boolean isCollected(long gcRevision) {
      return liveKeys == 0 && revision < gcRevision;
    }

    private int heapBytes() {
      return SEGMENT_BYTES + from.capacity() + to.capacity();
    }
  }

  private final Knobs knobs;

  /** Disjoint, and in key order. */
  private final ArrayList<Segment> segments = new ArrayList<>();

  /** A ring of the heads that were created or deleted last. */
  private final GrowingBuffer[] recentKeys = new GrowingBuffer[RECENT_KEYS];

  private long updates;
  private int heapBytes;

  KeyCountCache(Knobs knobs) {
    this.knobs = knobs;
    for (int i = 0; i < RECENT_KEYS; i++) {
      recentKeys[i] = new GrowingBuffer();
    }
  }

  /** The index of the first segment that ends after a key, which starts at offset 0. */
  int search(ByteBuffer key, int length) {
    int low = 0;
    for (int high = segments.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      ByteBuffer to = segments.get(middle).to;
      if (Bytes.compare(key, 0, length, to, 0, to.capacity()) < 0) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Null after the last segment. */
  @Nullable
  Segment get(int index) {
    return index < segments.size() ? segments.get(index) : null;
  }

  /** The number of {@link #update} calls so far. */
  long updates() {
    return updates;
  }

  /** Records that a key was created or deleted. Evicts a segment that has grown, to split it. */
  void update(MvccKey head, long revision, boolean isCreated) {
    recentKeys[(int) (updates++ % RECENT_KEYS)].set(head.buffer(), 0, head.length());
    int index = search(head.buffer(), head.length());
    Segment segment = get(index);
    if (segment != null && head.compare(segment.from) >= 0) {
      segment.liveKeys += isCreated ? 1 : -1;
      segment.revision = Math.max(segment.revision, revision);
      if (isCreated && ++segment.creations > knobs.get(Knob.MVCC_SEGMENT_KEYS)) {
        remove(index);
      }
    }
  }

  /**
   * Adds a scanned segment, unless it overlaps another, or has changed during its scan.
   *
   * @param since the {@link #updates} before the scan began
   */
  void add(Segment segment, long since) {
    int index = search(segment.from, segment.from.capacity());
    Segment next = get(index);
    if (hasChanged(segment, since)
        || (next != null && KeySpan.compare(next.from, segment.to) < 0)) {
      return;
    }
    insert(index, segment);
    while (!knobs.allows(Knob.MVCC_COUNT_CACHE_BYTES, heapBytes)) {
      remove((index + segments.size() / 2) % segments.size()); // far from the keys in use
    }
  }

  private boolean hasChanged(Segment segment, long since) {
    boolean hasChanged = !knobs.allows(Knob.MVCC_COUNT_RECENT_KEYS, updates - since - 1);
    for (long update = since; update < updates && !hasChanged; update++) {
      GrowingBuffer key = recentKeys[(int) (update % RECENT_KEYS)];
      hasChanged = segment.contains(key.buffer(), key.length());
    }
    return hasChanged;
  }

  /** Merges a segment with the next if both are garbage collected, so a queue leaves only one. */
  void mergeCollected(int index, long gcRevision) {
    Segment first = segments.get(index);
    Segment next = get(index + 1);
    if (next != null
        && first.isCollected(gcRevision)
        && next.isCollected(gcRevision)
        && first.to.equals(next.from)) {
      remove(index + 1);
      remove(index);
      insert(index, new Segment(first.from, next.to, 0, Math.max(first.revision, next.revision)));
    }
  }

  void clear() {
    segments.clear();
    heapBytes = 0;
  }

  private void insert(int index, Segment segment) {
    segments.add(index, segment);
    heapBytes += segment.heapBytes();
  }

  private void remove(int index) {
    heapBytes -= segments.remove(index).heapBytes();
  }

  /** Recounts each segment. With SSTables, the memtable gives only a lower bound. */
  void audit(Engine engine) {
    ByteBuffer end = KeySpan.OPEN;
    int bytes = 0;
    for (Segment segment : segments) {
      Check.that(KeySpan.compare(end, segment.from) <= 0, "cached segments are disjoint");
      long keys =
          KeyspaceAudit.sumInMemory(
              engine, segment.from, segment.to, head -> VersionHeader.isLive(head) ? 1 : 0);
      Check.that(
          engine.mayWait() ? keys <= segment.liveKeys : keys == segment.liveKeys,
          "a cached count is exact",
          keys);
      end = segment.to;
      bytes += segment.heapBytes();
    }
    Check.that(bytes == heapBytes, "cached segments add up", bytes);
  }
}
