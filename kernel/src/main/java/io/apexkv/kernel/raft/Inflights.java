package io.apexkv.kernel.raft;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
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

  /** Checks the byte count, and that the messages lie in order between the two indexes. */
  void audit(long matchIndex, long nextIndex) {
    long sum = 0;
    long last = matchIndex;
    for (int i = 0; i < sizes.size(); i++) {
      Check.that(lastIndexes.get(i) > last, "appends in flight ascend from the match", last);
      last = lastIndexes.get(i);
      sum += sizes.get(i);
    }
    Check.that(last < nextIndex, "the next entry to send is behind those in flight", last);
    Check.that(sum == bytes, "the bytes in flight add up", bytes);
  }
}
