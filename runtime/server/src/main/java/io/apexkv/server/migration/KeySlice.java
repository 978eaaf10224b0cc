package io.apexkv.server.migration;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The subset of keys and values that one migration pass holds in memory.
 *
 * <p>Each key has a <em>position</em>: its group under the current placement, and then a hash. A
 * slice covers a range of positions. If it outgrows its memory, it drops the upper half of the
 * range, and the next slice begins there. A format 1 command touches one key, so slices are
 * independent.
 */
final class KeySlice {

  /** The heap overhead per key. */
  private static final int OVERHEAD_BYTES = 200;

  /** A key with its position. */
  record PlacedKey(long position, ByteBuffer bytes) implements Comparable<PlacedKey> {

    long group() {
      return position >>> Integer.SIZE;
    }

    @Override
    public int compareTo(PlacedKey other) {
      int order = Long.compare(position, other.position);
      return order != 0 ? order : bytes.compareTo(other.bytes);
    }
  }

  private final int groups;
  private final Placement placement;
  private final long maxBytes;
  private final Crc hash = new Crc();

  /** Each key with its item, as a snapshot has it. */
  private final NavigableMap<PlacedKey, byte[]> items = new TreeMap<>();

  private final long from;
  private long to;
  private long bytes;

  /** The first slice. */
  KeySlice(int groups, long maxBytes) {
    this(groups, maxBytes, firstPosition(1));
  }

  private KeySlice(int groups, long maxBytes, long from) {
    this.groups = groups;
    this.placement = Placement.dealt(groups);
    this.maxBytes = maxBytes;
    this.from = from;
    this.to = firstPosition(groups + 1L);
  }

  private static long firstPosition(long group) {
    return group << Integer.SIZE;
  }

  /** An empty slice for the remaining positions; null if there are none. */
  @Nullable
  KeySlice next() {
    return to == firstPosition(groups + 1L) ? null : new KeySlice(groups, maxBytes, to);
  }

  /** Null if the key belongs to another slice. */
  @Nullable
  PlacedKey place(ByteBuffer key) {
    long position =
        firstPosition(placement.groupOf(key, 0, key.limit()))
            + Integer.toUnsignedLong(hash.of(key, 0, key.limit()));
    return position >= from && position < to ? new PlacedKey(position, key) : null;
  }

  /** Null if the key is absent. */
  @Nullable
  ByteBuffer value(PlacedKey key) {
    byte[] found = items.get(key);
    if (found == null) {
      return null;
    }
    ByteBuffer item = ByteBuffer.wrap(found);
    return item.position(Items.valueOffset(item, 0));
  }

  /**
   * @param index the log entry's index, which becomes the key's version
   */
  void put(PlacedKey key, ByteBuffer value, long index) {
    byte[] before = delete(key);
    int keyBytes = key.bytes().limit();
    ByteBuffer item = ByteBuffer.allocate(Items.bytes(keyBytes, value.limit()));
    Items.begin(item, 0, key.bytes(), 0, keyBytes, value.limit());
    long created = before == null ? index : Items.created(ByteBuffer.wrap(before), 0);
    Items.setHistory(item, 0, created, index);
    item.put(Items.valueOffset(item, 0), value, 0, value.limit());
    items.put(
        new PlacedKey(key.position(), item.slice(Items.HEADER_BYTES, keyBytes)), item.array());
    bytes += OVERHEAD_BYTES + item.capacity();
    while (bytes > maxBytes && to - from > 1) {
      to = from + (to - from) / 2;
      while (!items.isEmpty() && items.lastKey().position() >= to) {
        delete(items.lastKey());
      }
    }
  }

  /** Returns the item that the key had. */
  byte @Nullable [] delete(PlacedKey key) {
    byte[] item = items.remove(key);
    bytes -= item == null ? 0 : OVERHEAD_BYTES + item.length;
    return item;
  }

  /** Takes out the first key with its item; null if none is left. */
  Map.@Nullable Entry<PlacedKey, byte[]> poll() {
    return items.pollFirstEntry();
  }
}
