package io.apexkv.kernel.users;

/**
 * One right of a role.
 *
 * @param keyspace {@link #DEFAULT_KEYSPACE}, {@link #EVERY_KEYSPACE}, or the id of a quorum
 *     keyspace. No name, because a later keyspace may get that of a dropped one
 * @param prefix of the keys, each byte as one character; empty for all keys
 */
public record Grant(Right right, int keyspace, String prefix) {

  /** The linearizable one. */
  public static final int DEFAULT_KEYSPACE = 0;

  /** Also those that are created later. */
  public static final int EVERY_KEYSPACE = -1;

  /** A right without bounds. */
  public static Grant of(Right right) {
    return new Grant(right, EVERY_KEYSPACE, "");
  }

  boolean isIn(int otherKeyspace) {
    return keyspace == EVERY_KEYSPACE || keyspace == otherKeyspace;
  }

  /** Whether it allows all that another one does. */
  boolean covers(Grant other) {
    return right.includes(other.right) && isIn(other.keyspace) && other.prefix.startsWith(prefix);
  }
}
