package io.apexkv.client.history;

import java.util.List;

/**
 * What a {@link RangeQuery} has found, in the order of the keys.
 *
 * @param revision the keyspace's newest one when the read began
 * @param count of all keys if the query counts. Else it is at most one more than the limit
 */
public record RangeResult(long revision, List<KeyVersion> versions, long count) {

  /** Whether the limit has left keys out. */
  public boolean hasMore() {
    return count > versions.size();
  }
}
