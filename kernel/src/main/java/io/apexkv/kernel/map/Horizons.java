package io.apexkv.kernel.map;

/**
 * How far a keyspace has come in forgetting its tombstones. Each is the time of a stamp, and only
 * grows: {@code sealed >= closed >= forgotten}.
 *
 * @param sealed no server takes a new write or hint up to this time
 * @param closed no hint up to this time is left, and no copy takes one
 * @param forgotten all copies have all writes up to this time. Its tombstones are deleted
 */
public record Horizons(long sealed, long closed, long forgotten) {
  /** Those of a new keyspace. */
  public static final Horizons NONE = new Horizons(0, 0, 0);
}
