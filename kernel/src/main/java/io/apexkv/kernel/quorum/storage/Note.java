package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Horizons;
import java.nio.ByteBuffer;

/**
 * What a server has taken over from a keyspace's row in the map. The note is in the local group's
 * log, between the writes. So it holds from an exact moment on, and also after a restart, when the
 * server's map may be older for a while.
 *
 * @param epoch the server refuses operations of all others
 * @param isLeaving it takes no hints
 * @param isLost it has lost its copies, and no others can vouch for them. It stays away for good
 * @param hasAllValues it has pulled all values up to the closed time, so it needs no tombstones for
 *     the keys that it lacks. See {@link #excludes}
 */
public record Note(
    int epoch, Horizons horizons, boolean isLeaving, boolean isLost, boolean hasAllValues) {
  /** Of a server that does not serve the keyspace. */
  public static final Note NONE = new Note(0, Horizons.NONE, false, false, false);

  private static final int BYTES = 29;
  private static final int LEAVING = 1;
  private static final int LOST = 2;
  private static final int ALL_VALUES = 4;

  /** Why a server with this note refuses an operation on a key; null if it does not. */
  public @Nullable CopyAnswer refusal(RegisterOp.Kind kind, int opEpoch, long time) {
    if (epoch == 0 && kind == RegisterOp.Kind.REMOVE) {
      return null; // of a dropped keyspace, whose note is gone already
    }
    if (epoch == 0 || (kind == RegisterOp.Kind.HINT && isLeaving)) {
      return CopyAnswer.NOT_READY;
    }
    if (opEpoch != epoch && !kind.isForStandIn()) {
      return CopyAnswer.OTHER_EPOCH;
    }
    boolean isTooOld =
        switch (kind) {
          case WRITE, HINT -> time <= horizons.sealed();
          case DELIVERY -> time <= horizons.closed();
          default -> false;
        };
    return isTooOld ? CopyAnswer.TOO_OLD : null;
  }

  /** Whether an absent key must stay absent, because its tombstone may have been omitted. */
  public boolean excludes(ByteBuffer buffer, int op) {
    return hasAllValues
        && RegisterOp.kind(buffer, op) == RegisterOp.Kind.REPAIR
        && !Stamp.isTombstone(RegisterOp.origin(buffer, op))
        && RegisterOp.time(buffer, op) <= horizons.closed();
  }

  /** The time up to which an omitted tombstone does not delay {@code Forgetting}. */
  public long omitsUpTo() {
    return hasAllValues ? horizons.closed() : 0;
  }

  /** Writes the operation that sets this note, at the beginning of a buffer. */
  public void putOp(ByteBuffer buffer, int keyspace, long mapVersion) {
    RegisterOp.putKind(buffer, 0, RegisterOp.Kind.NOTE, epoch);
    RegisterOp.putLengths(buffer, 0, StoredKey.PREFIX_BYTES, BYTES);
    RegisterOp.putStamp(buffer, 0, mapVersion, hasAllValues ? ALL_VALUES : 0); // wins a tie
    StoredKey.putPrefix(buffer, RegisterOp.key(0), keyspace, StoredKey.NOTE, 0);
    int at = RegisterOp.headBytes(buffer, 0);
    buffer.putInt(at, epoch).putLong(at + 4, horizons.sealed()).putLong(at + 12, horizons.closed());
    buffer.putLong(at + 20, horizons.forgotten());
    int flags = (isLeaving ? LEAVING : 0) | (isLost ? LOST : 0) | (hasAllValues ? ALL_VALUES : 0);
    buffer.put(at + 28, (byte) flags);
  }

  /** Reads a stored value, which begins with an origin. */
  static Note of(ByteBuffer buffer, int value) {
    int at = value + RegisterOp.ORIGIN_BYTES;
    Horizons horizons =
        new Horizons(buffer.getLong(at + 4), buffer.getLong(at + 12), buffer.getLong(at + 20));
    int flags = buffer.get(at + 28);
    return new Note(
        buffer.getInt(at),
        horizons,
        (flags & LEAVING) != 0,
        (flags & LOST) != 0,
        (flags & ALL_VALUES) != 0);
  }
}
