package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;
import java.util.function.Function;

/** Translates between the storage keys of MVCC keyspaces and what their users know. */
public final class MvccRanges {
  private MvccRanges() {}

  /** The heads of a clause's keys. For a single key, only the lower bound is valid. */
  public static KeySpan heads(int keyspace, RevisionClause keys) {
    MvccKey key = new MvccKey();
    return new KeySpan(
        key.head(keyspace, keys.key()).copy(), key.endOfHeads(keyspace, keys).copy(), false);
  }

  /** The id of the keyspace of a storage key; 0 if the key does not name one. */
  public static int keyspace(ByteBuffer key) {
    return key.capacity() >= MvccKey.REST_AT && RevisionKeys.isReserved(key, 0, key.capacity())
        ? key.getInt(MvccKey.KEYSPACE_AT)
        : 0;
  }

  /**
   * Describes a reserved storage key, or a prefix of one, within its keyspace.
   *
   * @param userKey formats a user's key
   */
  public static String describe(ByteBuffer bound, Function<ByteBuffer, String> userKey) {
    int length = bound.capacity();
    ByteBuffer padded =
        ByteBuffer.allocate(length + MvccKey.REST_AT + ChangeId.BYTES).put(0, bound, 0, length);
    long number = padded.getLong(MvccKey.REST_AT);
    return switch (padded.get(RevisionKeys.PREFIX_BYTES)) {
      case 0, MvccKey.HEADS ->
          userKey.apply(padded.slice(MvccKey.REST_AT, Math.max(0, length - MvccKey.REST_AT)));
      case MvccKey.CHANGES, MvccKey.VALUES ->
          "revision " + number + "." + padded.getInt(MvccKey.REST_AT + Long.BYTES);
      default -> "lease " + Long.toHexString(number);
    };
  }
}
