package io.apexkv.client.history;

import java.util.List;

/**
 * The result of a {@link RangeQuery}, in key order.
 *
 * @param revision the keyspace's current revision when the read began
 * @param count the number of keys in the range if the query counts; else at most the limit plus one
 */
public record RangeResult(long revision, List<KeyVersion> versions, long count) {

  /** Whether the limit has left keys out. */
  public boolean hasMore() {
    return count > versions.size();
  }
}
