package io.apexkv.sim.disk;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Reconstructs all keys of a snapshot and the SSTables that it references. It relies only on {@code
 * docs/reference/disk-format.md}, and uses no index or Bloom filter.
 */
public final class LsmImage {
  private static final int HEADER_BYTES = 22;
  private static final int NO_KEY = 0x8000;
  private static final int LAST_FIELDS = 0x6000;
  private static final int EXPIRES = 0x2000;
  private static final int LEASE_TIME_BITS = 45;
  private static final int LIVE_MILLIS_AT = 36;
  private static final int PAGE_BYTES = 3968;
  private static final int GROUP_SHIFT = 37;

  /** The manifest's description of one SSTable. */
  public record ManifestEntry(
      FileId file, long sequence, int fromOffset, int payloadBytes, int crc, long liveMillis) {}

  private final List<ManifestEntry> tables = new ArrayList<>();

  /** By key: the newest item, which may be a tombstone. */
  private final Map<ByteBuffer, ByteBuffer> newest = new TreeMap<>();

  private int unindexedKeys;

  /** Reads the items of a snapshot of a group, which fill a buffer. */
  public LsmImage(long group, ByteBuffer items) {
    for (int at = 0; at < items.limit(); at += bytes(items, at)) {
      int value = at + HEADER_BYTES + keyLength(items, at);
      if (!isRow(items, at)) {
        keep(items, at);
      } else if (keyLength(items, at) > 0 && items.getLong(at + 6) != 0) {
        long sequence = items.getLong(at + 6);
        long id = group << GROUP_SHIFT | (sequence & ((1L << GROUP_SHIFT) - 1));
        tables.add(
            new ManifestEntry(
                new FileId(FileId.Kind.TABLE, id),
                sequence,
                items.getInt(value),
                items.getInt(value + 12),
                items.getInt(value + 16),
                items.getInt(at + 2) > LIVE_MILLIS_AT
                    ? items.getLong(value + LIVE_MILLIS_AT)
                    : Long.MAX_VALUE));
      }
    }
  }

  /** The group that a table file belongs to. */
  public static long group(FileId table) {
    return table.id() >>> GROUP_SHIFT;
  }

  /** Whether the items of a snapshot begin with a manifest. */
  public static boolean hasManifest(ByteBuffer items) {
    return items.limit() > 0 && isRow(items, 0);
  }

  /** The SSTables, newest first. They must be {@linkplain #add added} in this order. */
  public List<ManifestEntry> tables() {
    return tables;
  }

  /** Adds the payload of the next SSTable; false on a checksum mismatch. */
  public boolean add(ManifestEntry table, ByteBuffer payload) {
    CRC32C crc = new CRC32C();
    crc.update(payload.slice(0, table.payloadBytes()));
    for (int at = table.fromOffset(); at < table.payloadBytes(); ) {
      int pageRest = PAGE_BYTES - at % PAGE_BYTES;
      boolean isPadding = pageRest < 2 || payload.getShort(at) == 0;
      if (!isPadding && !isRow(payload, at) && keep(payload, at)) {
        unindexedKeys += expiresAtMillis(payload, at) < table.liveMillis() ? 1 : 0;
      }
      at += isPadding ? pageRest : bytes(payload, at);
    }
    return (int) crc.getValue() == table.crc();
  }

  /** Adds all SSTables from a disk. Returns the first missing or corrupt file, or null. */
  public @Nullable FileId addAll(DiskSectors sectors, DurableImage disk) {
    for (ManifestEntry table : tables) {
      if (!sectors.readSnapshot(disk, table.file(), table.sequence(), table.payloadBytes())
          || !add(table, sectors.payload())) {
        return table.file();
      }
    }
    return null;
  }

  /** The concatenated items of all live keys. */
  public ByteBuffer items() {
    List<ByteBuffer> present =
        newest.values().stream().filter(item -> (item.getShort(0) & NO_KEY) == 0).toList();
    ByteBuffer items = ByteBuffer.allocate(present.stream().mapToInt(ByteBuffer::limit).sum());
    present.forEach(item -> items.put(item.duplicate()));
    return items.flip();
  }

  /** The live keys that would never expire, because their index entries count as stale. */
  public int unindexedKeys() {
    return unindexedKeys;
  }

  private static long expiresAtMillis(ByteBuffer buffer, int at) {
    int flags = buffer.getShort(at);
    if ((flags & (EXPIRES | NO_KEY)) != EXPIRES) {
      return Long.MAX_VALUE;
    }
    long field = buffer.getLong(at + bytes(buffer, at) - Long.BYTES);
    return (flags & LAST_FIELDS) == EXPIRES ? field : field & ((1L << LEASE_TIME_BITS) - 1);
  }

  /** Returns whether the item is the newest of its key. */
  private boolean keep(ByteBuffer buffer, int at) {
    ByteBuffer key = buffer.slice(at + HEADER_BYTES, keyLength(buffer, at));
    return newest.putIfAbsent(key, buffer.slice(at, bytes(buffer, at))) == null;
  }

  private static boolean isRow(ByteBuffer buffer, int at) {
    return (buffer.getShort(at) & NO_KEY) != 0 && buffer.getInt(at + 2) > 0;
  }

  private static int keyLength(ByteBuffer buffer, int at) {
    return buffer.getShort(at) & 0x1FFF;
  }

  private static int bytes(ByteBuffer buffer, int at) {
    int lastBytes = Long.BYTES * Integer.bitCount(buffer.getShort(at) & LAST_FIELDS);
    return HEADER_BYTES + keyLength(buffer, at) + buffer.getInt(at + 2) + lastBytes;
  }
}
