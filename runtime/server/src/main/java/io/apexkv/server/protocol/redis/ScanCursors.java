package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import java.util.LinkedHashMap;
import java.util.random.RandomGenerator;

/**
 * The numbers that SCAN gives to clients. A scan goes on at a key, and a key does not fit into a
 * number. So the node remembers the keys of its newest cursors, for all connections.
 *
 * <p>A number has 52 bits, so that JavaScript can count it. From the highest on: 30 that stay the
 * same in a scan, 2 that count its steps, and 20 at random. The first two parts are its {@linkplain
 * #placeOf place} among the {@link ReplicatedScanCursors}.
 */
final class ScanCursors {

  /** What all cursors of a node may take. */
  static final int BYTES = 4 << 20;

  /** What a cursor takes besides its key, with its place in the table. */
  private static final int OBJECT_BYTES = 128;

  private static final int SCANS = 1 << 30;
  private static final int STEPS = 4;
  private static final int CHECK_BITS = 20;

  /**
   * @param user for whom alone it works, because it stands for a key
   * @param from the lowest key of the partition that was not looked at; empty for its first key
   */
  record Cursor(long number, int user, int partition, byte[] from) {}

  /** The one that is dropped next comes first. */
  private final LinkedHashMap<Long, Cursor> cursors = new LinkedHashMap<>();

  private final int mostBytes;
  private int usedBytes;
  private final RandomGenerator random;

  ScanCursors(RandomGenerator random, int mostBytes) {
    this.random = random;
    this.mostBytes = mostBytes;
  }

  /** The same for every fourth cursor of a scan. */
  static long placeOf(long number) {
    return number >>> CHECK_BITS;
  }

  /** Whether a node may have given this number. */
  static boolean mayBeCursor(long number) {
    return placeOf(number) >= STEPS && placeOf(number) < (long) STEPS * SCANS;
  }

  /**
   * A new cursor.
   *
   * @param previous the number with which the client has asked, or 0
   */
  Cursor add(long previous, int user, int partition, byte[] from) {
    long place = previous == 0 ? (long) STEPS * random.nextInt(1, SCANS) : placeOf(previous);
    place += (place + 1) % STEPS - place % STEPS;
    long number;
    do {
      number = place << CHECK_BITS | random.nextInt(1 << CHECK_BITS);
    } while (cursors.containsKey(number));
    Cursor cursor = new Cursor(number, user, partition, from);
    cursors.put(number, cursor);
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
