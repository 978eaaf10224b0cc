package io.apexkv.client.history;

/**
 * A read of some keys at one revision.
 *
 * @param revision 0 for the newest
 * @param limit the most keys of the result; with 0 they are only counted
 * @param counts whether keys beyond the limit are counted
 * @param mostBytes a result that would be longer fails with TOO_LARGE
 */
public record RangeQuery(
    KeyInterval keys,
    long revision,
    long limit,
    boolean withValues,
    boolean counts,
    long mostBytes) {

  /** All of these keys with their values, at the newest revision. */
  public static RangeQuery of(KeyInterval keys) {
    return new RangeQuery(keys, 0, Long.MAX_VALUE, true, false, Long.MAX_VALUE);
  }

  public RangeQuery at(long newRevision) {
    return new RangeQuery(keys, newRevision, limit, withValues, counts, mostBytes);
  }

  public RangeQuery limit(long newLimit) {
    return new RangeQuery(keys, revision, newLimit, withValues, counts, mostBytes);
  }

  public RangeQuery keysOnly() {
    return new RangeQuery(keys, revision, limit, false, counts, mostBytes);
  }

  public RangeQuery counting() {
    return new RangeQuery(keys, revision, limit, withValues, true, mostBytes);
  }

  public RangeQuery mostBytes(long bytes) {
    return new RangeQuery(keys, revision, limit, withValues, counts, bytes);
  }
}
