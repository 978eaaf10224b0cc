package io.apexkv.kernel.users;

/**
 * One permission of a role, scoped to a keyspace and a key prefix.
 *
 * @param keyspace {@link #DEFAULT_KEYSPACE}, {@link #EVERY_KEYSPACE}, or a keyspace's id. Not a
 *     name, because a dropped keyspace's name may be reused
 * @param prefix the key prefix, one character per byte; empty for all keys
 */
public record Grant(Permission permission, int keyspace, String prefix) {

  /** The default, linearizable keyspace. */
  public static final int DEFAULT_KEYSPACE = 0;

  /** All keyspaces, including those created later. */
  public static final int EVERY_KEYSPACE = -1;

  /** A grant for all keyspaces and keys. */
  public static Grant of(Permission permission) {
    return new Grant(permission, EVERY_KEYSPACE, "");
  }

  boolean isIn(int otherKeyspace) {
    return keyspace == EVERY_KEYSPACE || keyspace == otherKeyspace;
  }
}
