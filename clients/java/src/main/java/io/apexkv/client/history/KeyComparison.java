package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionClause;

/**
 * A transaction condition that all keys of a range must meet, like etcd's Compare. In an empty
 * range, numeric fields count as 0, and every value comparison fails.
 */
public record KeyComparison(
    KeyInterval keys, Field field, Relation relation, long number, byte[] value) {

  /** A part of a {@link KeyVersion}, in the order of the kinds of {@link RevisionClause}. */
  public enum Field {
    WRITES,
    CREATED,
    REVISION,
    VALUE,
    LEASE
  }

  /** The operator that compares the field with the number or the value. */
  public enum Relation {
    EQUAL(RevisionClause.EQUAL),
    GREATER(RevisionClause.GREATER),
    LESS(RevisionClause.LESS),
    NOT_EQUAL(RevisionClause.LESS | RevisionClause.GREATER);

    final int orders;

    Relation(int orders) {
      this.orders = orders;
    }
  }

  /** The key was last written at this revision; with 0, it is absent. */
  public static KeyComparison revisionIs(byte[] key, long revision) {
    return new KeyComparison(
        KeyInterval.of(key), Field.REVISION, Relation.EQUAL, revision, ClauseBuilder.NONE);
  }

  /** Compares the create revisions of the keys in a range. */
  public static KeyComparison created(KeyInterval keys, Relation relation, long revision) {
    return new KeyComparison(keys, Field.CREATED, relation, revision, ClauseBuilder.NONE);
  }

  /** The key has this value. */
  public static KeyComparison valueIs(byte[] key, byte[] value) {
    return new KeyComparison(KeyInterval.of(key), Field.VALUE, Relation.EQUAL, 0, value);
  }
}
