package io.apexkv.kernel.raft;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.LongQueue;

/**
 * Append messages under way to one voter, bounded in bytes of entries and in number, so that a
 * follower that does not answer costs a bounded amount of network and memory.
 */
final class Inflights {

  /** By message, in order of sending: the index of its last entry, and its bytes. */
  private final LongQueue lastIndexes = new LongQueue();

  private final LongQueue sizes = new LongQueue();
  private final Knobs knobs;
  private long bytes;

  Inflights(Knobs knobs) {
    this.knobs = knobs;
  }

  boolean isEmpty() {
    return sizes.isEmpty();
  }

  /** Bytes that a window lets be added; an entry larger than the window travels alone. */
  long roomBytes(long windowBytes) {
    if (sizes.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return knobs.allows(Knob.INFLIGHT_APPENDS, sizes.size()) ? windowBytes - bytes : 0;
  }

  void sent(long lastIndex, long messageBytes) {
    lastIndexes.addLast(lastIndex);
    sizes.addLast(messageBytes);
    bytes += messageBytes;
  }

  /** Everything up to an index has arrived. */
  void arrived(long index) {
    while (!sizes.isEmpty() && lastIndexes.first() <= index) {
      lastIndexes.removeFirst();
      bytes -= sizes.removeFirst();
    }
  }

  void clear() {
    lastIndexes.clear();
    sizes.clear();
    bytes = 0;
  }
}
