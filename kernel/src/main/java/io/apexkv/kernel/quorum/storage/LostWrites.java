package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The keys and times of the writes that a keyspace has lost on this server, as far as they are
 * known. A salvage replaces them by tombstones, which hide the older values of stale copies.
 */
public final class LostWrites {

  /** They are on the heap and in each snapshot, so further writes are not recorded. */
  private static final int MAX_BYTES = 4 << 20;

  private final TreeMap<ByteBuffer, Long> times = new TreeMap<>(KeySpan::compare);
  private int bytes;

  boolean isFull() {
    return bytes >= MAX_BYTES;
  }

  /** Takes a stored key that fills its buffer. */
  public void add(ByteBuffer key, long time) {
    if (times.containsKey(key)) {
      times.merge(key, time, Math::max);
    } else {
      times.put(key, time);
      bytes += rowBytes(key);
    }
  }

  /** Forgets the lost write of a key, unless it is newer than a time. */
  void supersede(ByteBuffer key, long time) {
    Long lost = times.get(key);
    if (lost != null && lost <= time) {
      times.remove(key);
      bytes -= rowBytes(key);
    }
  }

  /** A copy of the times in a range, by key. */
  public Map<ByteBuffer, Long> in(KeySpan span) {
    return new TreeMap<>(times.subMap(span.lower(), span.upper()));
  }

  void forEach(BiConsumer<ByteBuffer, Long> action) {
    times.forEach(action);
  }

  public void clear() {
    times.clear();
    bytes = 0;
  }

  int rows() {
    return times.size();
  }

  int rowsBytes() {
    return bytes;
  }

  private static int rowBytes(ByteBuffer key) {
    return Items.HEADER_BYTES + Long.BYTES + key.capacity();
  }
}
