package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import java.util.LinkedHashMap;

/**
 * The numbers that SCAN gives to clients. A scan goes on at a key, and a key does not fit into a
 * number. So the node remembers the keys of its newest cursors, for all connections.
 */
final class ScanCursors {

  /** What all cursors of a node may take. */
  static final int BYTES = 4 << 20;

  /** What a cursor takes besides its key, with its place in the table. */
  private static final int OBJECT_BYTES = 128;

  /** Numbers begin below 2 to this power, so that JavaScript can count them exactly. */
  private static final int FIRST_BITS = 52;

  /**
   * @param from the lowest key of the partition that was not looked at; empty for its first key
   */
  record Cursor(long number, int partition, byte[] from) {}

  /** The one that is dropped next comes first. */
  private final LinkedHashMap<Long, Cursor> cursors = new LinkedHashMap<>();

  private final int mostBytes;
  private int usedBytes;
  private long lastNumber;

  /**
   * @param random chooses the first number, so that a cursor of another process is not taken for
   *     one of these
   */
  ScanCursors(long random, int mostBytes) {
    this.lastNumber = random >>> (Long.SIZE - FIRST_BITS);
    this.mostBytes = mostBytes;
  }

  Cursor add(int partition, byte[] from) {
    Cursor cursor = new Cursor(++lastNumber, partition, from);
    cursors.put(cursor.number(), cursor);
    usedBytes += OBJECT_BYTES + from.length;
    while (usedBytes > mostBytes) {
      usedBytes -= OBJECT_BYTES + cursors.pollFirstEntry().getValue().from().length;
    }
    return cursor;
  }

  /**
   * The cursor with a number, or null. It stays valid, but is now the first to be dropped. So a
   * long scan does not push out the cursors of others.
   */
  @Nullable
  Cursor use(long number) {
    Cursor cursor = cursors.get(number);
    if (cursor != null) {
      cursors.putFirst(number, cursor);
    }
    return cursor;
  }
}
