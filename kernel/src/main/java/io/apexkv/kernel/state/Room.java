package io.apexkv.kernel.state;

/**
 * The memory that an entry may need when it is applied, in one long: lengths of a key and a value
 * to be stored (a key has at least one byte), and what its session takes or grows to. A transaction
 * has the sum of its slots in the place of the value; the {@link TransactionEntry} has their sizes.
 *
 * <p><i>Upkeep</i> replaces items by ones that are no longer, as the renewal of a lock does. It
 * needs its slots only for a moment, so it goes on when memory or disks are full.
 */
public final class Room {

  /** Nothing is needed. */
  public static final long NONE = 0;

  private static final int KEY_SHIFT = 24;
  private static final int SESSION_SHIFT = 40;
  private static final long SLOTS = 1L << 39;
  private static final long UPKEEP = 1L << 62;

  private Room() {}

  public static long of(int keyLength, int valueLength, int sessionBytes) {
    return (long) sessionBytes << SESSION_SHIFT | (long) keyLength << KEY_SHIFT | valueLength;
  }

  static long ofSlots(int bytes, int sessionBytes) {
    return of(0, bytes, sessionBytes) | SLOTS;
  }

  static long ofUpkeep(int bytes, int sessionBytes) {
    return ofSlots(bytes, sessionBytes) | UPKEEP;
  }

  public static boolean isUpkeep(long room) {
    return (room & UPKEEP) != 0;
  }

  public static boolean hasSlots(long room) {
    return (room & SLOTS) != 0;
  }

  /** Whether it is for more than a session and upkeep. */
  public static boolean hasValue(long room) {
    return keyLength(room) > 0 || (hasSlots(room) && !isUpkeep(room));
  }

  /** The same, but with one value of about their size in the place of slots. */
  public static long withoutSlots(long room, int maxValueBytes) {
    int valueLength = Math.min(valueLength(room), maxValueBytes);
    return hasSlots(room) ? of(1, valueLength, sessionBytes(room)) : room;
  }

  public static int keyLength(long room) {
    return (int) (room >>> KEY_SHIFT) & 0x7FFF;
  }

  public static int valueLength(long room) {
    return (int) room & 0xFF_FFFF;
  }

  public static int sessionBytes(long room) {
    return (int) ((room & ~UPKEEP) >>> SESSION_SHIFT);
  }

  /** All of it, without what the store adds. */
  public static int bytes(long room) {
    return keyLength(room) + valueLength(room) + sessionBytes(room);
  }
}
